import { percentText } from '../../../../words/number.ts';
import { sumOf } from '../indicators.ts';
import { type CandidateCause, FAILED_MS } from './cause.ts';
import { showsCpuBottleneck } from './cpu.ts';
import { majorityTripMs } from './distance.ts';
import { leaderChangeCount, leaderlessShare, shortElectionTimeout } from './elections.ts';
import { standstillOf } from './standstill.ts';

/**
 * No metric shows packet loss, so it is blamed for unexplained latency once the CPU, stalls and the election timeout are ruled
 * out.
 */
export const lossyNetwork: CandidateCause = {
  name: 'lossy-network',
  find(cluster, unexplainedMs) {
    if (
      showsCpuBottleneck(cluster) ||
      standstillOf(cluster) !== undefined ||
      shortElectionTimeout.find(cluster, 0) !== undefined
    )
      return undefined;
    const { members } = cluster;
    const changes = leaderChangeCount(cluster);
    // Reads that wait in vain for a leader count as slow too. Without repeated elections, that is an outage and not packet loss.
    if (changes <= 1 && members.some(({ lacksLeader }) => lacksLeader)) return undefined;
    const slow = sumOf(members, ({ slowRequests }) => slowRequests);
    const requestCount = sumOf(members, ({ requests }) => requests);
    const electionShare =
      changes > 1 && members.every((each) => each.heartbeatFailures === 0) ? leaderlessShare(cluster) : 0;
    return {
      waitMs: Math.max(unexplainedMs, electionShare * FAILED_MS),
      what: 'The network between the members loses or delays packets.',
      evidence: [
        `${percentText(Math.min(slow / Math.max(requestCount, 1), 1))} of all requests were slow (etcd_server_slow_apply_total), although disks and CPUs are fast and the RTT is ${Math.round(majorityTripMs(cluster))} ms.`,
        ...(changes > 1 ? [`The leader changed ${changes} times.`] : []),
      ],
      helps: 'Look for lost packets between the members (nstat TcpRetransSegs, mtr), full links and firewalls.',
    };
  },
};

import { millisecondsText } from '../../../../words/duration.ts';
import type { CandidateCause } from './cause.ts';
import { farMemberOf } from './distance.ts';
import { standstillOf } from './standstill.ts';

/** A cause of latency for `import --explain`: one member has a much higher RTT to its peers than they have to each other. */
export const farMember: CandidateCause = {
  name: 'far-member',
  find(cluster) {
    const far = farMemberOf(cluster);
    // A member whose process stalls also responds late to probes, but that is the cause `hanging-member`.
    if (far === undefined || far.member.keepsWaiting || far.member === standstillOf(cluster)?.member) return undefined;
    const { member, tripMs, usualMs } = far;
    return {
      waitMs: tripMs,
      what: member.isLeader
        ? `The leader, ${member.name}, is far from all others, and every write waits for a round trip to one of them.`
        : `${member.name} is far from all others. Only the clients that are connected to it wait.`,
      evidence: [
        `Its RTT to the nearest member is ${millisecondsText(tripMs)}, against ${millisecondsText(usualMs)} between the others (etcd_network_peer_round_trip_time_seconds).`,
      ],
      helps: member.isLeader
        ? 'Hand leadership to a member that is close to another one (etcdctl move-leader).'
        : 'If it should be close, look at its network (mtr). Otherwise send requests to the other members.',
    };
  },
};

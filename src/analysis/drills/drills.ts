/*
 * The table of *drills*: the standard failures that `etcdsim drill` can inject into any scenario. A drill's `plan` returns the
 * faults for one scenario, or `whyNot` if it does not apply. In a plan, `whom` names the target. `isPermanent` marks faults that
 * never end, `stays` a new steady state from which no recovery is expected, and `patienceUs` is extra time to wait for late
 * effects.
 */

import { clusterVersionOf, ETCD_VERSIONS } from '../../model/etcd/release.ts';
import { machineOf } from '../../scenario/placement.ts';
import { type Drill, followersOf, type Injection, type SteadyScenario, type WrittenFault } from './drill.ts';
import { zoneLoss } from './zone-loss.ts';

const NO_OTHER_MEMBER = { whyNot: 'there is no other member' };
const MINUTE_US = 60_000_000;

function onLeader({ cluster: { leader } }: SteadyScenario, fault: Omit<WrittenFault, 'target'>): Injection {
  return { whom: leader, faults: [{ target: leader, ...fault } as WrittenFault] };
}

/** Whether an API server is lost together with the leader's machine. */
const takesApiserver = (scenario: SteadyScenario): boolean =>
  machineOf(scenario, scenario.cluster.leader).apiservers.length > 0;

/** Crashes `count` members for the given time: the leader, and `count - 1` followers. */
function crashMembers(scenario: SteadyScenario, count: number, duration: string): Injection {
  const targets = [scenario.cluster.leader, ...followersOf(scenario)].slice(0, count);
  return { whom: targets.join(' and '), faults: targets.map((target) => ({ action: 'crash', target, for: duration })) };
}

const secondRegion = (roundTripMs: number): Drill => ({
  name: `region-${roundTripMs}ms`,
  title: `leader RTT +${roundTripMs} ms`,
  noun: `an RTT to the leader that is ${roundTripMs} ms longer`,
  summary: `the leader moves to another region; the RTT to its peers and to the clients grows by ${roundTripMs} ms`,
  plan(scenario) {
    const { cluster, network } = scenario;
    if (cluster.members.length === 1) return NO_OTHER_MEMBER;
    // A host can only delay what it sends, so the whole extra RTT is added in one direction. A round trip takes just as long.
    const { delayUs, jitterUs } = network.hosts.find(({ name }) => name === cluster.leader)!.egress;
    const fault = {
      action: 'egress-delay',
      delay: `${delayUs / 1000 + roundTripMs}ms`,
      jitter: `${jitterUs / 1000}ms`,
    };
    return { ...onLeader(scenario, fault), fromStart: true, stays: true };
  },
});

/** All failures, in the order in which a drill shows them. */
export const drills: readonly Drill[] = [
  {
    name: 'leader-dies',
    title: 'leader crash',
    noun: 'a leader crash',
    summary: "the leader's process is killed (kill -9) and does not come back",
    plan: (scenario) => ({
      ...onLeader(scenario, { action: 'crash' }),
      isPermanent: true,
      takesApiserver: takesApiserver(scenario),
    }),
  },
  {
    name: 'zone-gone',
    title: 'zone outage',
    noun: 'the loss of a zone',
    summary:
      "a zone loses power and network at once, permanently: the worst of those that differ; without zones, the leader's machine",
    plan: zoneLoss,
  },
  {
    name: 'machine-returns',
    title: 'machine outage, 60 s',
    noun: 'a machine outage of 60 s',
    summary: "the leader's machine loses power, and boots again after 60 s",
    plan: (scenario) => ({
      ...onLeader(scenario, { action: 'power-off', for: '60s' }),
      takesApiserver: takesApiserver(scenario),
      isSilent: true,
      // Clients back off for up to as long as the outage has lasted.
      patienceUs: MINUTE_US,
    }),
  },
  {
    name: 'leader-cut-off',
    title: 'leader partition, 30 s',
    noun: 'a partition of the leader for 30 s',
    summary: 'for 30 s, the leader is partitioned from its peers, but clients still reach all members',
    plan: (scenario) =>
      scenario.cluster.members.length === 1 ? NO_OTHER_MEMBER : onLeader(scenario, { action: 'partition', for: '30s' }),
  },
  {
    name: 'follower-silent',
    title: 'silent follower, 60 s',
    noun: 'a follower that is silent for 60 s',
    summary: 'for 60 s, all packets to and from a follower are dropped; then it is reachable again',
    plan(scenario) {
      const [target] = followersOf(scenario);
      if (target === undefined) return { whyNot: 'there is no follower' };
      // TCP and gRPC back off for up to as long as the outage has lasted.
      return {
        whom: target,
        faults: [{ action: 'partition', from: 'all', target, for: '60s' }],
        isSilent: true,
        patienceUs: MINUTE_US,
      };
    },
  },
  {
    name: 'leader-paused',
    title: 'paused leader, 20 s',
    noun: 'a leader that is paused for 20 s',
    summary: "for 20 s, the leader's process is frozen (SIGSTOP), and its connections stay open",
    plan: (scenario) => onLeader(scenario, { action: 'pause', for: '20s' }),
  },
  {
    name: 'two-members-down',
    title: 'two members down, 20 s',
    noun: 'a crash of two members for 20 s',
    summary: 'the leader and a follower are killed at once, and start again after 20 s',
    plan: (scenario) =>
      followersOf(scenario).length === 0 ? { whyNot: 'there is no follower' } : crashMembers(scenario, 2, '20s'),
  },
  {
    name: 'majority-lost',
    title: 'quorum loss, 60 s',
    noun: 'a loss of quorum for 60 s',
    summary: 'the leader and as many followers as it takes to lose the quorum are killed, and start again after 60 s',
    // Long enough for watch caches to be reinitialized, and for gRPC's back-off to matter.
    plan: (scenario) => crashMembers(scenario, Math.ceil((followersOf(scenario).length + 1) / 2), '60s'),
  },
  {
    name: 'slow-disk',
    title: 'leader disk 10x slower',
    noun: 'a leader with a ten times slower disk',
    summary: "every write to the leader's disk takes ten times as long, until the end",
    plan: (scenario) => ({ ...onLeader(scenario, { action: 'slow-disk', factor: 10 }), stays: true }),
  },
  {
    name: 'leader-defragmented',
    title: 'leader defragmentation',
    noun: 'defragmenting {database}',
    summary: 'the leader rewrites its database file (etcdctl defrag) and serves no requests until it is done',
    plan: (scenario) => onLeader(scenario, { action: 'defragment' }),
  },
  {
    name: 'member-restarts',
    title: 'leader restart',
    noun: 'a graceful restart of the leader',
    summary: 'the leader shuts down gracefully (SIGTERM), transfers leadership, and starts again',
    plan: (scenario) => onLeader(scenario, { action: 'restart' }),
  },
  {
    name: 'upgrade',
    title: 'etcd upgrade',
    noun: 'an upgrade of etcd',
    summary: 'all members are restarted one by one with the next release, the leader last',
    plan({ cluster }) {
      const members = cluster.members.filter(({ spare }) => !spare);
      const current = clusterVersionOf(members.map(({ version }) => version));
      const version = ETCD_VERSIONS[ETCD_VERSIONS.indexOf(current) + 1];
      if (version === undefined) return { whyNot: `there is no release after ${current}` };
      // Followers first, since a leader has to hand over before it stops.
      const afterLeader = (members.findIndex(({ name }) => name === cluster.leader) + 1) % members.length;
      return {
        title: `upgrade to ${version}`,
        noun: `the upgrade to ${version}`,
        whom: 'all members',
        faults: [{ action: 'rolling-restart', target: members[afterLeader]!.name, version }],
      };
    },
  },
  ...[10, 30, 60].map(secondRegion),
  {
    name: 'twice-the-load',
    title: 'twice the load',
    noun: 'doubling the load',
    summary: 'the request rate or the number of clients doubles; compared with a run at the usual load',
    plan: ({ workload, twiceTheLoad: changes }) =>
      changes === undefined
        ? { whyNot: `the workload ${workload.name ?? workload.kind} has no rate and no number of clients` }
        : { changes, stays: true },
  },
];

export const drillsNamed = (names: readonly string[]): readonly Drill[] =>
  drills.filter(({ name }) => names.includes(name));

/*
 * The playground's menu of further questions. Each is answered by the run of a built-in scenario, or by a comparison of two variants of it.
 * A scenario whose question takes a whole sweep is not in the menu.
 */

import { applyEdits, type Edit } from '../../explain/sentence/edit.ts';

export interface MenuEntry {
  /** The built-in scenario. */
  readonly name: string;
  readonly question: string;
  /** What has to be changed so that the run answers the question. */
  readonly edits?: readonly Edit[];
  /** What turns that scenario into the one that it is compared with. */
  readonly beside?: readonly Edit[];
}

const balancer = (value: string): readonly Edit[] => [{ path: 'client.balancer', value }];
const ROUND_ROBIN = balancer('round-robin');
const HEAVY_LOAD: Edit = { path: 'workload.load', value: 6 };
/** Lets the reads find their keys, and keeps the history from filling the quota. */
const STEADY_DATABASE: readonly Edit[] = [
  { path: 'workload.existing-keys', value: true },
  { path: 'workload.compaction-interval', value: '5m' },
];

export const MENU: readonly { readonly heading: string; readonly entries: readonly MenuEntry[] }[] = [
  {
    heading: 'When something fails',
    entries: [
      {
        name: 'leader-crash',
        question: "How much later does a control plane start if etcd's leader is killed meanwhile?",
        beside: [{ path: 'faults', value: [] }],
      },
      { name: 'slow-return', question: 'How soon does a member serve again when a partition ends?' },
      {
        name: 'paused-leader',
        question: 'Can a leader that wakes from a pause revoke leases that were renewed all the time?',
      },
      { name: 'balancer-stale-pin', question: 'What does a client see if its member is partitioned from the others?' },
      {
        name: 'kubernetes-full-quota',
        question: 'What does a Kubernetes cluster notice when events fill the quota of its etcd?',
      },
      {
        name: 'kubernetes-zone-returns',
        question: 'What does a Kubernetes cluster notice when a zone is gone for a minute, and then comes back?',
      },
      { name: 'out-of-memory', question: 'Can a database of 60 MB make etcd run out of memory?' },
    ],
  },
  {
    heading: 'Maintenance',
    entries: [
      {
        name: 'etcd-upgrade',
        question: 'What does a Kubernetes cluster notice when its etcd is upgraded, one member at a time?',
        edits: [{ path: 'stop.after', value: '60s' }],
      },
      {
        name: 'kubernetes-restart',
        question:
          'What does a Kubernetes cluster notice when the machines of its control plane are restarted one by one?',
      },
      {
        name: 'kubernetes-defragment',
        question: 'What happens to a cluster of 500 nodes when its etcd leader is defragmented?',
      },
      { name: 'backup', question: 'What does it cost to save a snapshot of a 2 GB database?', edits: STEADY_DATABASE },
      {
        name: 'learner',
        question: 'What happens when a member joins a cluster with a 1 GB database?',
        edits: STEADY_DATABASE,
      },
      { name: 'migration', question: 'What do users see when etcd moves to a region 35 ms RTT away?' },
    ],
  },
  {
    heading: 'Latency and throughput',
    entries: [
      {
        name: 'control-plane-start',
        question: 'How long does a control plane take to start with an RTT of 30 ms to etcd?',
      },
      {
        name: 'kubernetes-rolling-update',
        question: 'Does a rolling update of 100 Deployments take longer with an RTT of 30 ms to etcd?',
        beside: [{ path: 'network.members.egress.delay', value: '0ms' }],
      },
      { name: 'latency-sequential', question: 'How long does a write take through the leader and through a follower?' },
      {
        name: 'latency-open-loop',
        question: 'Does a linearizable read take longer at 50 reads per second than at 5?',
        edits: [{ path: 'workload.rate', value: '50/s' }],
        beside: [{ path: 'workload.rate', value: '5/s' }],
      },
    ],
  },
  {
    heading: 'Load balancing',
    entries: [
      {
        name: 'thesis-init-time',
        question: "How much faster does a control plane start if it sends all requests to etcd's leader?",
        edits: balancer('pick-leader'),
        beside: ROUND_ROBIN,
      },
      {
        name: 'network-technologies',
        question: "How much does pick leader save if etcd's members send over LTE?",
        edits: [{ path: 'network.members.egress.profile', value: 'lte' }, ...balancer('pick-leader')],
        beside: ROUND_ROBIN,
      },
      {
        name: 'balancer-lost-third',
        question: 'Does least request avoid a member that is connected but does not respond?',
        edits: balancer('least-request'),
        beside: ROUND_ROBIN,
      },
      {
        name: 'balancers-stacked',
        question: 'Does the balancer matter if there is only one endpoint to choose from?',
        edits: balancer('pick-leader'),
        beside: ROUND_ROBIN,
      },
      {
        name: 'balancers-busy-leader',
        question: 'Does pick leader still pay off beside large lists and many watchers?',
        edits: [...balancer('pick-leader'), HEAVY_LOAD],
        beside: [...ROUND_ROBIN, HEAVY_LOAD],
      },
      {
        name: 'balancers-hedging',
        question: "Do hedged reads help when one follower's disk is slow?",
        edits: [{ path: 'client.hedging', value: { delay: '20ms' } }],
        beside: [{ path: 'client.hedging', value: 'off' }],
      },
      {
        name: 'balancer-false-positive',
        question: 'What does it cost to avoid an endpoint for 5 s if it is back after 0.2 s and no other is reachable?',
      },
      {
        name: 'forecast-loop',
        question: "Does the thesis's forecasting loop make a control plane start sooner?",
        beside: balancer('pick-leader'),
      },
    ],
  },
];

export const MENU_ENTRIES: readonly MenuEntry[] = MENU.flatMap(({ entries }) => entries);

/** What an entry opens, as YAML. @param shipped the text of its built-in scenario */
export function scenariosOf(
  { edits, beside }: MenuEntry,
  shipped: string,
): { readonly scenario: string; readonly pinned?: string } {
  if (edits === undefined && beside === undefined) return { scenario: shipped };
  // The scenario's own sweep may vary what the edits change.
  const scenario = applyEdits(shipped, [{ path: 'sweep' }, ...(edits ?? [])]);
  return { scenario, ...(beside && { pinned: applyEdits(scenario, beside) }) };
}

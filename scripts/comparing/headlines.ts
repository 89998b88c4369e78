/*
 * Compares what two builds conclude from the same sweep. A change to the rules can turn a sweep to another question, or take away its
 * advice, without moving any metric.
 *
 * A sweep's *headline* is read from the printed summary and the first table.
 */

import type { Case, CommandCase, WrittenScenario } from './case.ts';
import type { Change } from './changes.ts';
import { choicesFor, type Draw } from './choices.ts';
import { FAR_ETCD } from './draw.ts';

const BALANCER_AXIS = 'client.balancer=round-robin,pick-leader';
const DELAYS = ['0ms,5ms', '5ms,15ms,45ms', '45ms,100ms', '150ms,300ms', '100ms,500ms'];

/** The value of `--vary` for each axis that can be drawn; undefined if the scenario has no such setting. */
const AXES: Readonly<Record<string, (scenario: WrittenScenario, draw: Draw) => string | undefined>> = {
  balancer: () => BALANCER_AXIS,
  delay: (_, draw) => `network.members.egress.delay=${draw(...DELAYS)}`,
  leader: () => 'cluster.leader=m1,m3',
  disk: () => 'cluster.disk=ssd,slow',
  timeout: () => 'cluster.raft.election-timeout=2500ms,5s',
  rate: ({ workload }) => ('rate' in workload ? 'workload.rate=10/s,30/s' : undefined),
};

/** Makes a sweep of one or two axes from a drawn scenario. */
export function drawSweep({ scenario, traits }: Case): CommandCase {
  const choices = choicesFor(`${scenario.name}-sweep`);
  const { draw, trait } = choices;
  const axes = new Map<string, string>();
  for (let left: number = trait('axes', [1, 2]); left > 0; left--) {
    const suitable = ['balancer', 'delay', ...Object.keys(AXES)].filter(
      (name) => !axes.has(name) && AXES[name]!(scenario, draw) !== undefined,
    );
    const name = trait('axis', suitable);
    axes.set(name, AXES[name]!(scenario, draw)!);
  }
  const options = [...axes.values()].flatMap((axis) => ['--vary', axis]);
  return { scenario, options: [...options, '--replications', '3'], traits: [...traits, ...choices.traits] };
}

/**
 * Draws a sweep with a fault in which only one design is overloaded. A single writer needs three one-way delays for a write through
 * the leader, and 4.3 on average with round robin. Its writes are due every 3.7 delays.
 */
export function drawOverloadedSweep(number: number): CommandCase {
  const name = `overloaded-${number}`;
  const { draw, trait, traits } = choicesFor(name);
  const delayMs = draw(15, 27, 45);
  const writes = {
    operation: 'put',
    rate: `${(1000 / (3.7 * delayMs)).toFixed(1)}/s`,
    arrivals: trait('arrivals', ['even', 'poisson']),
    callers: 1,
  };
  const fault = { action: trait('fault', ['crash', 'pause', 'partition']), target: trait('target', ['leader', 'm2']) };
  const scenario = {
    name,
    seed: number,
    cluster: { leader: 'm1' },
    network: { members: { egress: { delay: `${delayMs}ms` } } },
    client: { 'request-timeout': '2s' },
    workload: { kind: 'mixed', streams: { writes } },
    faults: [{ at: '5s', ...fault, for: draw('2s', '5s') }],
    measure: ['recovery'],
    stop: { after: '40s' },
  };
  const options = ['--vary', BALANCER_AXIS, '--replications', '4'];
  return { scenario, options, traits: ['family=overloaded', ...traits] };
}

/** m3 is in another site, and the sweep asks which member should lead. */
const WHERE_TO_LEAD = {
  name: 'where-to-lead',
  network: { zones: { rtt: '40ms', of: { m1: 'east', m2: 'east', m3: 'west', client1: 'east' } } },
  workload: { kind: 'open-loop', operations: 'put', rate: '50/s' },
  stop: { after: '4s' },
  sweep: { replications: 5, axes: { 'cluster.leader': ['m1', 'm3'], 'workload.rate': ['20/s', '50/s'] } },
};

const BALANCERS = { 'client.balancer': ['round-robin', 'pick-leader'] };

/** Pick leader is 17 % faster here, which five replications rarely show. */
const START_WITH_CRASH = {
  name: 'start-with-crash',
  seed: 212,
  cluster: { leader: 'm1' },
  network: { members: { egress: { delay: '15ms' } } },
  workload: { kind: 'kube-apiserver-init', version: '1.34' },
  faults: [{ at: '10s', action: 'crash', target: 'leader' }],
  sweep: { replications: 5, axes: BALANCERS },
};

/** Pick leader's successful writes are faster, but its outage is three times as long. */
const HUNG_LEADER = {
  name: 'hung-leader',
  cluster: { leader: 'm1' },
  network: { members: { egress: { delay: '5ms' } } },
  workload: { kind: 'open-loop', operations: 'put', rate: '15/s', timeout: '2s' },
  faults: [{ at: '2s', action: 'pause', target: 'leader', for: '6s' }],
  stop: { after: '11s' },
  sweep: { replications: 5, axes: BALANCERS },
};

/** Requests fail only at the longest delay. At the other delays, the balancers differ in latency. */
const DEADLINE = {
  name: 'deadline',
  cluster: { leader: 'm1' },
  workload: { kind: 'open-loop', operations: 'put', rate: '20/s', timeout: '1s' },
  stop: { after: '10s' },
  sweep: { replications: 3, axes: { 'network.members.egress.delay': ['10ms', '50ms', '250ms'], ...BALANCERS } },
};

/** With the short timeout, every request fails, and sooner than any could succeed. */
const ALL_FAIL = {
  name: 'all-fail',
  cluster: { leader: 'm1' },
  network: { members: { egress: { delay: '10ms' } } },
  workload: { kind: 'sequential', operations: 'put', count: 50 },
  sweep: { replications: 2, axes: { 'client.request-timeout': ['1s', '10ms'] } },
};

/** Only one of the designs has users, and so a latency of users' calls. */
const ONE_WITH_USERS = {
  name: 'one-with-users',
  cluster: { leader: 'm1' },
  workload: { kind: 'kubernetes', nodes: 30 },
  stop: { after: '4s' },
  sweep: { replications: 2, axes: { load: { cases: { idle: {}, monitored: { 'workload.probe.gets': '1/s' } } } } },
};

/** Leaders change only at the middle delay, at which the RTT just exceeds the election timeout. */
const PEAK = {
  name: 'peak',
  workload: { kind: 'open-loop', operations: 'put', rate: '5/s' },
  stop: { after: '60s' },
  sweep: { replications: 3, axes: { 'network.members.egress.delay': ['100ms', '600ms', '1200ms'] } },
};

/** Sweeps whose headline was once wrong. test/explain/sweep/fixed-headlines.test.ts has the right headline of each. */
export const FIXED_SWEEPS: readonly CommandCase[] = [
  { scenario: WHERE_TO_LEAD, options: [] },
  { scenario: START_WITH_CRASH, options: [] },
  {
    scenario: { ...FAR_ETCD, stop: { after: '20s' } },
    options: ['--vary', 'delay=150ms,300ms', '--replications', '2', '--metrics', 'user_latency_mean'],
  },
  { scenario: HUNG_LEADER, options: [] },
  { scenario: DEADLINE, options: [] },
  { scenario: ALL_FAIL, options: [] },
  { scenario: ONE_WITH_USERS, options: [] },
  { scenario: PEAK, options: ['--metrics', 'leader_changes'] },
].map((sweep) => ({ ...sweep, traits: ['family=fixed'] }));

type Winner = 'design' | 'baseline' | 'none';

export interface Headline {
  readonly metric: string;
  /** The value that the others are compared with, which shows the compared axis. */
  readonly baseline: string;
  /** One for each row of the first table. */
  readonly winners: readonly Winner[];
  readonly advice: readonly string[];
}

/** The words of a table's last column that name a winner, and whether that is the row's design or the baseline. */
const WINNERS: Readonly<Record<string, Winner>> = {
  faster: 'design',
  better: 'design',
  slower: 'baseline',
  worse: 'baseline',
};

/** The first word of a row's result. */
const RESULT = / {2}(faster|slower|better|worse|higher|lower|identical|not|too)\b/;

/** How each kind of advice begins or is recognised, in any release. */
const ADVICE = {
  'add replications': /add replications|more replications/i,
  'run longer': /raise stop\.after/i,
  'compare failures': /--metrics failed_/,
  'set a timeout': /request-timeout/,
};

/** Reads the headline from the output of `etcdsim sweep`. Without a table of comparisons, it has only the advice. */
export function headlineOf(text: string): Headline {
  const table = /^(.+), compared with (.+)\n.* result\b.*\n((?:.+\n)+)/m.exec(text);
  const [, metric = 'none', baseline = 'none', rows = ''] = table ?? [];
  // A line without a result continues the headings or the row above it.
  const results = rows.split('\n').flatMap((row) => RESULT.exec(row)?.[1] ?? []);
  const words = text.replace(/\s+/g, ' ');
  return {
    metric,
    baseline,
    winners: results.map((result) => WINNERS[result] ?? 'none'),
    advice: Object.entries(ADVICE).flatMap(([kind, pattern]) => (pattern.test(words) ? kind : [])),
  };
}

/** The changes between two headlines. Winners are compared only if both answer the same question. */
export function changedHeadline(before: Headline, after: Headline): Change[] {
  const changes: Change[] = [];
  const add = (kind: string, detail = '') => changes.push({ kind, size: 1, detail });
  if (before.baseline !== after.baseline) add('the compared axis changes', `${before.baseline} to ${after.baseline}`);
  if (before.metric !== after.metric) add('the metric changes', `${before.metric} to ${after.metric}`);
  if (changes.length === 0) {
    const verbs = new Set(before.winners.map((from, row) => winnerChange(from, after.winners[row] ?? 'none')));
    for (const verb of verbs) if (verb !== undefined) add(`a winner ${verb}`, before.metric);
  }
  for (const kind of before.advice) if (!after.advice.includes(kind)) add(`the advice to ${kind} disappears`);
  for (const kind of after.advice) if (!before.advice.includes(kind)) add(`the advice to ${kind} appears`);
  return changes;
}

function winnerChange(from: Winner, to: Winner): string | undefined {
  if (from === to) return undefined;
  if (from === 'none') return 'appears';
  return to === 'none' ? 'disappears' : 'is reversed';
}

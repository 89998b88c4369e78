// @module-tag long
/*
 * Injects every built-in fault in every cluster state. A plug-in samples the members, and the reported outcome must agree with the samples.
 *
 * A condition, such as a crash, took place if it was in force for some time. An operation is done if its *goal* held at some time. If it
 * only began, it needs a warning or a mark. If nothing changed, it must be marked as not injected.
 */
import { describe, expect, test } from 'vitest';
import { fault, Observations, parseScenario, runScenario } from '../../src/index.ts';
import type { Member } from '../../src/model/etcd/index.ts';
import { faults } from '../../src/model/faults/index.ts';
import { outcomeOfFault } from '../../src/run/measuring/not-injected.ts';

const [STATE_MS, FAULT_MS, END_MS] = [7000, 13_000, 23_000];
const at = (ms: number, action: string, target: string, options = {}) => ({
  at: `${ms}ms`,
  action,
  target,
  ...options,
});

interface State {
  readonly before?: readonly object[];
  readonly target?: string;
  readonly atMs?: number;
  readonly times?: number;
}

/** m1 leads. `target` is m3, or the spare member. A state is undefined if it makes no sense for that target. */
const STATES: Record<string, (target: string) => State | undefined> = {
  healthy: () => ({}),
  'the target leads': (target) => (target === 'spare' ? undefined : { target: 'm1' }),
  'the target has crashed': (target) => ({ before: [at(STATE_MS, 'crash', target)] }),
  'the target hangs': (target) => ({ before: [at(STATE_MS, 'pause', target)] }),
  'the target is cut off': (target) => ({ before: [at(STATE_MS, 'partition', target, { from: 'all' })] }),
  'the target was removed': (target) =>
    target === 'spare' ? undefined : { before: [at(STATE_MS, 'change-members', target)] },
  'the target dies meanwhile': (target) => ({ before: [at(FAULT_MS + 2, 'crash', target)] }),
  'another has crashed': () => ({ before: [at(STATE_MS, 'crash', 'm2')] }),
  'another was removed': () => ({ before: [at(STATE_MS, 'change-members', 'm2')] }),
  'no quorum': () => ({ before: [at(STATE_MS, 'crash', 'm1'), at(STATE_MS, 'crash', 'm2')] }),
  'the leader was just cut off': () => ({ before: [at(FAULT_MS - 50, 'partition', 'm1')] }),
  'the old leader hangs': () => ({ before: [at(STATE_MS, 'pause', 'm1')] }),
  'during a removal': () => ({ before: [at(FAULT_MS, 'change-members', 'm2')] }),
  twice: () => ({ times: 2 }),
  'at 0 s': () => ({ atMs: 0 }),
  'shortly before the end': () => ({ atMs: END_MS - 27 }),
  'at the end': () => ({ atMs: END_MS }),
  'after the end': () => ({ atMs: END_MS + 1000 }),
};

interface Sample {
  readonly target: Member;
  readonly members: readonly Member[];
  /** The member with the highest applied index, and the voters in its configuration. */
  readonly latest: Member;
  readonly voters: readonly Member[];
  readonly wasUp: boolean;
  /** Whether the run has announced the operation's end. Only for operations that leave no trace in a member. */
  readonly hasEnded: boolean;
  readonly state: string;
}

interface Expectation {
  readonly goal: (sample: Sample) => boolean;
  readonly begun?: (sample: Sample) => boolean;
  readonly options?: object;
  readonly target?: 'spare';
  readonly before?: readonly object[];
  /** The states in which the goal must be reached, besides a healthy cluster. */
  readonly succeedsIn?: RegExp;
}

const isSmall = ({ database }: Member) => database.sizeBytes < 3e6;
const isDefragmenting = (member: Member) => member.metrics.isDefragmenting.value > 0 && !member.condition.isPaused;
const hasRestarted = ({ up, incarnations }: Member) => up && incarnations.length > 1;
const isVoter = ({ target, voters }: Sample) => voters.includes(target);
const isListed = ({ target, latest }: Sample) => latest.knows(target.id);
const hasStopped = ({ target, wasUp }: Sample) => (wasUp && !target.up) || hasRestarted(target);

const OPERATIONS: Record<string, readonly Expectation[]> = {
  'move-leader': [
    {
      goal: ({ target }) => target.role === 'leader',
      succeedsIn: /old leader hangs/,
    },
  ],
  defragment: [{ goal: ({ target }) => isSmall(target), begun: ({ target }) => isDefragmenting(target) }],
  'defragment-all': [
    {
      goal: ({ voters }) => voters.every(isSmall),
      begun: ({ voters }) => voters.some((each) => isSmall(each) || isDefragmenting(each)),
    },
  ],
  'delete-keys': [
    {
      options: { prefix: 'prefilled/' },
      goal: ({ latest }) => latest.store!.count({ key: 'prefilled/', rangeEnd: 'prefilled0' }) === 0,
    },
  ],
  compact: [{ goal: ({ latest }) => latest.store!.compactRevision > 50 }],
  disarm: [{ goal: ({ latest }) => latest.process!.parts.applier.alarms.length === 0 }],
  // A backup that breaks off has failed.
  'save-snapshot': [{ goal: ({ hasEnded }) => hasEnded, begun: ({ state }) => state !== 'the target dies meanwhile' }],
  restart: [{ goal: ({ target }) => hasRestarted(target), begun: hasStopped, succeedsIn: /target has crashed/ }],
  'rolling-restart': [
    {
      options: { pause: '100ms' },
      goal: ({ voters }) => voters.every(hasRestarted),
      begun: hasStopped,
      succeedsIn: /removed/,
    },
  ],
  'replace-member': [
    {
      goal: (sample) => hasRestarted(sample.target) && isVoter(sample) && sample.target.appliedIndex > 0,
      begun: (sample) => sample.target.address.replaced !== undefined || !isListed(sample),
      succeedsIn: /target (has crashed|hangs)/,
    },
  ],
  'change-members': [
    { goal: (sample) => !isVoter(sample) },
    { options: { change: 'add' }, target: 'spare', goal: isVoter },
    {
      options: { change: 'replace' },
      goal: (sample) => !isVoter(sample) && sample.voters.includes(sample.members.at(-1)!),
    },
  ],
  'add-learner': [
    { target: 'spare', goal: isListed },
    { options: { promote: true }, target: 'spare', goal: isVoter, begun: isListed },
  ],
  'promote-learner': [{ target: 'spare', before: [at(6000, 'add-learner', 'spare')], goal: isVoter }],
  'change-endpoints': [
    { options: { endpoints: ['m3'], pause: '0s' }, goal: ({ hasEnded }) => hasEnded, begun: () => true },
  ],
  'restart-apiserver': [{ options: { kill: true }, goal: ({ hasEnded }) => hasEnded, begun: () => true }],
};

/** Runs one cell. @returns the outcome of the fault, and what the samples showed */
function run(
  injected: { readonly action: string },
  stateName: string,
  state: State & { readonly target: string },
  expectation?: Expectation,
) {
  const { before = [], atMs = FAULT_MS, times = 1 } = state;
  const earlier = [at(0, 'sample', 'm1'), ...(expectation?.before ?? []), ...before];
  const seen = { heldBefore: false, goal: false, begun: false };
  let hasEnded = false;
  const observations = new Observations();
  observations.subscribe('faults', (event) => {
    hasEnded ||= event.kind === 'fault-ended' && event.index >= earlier.length;
  });

  const sampler = fault({
    name: 'sample',
    summary: 'samples the members',
    inject({ members, simulator }) {
      const target = members.find(({ name }) => name === state.target)!;
      let count = 0;
      let wasUp = false;
      const take = () => {
        const latest = members.filter(({ up }) => up).sort((a, b) => b.appliedIndex - a.appliedIndex)[0];
        if (count === 0) wasUp = target.up;
        if (latest !== undefined && expectation !== undefined) {
          const voters = members.filter(({ id }) => latest.voters.includes(id));
          const sample = { target, members, latest, voters, wasUp, hasEnded, state: stateName };
          seen[count === 0 ? 'heldBefore' : 'goal'] ||= expectation.goal(sample);
          seen.begun ||= count > 0 && (expectation.begun?.(sample) ?? false);
        }
        simulator.schedule(count++ < 40 ? 1000 : 50_000, take, undefined);
      };
      if (atMs === 0) take();
      else simulator.schedule(atMs * 1000 - 1, take, undefined);
      return undefined;
    },
  });

  const own = Array(times).fill({ ...injected, at: `${atMs}ms`, target: state.target });
  const scenario = {
    name: 'faults',
    cluster: {
      leader: 'm1',
      members: ['m1', 'm2', 'm3', { name: 'spare', spare: true }],
      prefill: { size: '4MB', keys: 50, free: 0.75 },
    },
    network: { members: { egress: { delay: '1ms' } } },
    workload:
      injected.action === 'restart-apiserver'
        ? { kind: 'kubernetes', nodes: 0 }
        : { kind: 'open-loop', operations: 'put', rate: '3/s' },
    faults: [...earlier, ...own],
    stop: { after: `${END_MS}ms` },
    'allow-quorum-loss': true,
  };
  const { metrics } = runScenario(parseScenario(JSON.stringify(scenario), { plugIns: [sampler] }), {
    observations,
  }).result;
  return { seen, metrics, outcome: outcomeOfFault(metrics, earlier.length) };
}

test('the fault matrix defines a goal for every admin operation', () => {
  // Like a crash, a stop is a condition.
  const operations = faults.filter(
    ({ name, isOperation, isMomentary }) => isMomentary || (isOperation && name !== 'stop'),
  );
  expect(Object.keys(OPERATIONS).sort()).toEqual(operations.map(({ name }) => name).sort());
});

for (const { name: action, example, implied } of faults) {
  for (const expectation of OPERATIONS[action] ?? [undefined]) {
    const options = action === 'overload' ? { clients: 1, 'value-size': '1kB', for: '100ms' } : expectation?.options;
    const target = expectation?.target ?? 'm3';
    describe(`${action} ${JSON.stringify(options ?? {})}`, () => {
      test.each(Object.keys(STATES).filter((name) => STATES[name]!(target)))(
        'reports an outcome that matches what happened (%s)',
        (name) => {
          const state = { target, ...STATES[name]!(target) };
          const { seen, outcome, metrics } = run({ action, ...example, ...options }, name, state, expectation);

          if ((state.atMs ?? 0) >= END_MS) expect(outcome).toBe('not-injected');
          else if (expectation === undefined) expect(outcome).toBe('done');
          else if (name === 'healthy' || expectation.succeedsIn?.test(name))
            expect([outcome, seen.goal]).toEqual(['done', true]);
          // If there was nothing to do, etcd may refuse the request or accept it.
          else if (seen.heldBefore) expect(outcome).not.toBe('unfinished');
          // The goal may hold before the operator sees the end, as when a restarted member finds no leader.
          else if (seen.goal) expect(outcome).not.toBe('not-injected');
          else expect(outcome).toBe(seen.begun ? 'unfinished' : 'not-injected');

          // The metric of a fault without a target names no member.
          const step = implied === undefined ? `${action}_${state.target}` : action;
          if (outcome === 'unfinished') expect(metrics[`operation_time_${step}`]?.isLowerBound).toBe(true);
        },
      );
    });
  }
}

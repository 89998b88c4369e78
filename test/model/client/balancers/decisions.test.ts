/*
 * Runs the table of decisions that the Go policies run too, so that the simulated and the real balancers cannot drift apart.
 * balancer/testdata/README.md explains the table.
 */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { optionValues, Simulator } from '../../../../src/engine/index.ts';
import { type Eviction, FitnessState, type Preference } from '../../../../src/model/client/fitness/state.ts';
import { balancers, type PickResult, type PolicyEnv } from '../../../../src/model/client/index.ts';

type Place = string | string[];
interface DecisionStep {
  event: string;
  member: string;
  leader: string | null;
  term: number;
  applied?: number;
  code: never;
  poll?: boolean;
  ends?: string[];
  endsQuiet?: string[];
  endsRanges?: string[];
  probes?: boolean;
  learner?: boolean;
  ms: number;
  took: (number | null)[];
  rtt?: (number | null)[];
  streams: number[];
  surplus: number[];
  write?: Place;
  read?: Place;
  list?: Place;
  stream?: Place;
}
interface Case {
  name: string;
  policy: string;
  members: number;
  goOnly?: string;
  steps: DecisionStep[];
}

const CASES: Case[] = JSON.parse(
  readFileSync(new URL('../../../../balancer/testdata/decisions.json', import.meta.url), 'utf8'),
);
const CALLS = {
  write: { kind: 'put', mutation: true, isList: false },
  read: { kind: 'range', mutation: false, isList: false },
  list: { kind: 'range', mutation: false, isList: true },
  stream: { kind: 'watch', mutation: false, isList: false },
} as const;
const EVICTIONS = [
  ['ends', 'activeStreams'],
  ['endsQuiet', 'quietStreams'],
  ['endsRanges', 'ranges'],
] as const;
const PREFERENCES: Record<string, Preference> = { 'follow-leader': 'leader', 'nearest-healthy': 'nearest' };
const ROUND_MS = 500;

/** A policy's shared state, and a function that passes an event to that state. */
interface Subject {
  shared: unknown;
  /** @returns whether the event triggers a poll */
  tell(step: DecisionStep): boolean;
  eviction?(endpoint: string): Eviction;
}

/** Sets up a policy that judges fitness. Events go directly to its state, as if the tracker had passed them on. */
function judging(preference: Preference, endpoints: string[]): Subject {
  const state = new FitnessState(preference, endpoints);
  for (const endpoint of endpoints) state.connected(endpoint);
  const probed = new Set<string>();
  let nowMs = 0;
  const wait = (ms: number): boolean => {
    nowMs += ms;
    return state.advance(1000 * nowMs);
  };
  const poll = (isRegular = false): void => {
    state.beginPoll(isRegular);
    for (const endpoint of endpoints) {
      state.askStatus(endpoint);
      if (state.askProbe(endpoint)) probed.add(endpoint);
    }
  };
  const status = ({ member, leader, term, applied = 0, learner = false }: DecisionStep): boolean =>
    state.responded(member, { leader: leader ?? undefined, term, appliedIndex: applied, isLearner: learner });
  const playRound = (step: DecisionStep): void => {
    poll();
    for (let ms = 1; ms <= ROUND_MS; ms++) {
      wait(1);
      for (const [i, member] of endpoints.entries()) {
        if ((step.rtt ?? step.took)[i] === ms) status({ ...step, member });
        if (step.took[i] === ms && probed.delete(member)) state.probeServed(member);
      }
    }
  };
  const events: Record<string, (step: DecisionStep) => unknown> = {
    poll: () => poll(),
    'regular-poll'({ probes = false }) {
      poll(true);
      expect(probed.has('m1'), `probes at ${nowMs} ms`).toBe(probes);
    },
    status,
    wait: ({ ms }) => wait(ms),
    rounds(step) {
      for (let ms = 0; ms < step.ms; ms += ROUND_MS) playRound(step);
    },
    rebalance({ streams, surplus }) {
      const found = state.rebalance((endpoint) => streams[endpoints.indexOf(endpoint)]!);
      expect(
        endpoints.map((endpoint) => found.get(endpoint) ?? 0),
        `surplus at ${nowMs} ms`,
      ).toEqual(surplus);
    },
    probe: ({ member }) => state.probeServed(member),
    'probe-fails': ({ member }) => state.probeFailed(member),
    'status-fails': ({ member }) => state.failed(member),
    'status-times-out': ({ member }) => state.unanswered(member),
    'connection-lost': ({ member }) => state.disconnected(member),
    'connection-ready': ({ member }) => state.connected(member),
    header: ({ term }) => state.sawTerm(term),
    'call-slow': ({ member }) => state.callSlow(member),
    'call-fails': ({ member, code }) => state.callFailed(member, code),
  };
  return {
    shared: { state, callSent() {} },
    tell: (step) => events[step.event]!(step) === true,
    eviction: (endpoint) => state.eviction(endpoint),
  };
}

/** Sets up a policy that only polls. The whole policy runs, and the test case controls its timer and Status calls. */
function polling(policy: (typeof balancers)[number], env: PolicyEnv): Subject {
  const waiting = new Map<string, (outcome: unknown) => void>();
  let nextPoll = (): void => {};
  let questions = 0;
  const shared = policy.shared!({
    ...env,
    after(_: number, run: () => void) {
      nextPoll = run;
    },
    askStatus(endpoint: string, _: number, done: (outcome: never) => void) {
      questions++;
      waiting.set(endpoint, done as (outcome: unknown) => void);
    },
  });
  const tell = ({ event, member, leader, term }: DecisionStep): boolean => {
    if (event === 'poll') nextPoll();
    const questionsBefore = questions;
    const respond = waiting.get(member);
    if (event === 'status') respond!({ kind: 'status', leader: leader ?? undefined, header: { raftTerm: term } });
    if (event === 'status-fails') respond!({ kind: 'error', code: 'Unavailable', text: '' });
    return questions > questionsBefore;
  };
  return { shared, tell };
}

function runCase({ policy: name, members, steps }: Case): void {
  const policy = balancers.find((each) => each.name === name)!;
  const endpoints = Array.from({ length: members }, (_, i) => `m${i + 1}`);
  const { streams } = new Simulator('decisions');
  const env = {
    endpoints,
    options: optionValues(policy.options ?? {}, {}),
    stream: (of: string) => streams.stream(of),
  } as unknown as PolicyEnv;
  const { shared, tell, eviction } =
    name in PREFERENCES ? judging(PREFERENCES[name]!, endpoints) : polling(policy, env);
  const memory = policy.remember?.({} as never, env, shared);
  const connected = new Set(endpoints);

  for (const [i, step] of steps.entries()) {
    if (step.event === 'connection-lost') connected.delete(step.member);
    if (step.event === 'connection-ready') connected.add(step.member);
    const poll = tell(step);
    const place = `step ${i + 1} (${step.event})`;

    // With one endpoint the tracker never polls, whatever the state asks for.
    if (members > 1) expect(poll, `${place}: poll`).toBe(step.poll ?? false);
    for (const [field, what] of EVICTIONS) {
      expect(
        endpoints.filter((each) => eviction?.(each)[what]),
        `${place}: ${field}`,
      ).toEqual(step[field] ?? []);
    }

    const ready = endpoints.filter((each) => connected.has(each)).map((endpoint) => ({ endpoint, state: 'READY' }));
    for (const [kind, call] of Object.entries(CALLS).filter(([each]) => each in step)) {
      const picker = policy.newPicker(ready as never, env, shared, memory);
      const wanted: string[] = [step[kind as keyof typeof CALLS]!].flat();
      if (wanted.length === 0) expect(picker.pick(call).kind, `${place}: ${kind}`).toBe('queue');
      // Two full rotations pick each expected member twice.
      const picked = [...wanted, ...wanted].map(
        () => (picker.pick(call) as PickResult & { kind: 'complete' }).subconnection.endpoint,
      );
      expect(picked.sort(), `${place}: ${kind}`).toEqual([...wanted, ...wanted].sort());
    }
  }
}

describe.each(['pick-leader', 'writes-to-leader', 'follow-leader', 'nearest-healthy'])(
  '%s against the decision table shared with Go',
  (policy) => {
    const cases = CASES.filter((each) => each.policy === policy && each.goOnly === undefined);

    it.each(cases.map((each) => [each.name, each] as const))('%s', (_, each) => runCase(each));

    it('fails at least one case that was written for another policy', () => {
      const others = CASES.filter((each) => each.policy !== policy && each.goOnly === undefined);
      expect(() => {
        for (const each of others) runCase({ ...each, policy });
      }).toThrow(/step \d+/);
    });
  },
);

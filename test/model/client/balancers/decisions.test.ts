/*
 * Runs the table of decisions that the Go policies run too, so that the simulated and the real balancers cannot drift apart.
 * balancer/testdata/README.md explains the table.
 */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { optionValues, Simulator } from '../../../../src/engine/index.js';
import { FollowState, type Reaction } from '../../../../src/model/client/follow-state.js';
import { balancers, type PickResult, type PolicyEnv } from '../../../../src/model/client/index.js';

type Place = string | string[];
interface Step {
  event: string;
  member: string;
  leader: string | null;
  term: number;
  applied?: number;
  code: never;
  poll?: boolean;
  ends?: string[];
  write?: Place;
  read?: Place;
  stream?: Place;
}
interface Case {
  name: string;
  policy: string;
  members: number;
  goOnly?: string;
  steps: Step[];
}

const CASES: Case[] = JSON.parse(
  readFileSync(new URL('../../../../balancer/testdata/decisions.json', import.meta.url), 'utf8'),
);
const CALLS = {
  write: { kind: 'put', mutation: true },
  read: { kind: 'range', mutation: false },
  stream: { kind: 'watch', mutation: false },
} as const;
const NO_REACTION: Reaction = { poll: false };

/** A policy's shared state, and a function that tells it of an event. */
interface Subject {
  shared: unknown;
  tell(step: Step): Reaction;
}

/** `follow-leader`: the events go to its state, as its tracker would pass them on. */
function following(endpoints: string[]): Subject {
  const state = new FollowState(endpoints);
  for (const endpoint of endpoints) state.connected(endpoint);
  const events: Record<string, (step: Step) => Reaction> = {
    poll() {
      for (const endpoint of endpoints) state.beginAsking(endpoint);
      return NO_REACTION;
    },
    status: ({ member, leader, term, applied = 0 }) =>
      state.responded(member, { leader: leader ?? undefined, term, appliedIndex: applied }),
    'status-fails': ({ member }) => state.failed(member),
    'status-times-out': ({ member }) => state.timedOut(member),
    'connection-lost': ({ member }) => state.disconnected(member),
    'connection-ready': ({ member }) => state.connected(member),
    header: ({ term }) => state.sawTerm(term),
    'call-slow': ({ member }) => state.callSlow(member),
    'call-fails': ({ member, code }) => state.callFailed(member, code),
  };
  return { shared: { state, callSent() {} }, tell: (step) => events[step.event]!(step) };
}

/** The policies that only poll. They run whole, on an env whose timer and Status calls the case controls. */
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
  const tell = ({ event, member, leader, term }: Step): Reaction => {
    if (event === 'poll') nextPoll();
    const questionsBefore = questions;
    const respond = waiting.get(member);
    if (event === 'status') respond!({ kind: 'status', leader: leader ?? undefined, header: { raftTerm: term } });
    if (event === 'status-fails') respond!({ kind: 'error', code: 'Unavailable', text: '' });
    return { poll: questions > questionsBefore };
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
  const { shared, tell } = name === 'follow-leader' ? following(endpoints) : polling(policy, env);
  const memory = policy.remember?.({} as never, env, shared);
  const connected = new Set(endpoints);

  for (const [i, step] of steps.entries()) {
    if (step.event === 'connection-lost') connected.delete(step.member);
    if (step.event === 'connection-ready') connected.add(step.member);
    const { poll, endStreams } = tell(step);
    const place = `step ${i + 1} (${step.event})`;

    // With one endpoint the tracker never polls, whatever the state asks for.
    if (members > 1) expect(poll, `${place}: poll`).toBe(step.poll ?? false);
    expect(endStreams ? [step.member] : [], `${place}: ends`).toEqual(step.ends ?? []);

    const ready = endpoints.filter((each) => connected.has(each)).map((endpoint) => ({ endpoint, state: 'READY' }));
    for (const [kind, call] of Object.entries(CALLS).filter(([each]) => each in step)) {
      const picker = policy.newPicker(ready as never, env, shared, memory);
      const wanted: string[] = [step[kind as keyof typeof CALLS]!].flat();
      // Two rounds of the rotation give each of its members twice.
      const picked = [...wanted, ...wanted].map(
        () => (picker.pick(call) as PickResult & { kind: 'complete' }).subconnection.endpoint,
      );
      expect(picked.sort(), `${place}: ${kind}`).toEqual([...wanted, ...wanted].sort());
    }
  }
}

describe.each(['pick-leader', 'writes-to-leader', 'follow-leader'])('%s decides as in Go', (policy) => {
  const cases = CASES.filter((each) => each.policy === policy && each.goOnly === undefined);

  it.each(cases.map((each) => [each.name, each] as const))('%s', (_, each) => runCase(each));

  it("and fails another policy's cases", () => {
    const others = CASES.filter((each) => each.policy !== policy && each.goOnly === undefined);
    expect(() => {
      for (const each of others) runCase({ ...each, policy });
    }).toThrow(/step \d+/);
  });
});

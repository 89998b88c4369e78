import { describe, expect, it } from 'vitest';
import { Simulator } from '../../../../src/engine/index.ts';
import type { Outcome } from '../../../../src/model/api/index.ts';
import { LeaderTracker } from '../../../../src/model/client/leader-tracker.ts';
import type { CallEnd, PolicyEnv } from '../../../../src/model/client/policy.ts';

interface Question {
  readonly endpoint: string;
  readonly atUs: number;
  readonly answer: (outcome: Outcome) => void;
}

/** Creates a tracker. The test decides when each of its status requests gets a response. */
function setting() {
  const simulator = new Simulator('tracker');
  const questions: Question[] = [];
  const env: PolicyEnv = {
    get nowUs() {
      return simulator.nowUs;
    },
    endpoints: ['m1', 'm2', 'm3'],
    options: {},
    stream: (purpose) => simulator.streams.stream(purpose),
    after: (delayUs, run) => simulator.schedule(delayUs, run, undefined),
    askStatus: (endpoint, _timeoutUs, answer) => questions.push({ endpoint, atUs: simulator.nowUs, answer }),
    repick: () => {},
    panic: () => {},
  };
  const tracker = new LeaderTracker(env, { rediscoveryUs: 3_000_000, refreshUs: 30_000_000 });
  return { simulator, questions, tracker };
}

function status(leader: string | undefined, raftTerm: number): Outcome {
  const header = { member: 'm1', revision: 1, raftTerm };
  return { kind: 'status', header, leader, raftIndex: 1, raftAppliedIndex: 1 };
}

function answer(endpoint: string, placedUs: number, leader: string, raftTerm: number): CallEnd {
  const header = { member: endpoint, revision: 1, raftTerm, leader };
  return { call: { kind: 'put', mutation: true, isList: false }, endpoint, placedUs, outcome: { kind: 'put', header } };
}

function failure(endpoint: string, placedUs: number): CallEnd {
  const outcome = { kind: 'error', code: 'DeadlineExceeded', text: 'context deadline exceeded' } as const;
  return { call: { kind: 'put', mutation: true, isList: false }, endpoint, placedUs, outcome };
}

describe('a late response to the leader tracker', () => {
  it('does not overwrite a newer leader', () => {
    const { simulator, questions, tracker } = setting();
    questions[0]!.answer(status('m1', 2));
    simulator.run(1000);
    tracker.heard(answer('m1', 500, 'm2', 3));
    expect(tracker.leader).toBe('m2');
    // This request was sent at time 0 like the others, and was served while m1 was still the leader.
    questions[2]!.answer(status('m1', 2));
    expect(tracker.leader).toBe('m2');
  });

  it('is ignored even in the same term if the request was sent before the leader hint changed', () => {
    const { simulator, questions, tracker } = setting();
    questions[0]!.answer(status('m2', 3));
    simulator.run(1000);
    tracker.heard(answer('m2', 500, 'm3', 3));
    questions[1]!.answer(status('m2', 3));
    expect(tracker.leader).toBe('m3');
    tracker.heard(answer('m2', 999, 'm2', 3));
    expect(tracker.leader).toBe('m3');
  });

  it('overrides an earlier response to the same poll if its term is higher', () => {
    // A deposed leader may be the first to respond.
    const { questions, tracker } = setting();
    questions[0]!.answer(status('m1', 2));
    questions[1]!.answer(status('m2', 3));
    questions[2]!.answer(status('m1', 2));
    expect(tracker.leader).toBe('m2');
  });
});

describe('the leader tracker after a failure', () => {
  it('drops the leader hint and polls all members, at most once per second', () => {
    const { simulator, questions, tracker } = setting();
    questions[0]!.answer(status('m1', 2));
    simulator.run(2_000_000);
    tracker.disconnected('m1');
    expect(tracker.leader).toBeUndefined();
    expect(questions).toHaveLength(6);
    questions[3]!.answer(status('m2', 3));
    simulator.run(2_100_000);
    tracker.disconnected('m2');
    expect(questions).toHaveLength(6);
    simulator.run(2_999_999);
    expect(questions).toHaveLength(6);
    simulator.run(3_000_001);
    expect(questions.length).toBeGreaterThanOrEqual(9);
  });

  it('keeps the leader hint if the failed call predates the hint or went to another member', () => {
    const { simulator, questions, tracker } = setting();
    simulator.run(1_500_000);
    questions[0]!.answer(status('m1', 2));
    tracker.heard(failure('m1', 1_000_000));
    tracker.heard(failure('m2', 1_600_000));
    expect(tracker.leader).toBe('m1');
    tracker.heard(failure('m1', 1_600_000));
    expect(tracker.leader).toBeUndefined();
  });

  it.each(['a write succeeds', 'a member reports a newer term'])('polls every 3 s until %s', (ending) => {
    const { simulator, questions, tracker } = setting();
    questions[0]!.answer(status('m1', 2));
    simulator.run(2_000_000);
    tracker.disconnected('m1');
    // Followers that have not noticed the failure yet still report m1 as the leader.
    questions[4]!.answer(status('m1', 2));
    expect(tracker.leader).toBe('m1');
    const before = questions.length;
    simulator.run(20_000_000);
    expect(questions.length).toBe(before + 6 * 3);
    if (ending === 'a write succeeds') tracker.heard(answer('m1', 19_000_000, 'm1', 2));
    else questions.at(-1)!.answer(status('m2', 3));
    const settled = questions.length;
    simulator.run(40_000_000);
    expect(questions.length).toBe(settled);
  });
});

describe('the leader tracker in a healthy cluster', () => {
  it('refreshes the leader hint every 30 s', () => {
    const { simulator, questions } = setting();
    questions[0]!.answer(status('m1', 2));
    simulator.run(100_000_000);
    const times = [...new Set(questions.map(({ atUs }) => atUs / 1e6))];
    expect(times).toEqual([0, 30, 60, 90]);
  });
});

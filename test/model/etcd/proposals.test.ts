import { describe, expect, test } from 'vitest';
import { CLIENT_ERRORS, ETCD_ERRORS, type Outcome } from '../../../src/model/api/index.ts';
import { type Proposal, Proposals } from '../../../src/model/etcd/proposals.ts';
import { type MemberId, NONE, type StepError } from '../../../src/model/raft/types.ts';
import { IDS, processContext } from './process-fixture.ts';

const SECOND_US = 1_000_000;
const NEVER = Number.POSITIVE_INFINITY;
const DONE: Outcome = { kind: 'compact', header: { member: 'm1', revision: 1, raftTerm: 1 } };

/** Runs m1's proposal handling in isolation. `submitted` collects the proposals passed to Raft, and `ends` their outcomes. */
function proposals() {
  const context = processContext();
  const raft = {
    lead: IDS[1] as MemberId,
    propose: (proposal: unknown) => {
      submitted.push(proposal as Proposal);
      return answer.error;
    },
  };
  const applier = { appliedIndex: 0, committedIndex: 0 };
  const connection = { sinceUs: 0 };
  const submitted: Proposal[] = [];
  const ends: Outcome[] = [];
  const answer: { error: StepError } = { error: undefined };
  const part = new Proposals({
    ...context,
    raft,
    driver: { kick: () => {} },
    applier,
    peers: { connectedSince: (_leader, sinceUs) => connection.sinceUs <= sinceUs },
  });
  const propose = (revision: number, { bytes = 10, deadlineUs = NEVER } = {}): number =>
    part.propose({ kind: 'compact', revision }, bytes, deadlineUs, (outcome) => ends.push(outcome));
  const revisions = (): number[] =>
    submitted.map(({ command }) => (command.kind === 'compact' ? command.revision : -1));
  return { ...context, raft, applier, connection, answer, part, propose, revisions, ends };
}

describe('proposals', () => {
  test('get exactly one response when they are applied', () => {
    const { part, propose, ends, metrics } = proposals();
    const number = propose(1);
    expect([ends, metrics.proposalsPending.value]).toEqual([[], 1]);
    part.applied(number, DONE);
    part.applied(number, DONE);
    expect([ends, metrics.proposalsPending.value]).toEqual([[DONE], 0]);
  });

  test('are submitted in order once there is a leader, unless their deadline has passed', () => {
    const { simulator, raft, part, propose, revisions, ends } = proposals();
    raft.lead = NONE;
    propose(1);
    propose(2, { deadlineUs: SECOND_US });
    propose(3);
    simulator.run(2 * SECOND_US);
    part.submitWaiting();
    expect(revisions()).toEqual([]);
    raft.lead = IDS[2]!;
    part.submitWaiting();
    expect(revisions()).toEqual([1, 3]);
    expect(ends).toEqual([CLIENT_ERRORS.deadlineExceeded]);
  });

  test('are rejected if they are too large, if the apply lags behind, or if raft drops them', () => {
    const { applier, answer, propose, ends } = proposals();
    expect(propose(1, { bytes: 2 ** 21 })).toBe(0);
    applier.committedIndex = 5001;
    expect(propose(1)).toBe(0);
    applier.committedIndex = 5000;
    answer.error = 'raft proposal dropped';
    expect(propose(1)).toBe(1);
    expect(ends).toEqual([ETCD_ERRORS.requestTooLarge, ETCD_ERRORS.tooManyRequests, ETCD_ERRORS.proposalDropped]);
  });

  test.each([
    ['the cause is unknown', { connectedUs: 0, electedUs: -NEVER }, ETCD_ERRORS.timeout],
    [
      'the member has reconnected to the leader',
      { connectedUs: 2 * SECOND_US, electedUs: -NEVER },
      ETCD_ERRORS.timeoutDueToConnectionLost,
    ],
    [
      'the member has become the leader',
      { connectedUs: 0, electedUs: 2 * SECOND_US },
      ETCD_ERRORS.timeoutDueToLeaderFail,
    ],
  ])(
    'time out after 5 s + 2 election timeouts, with the matching error if %s',
    (_cause, { connectedUs, electedUs }, error) => {
      const { simulator, connection, part, propose, ends } = proposals();
      simulator.run(SECOND_US);
      propose(1);
      connection.sinceUs = connectedUs;
      part.leaderElectedUs = electedUs;
      simulator.run(8 * SECOND_US - 1);
      expect(ends).toEqual([]);
      simulator.run(8 * SECOND_US + 10);
      expect(ends).toEqual([error]);
    },
  );
});

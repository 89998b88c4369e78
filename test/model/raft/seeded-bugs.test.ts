// @module-tag long
import { describe, expect, test } from 'vitest';
import { mutants } from '../../../src/checking/mutants/index.js';
import { etcdRules, type RaftRules } from '../../../src/model/raft/rules.js';
import { allClaims } from './claims/all.js';
import { withRules } from './test-node.js';

/** Part of the name of a claim that each seeded bug must break. The other mutants with rules of their own break none. */
const BROKEN_CLAIMS: Readonly<Record<string, string>> = {
  // Elections.
  'second-vote-in-a-term': 'a follower votes once in a term',
  'vote-without-log-check': 'does not vote for a candidate whose log is older',
  'pre-vote-without-log-check': 'rejects a MsgPreVote at log 0/0',
  'length-before-term': 'does not vote for a candidate whose log is older',
  'vote-not-remembered': 'a StateFollower gives its vote in a newer term',
  'elections-despite-a-lease': 'a follower that hears its leader ignores campaigns',
  'election-quorum-off-by-one': 'needs a majority of both halves',
  'joint-election-by-the-new-half': 'needs a majority of both halves',
  'learner-campaigns': 'a learner neither times out nor campaigns',
  'campaign-before-a-change-is-applied': 'does not campaign before it has applied it',
  'voter-never-campaigns': 'campaigns not before it is stored',
  'higher-term-not-followed': 'takes over a higher term that it meets',
  'leader-without-a-quorum': 'that no majority answers for an election timeout steps down',
  // Replication.
  'commit-quorum-off-by-one': 'committed exactly when a majority has acknowledged it',
  'commit-needs-all': 'committed exactly when a majority has acknowledged it',
  'union-quorum': 'commits what a majority of each half holds',
  'commits-older-terms': 'figure 8: a leader commits by counting only what is of its own term',
  'commit-beyond-the-message': 'MsgApp behind 1/1 with terms [] and commit 3',
  'acknowledges-one-entry-too-many': 'MsgApp behind 1/1 with terms [] and commit 1',
  'heartbeat-with-the-whole-commit': 'tells no commit index beyond what the follower is known to hold',
  'takes-stale-messages': 'a message with a stale term changes nothing',
  'takes-old-snapshots': 'a snapshot from before the compaction is ignored',
  'snapshot-to-an-inactive-peer': 'has not been heard of lately gets no snapshot',
  'applies-before-storing': 'handed out once they are stored, not before',
  'answers-before-storing': 'leave with the answer of the storage thread only',
  'async-write-aba': 'a write answered in a later term is made good by the next one',
  // Membership, transfer, reads.
  'membership-change-of-2015': 'takes no configuration change before it has applied what it came with',
  'second-change-while-one-is-pending': 'bars the next until it is applied',
  'joint-commit-by-one-half': 'commits what a majority of each half holds',
  'joint-configuration-never-left': 'a joint change is left by itself',
  'joint-configuration-left-late': 'the entry that leaves a joint configuration by itself',
  'lease-blocks-a-transfer': 'a transfer to an up-to-date member succeeds',
  'commit-not-checked-after-a-change': 'commits what the smaller quorum holds',
  'transfer-to-a-member-that-lags': 'a member that lags is caught up first',
  'read-index-before-the-first-commit': 'answers no read before it has committed in its own term',
  'lease-reads-on-a-paused-leader': 'a read waits for a majority to answer',
  'read-confirmed-by-one-answer': 'a read waits for a majority to answer',
};

/** The mutants that decide by other rules than etcd's. */
const ruleMutants = mutants.flatMap(({ name, overrides }) => {
  // Those that are written as variants need a whole member.
  const { rules, decisions } = overrides?.() ?? {};
  return rules === undefined || decisions !== undefined ? [] : [{ name, rules }];
});

describe('seeded bugs in the rules', () => {
  test("etcd's own rules break no claim", () => {
    expect(brokenClaims(etcdRules)).toEqual([]);
  });

  test('every rule is broken by some of them', () => {
    const isBroken = (rule: keyof RaftRules): boolean =>
      ruleMutants.some(({ rules }) => rules[rule] !== etcdRules[rule]);
    expect((Object.keys(etcdRules) as (keyof RaftRules)[]).filter((rule) => !isBroken(rule))).toEqual([]);
  });

  test('every expected name is that of a mutant', () => {
    const names = ruleMutants.map(({ name }) => name);
    expect(Object.keys(BROKEN_CLAIMS).filter((name) => !names.includes(name))).toEqual([]);
  });

  test.each(ruleMutants)('$name', ({ name, rules }) => {
    const claim = BROKEN_CLAIMS[name];
    const broken = brokenClaims(rules);
    if (claim === undefined) expect(broken).toEqual([]);
    else expect(broken).toContainEqual(expect.stringContaining(claim));
  });
});

/** Names of the claims that fail, each with its subject. */
function brokenClaims(rules: RaftRules): string[] {
  return Object.entries(allClaims).flatMap(([subject, claims]) =>
    claims.filter(({ check }) => fails(rules, check)).map(({ name }) => `${subject}: ${name}`),
  );
}

function fails(rules: RaftRules, check: () => void): boolean {
  try {
    withRules(rules, check);
    return false;
  } catch {
    return true;
  }
}

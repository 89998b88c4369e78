// @module-tag long
import { describe, expect, test } from 'vitest';
import { mutants } from '../../../src/checking/mutants/index.ts';
import { etcdRules, type RaftRules } from '../../../src/model/raft/rules.ts';
import { allClaims } from './claims/all.ts';
import { withRules } from './test-node.ts';

/** Maps each seeded bug to part of the name of a claim that it must break. Other rule mutants must break no claim. */
const BROKEN_CLAIMS: Readonly<Record<string, string>> = {
  // Elections.
  'second-vote-in-a-term': 'a follower votes once in a term',
  'vote-without-log-check': 'does not vote for a candidate whose log is older',
  'pre-vote-without-log-check': 'rejects a MsgPreVote at log 0/0',
  'length-before-term': 'does not vote for a candidate whose log is older',
  'vote-not-remembered': 'a StateFollower grants its vote in a newer term',
  'elections-despite-a-lease': 'a follower with an active leader ignores vote requests',
  'election-quorum-off-by-one': 'needs a majority of both halves',
  'joint-election-by-the-new-half': 'needs a majority of both halves',
  'learner-campaigns': 'a learner never campaigns',
  'campaign-before-a-change-is-applied': 'does not campaign until it has applied',
  'voter-never-campaigns': 'does not campaign until it is stored',
  'higher-term-not-followed': 'adopts a higher term from a message',
  'leader-without-a-quorum': 'steps down only if no majority responds',
  // Replication.
  'commit-quorum-off-by-one': 'committed exactly when a majority has acknowledged it',
  'commit-needs-all': 'committed exactly when a majority has acknowledged it',
  'union-quorum': 'commits only entries that a majority of each half holds',
  'commits-older-terms': 'figure 8: a leader commits only entries of its own term',
  'commit-beyond-the-message': 'MsgApp after 1/1 with terms [] and commit 3',
  'acknowledges-one-entry-too-many': 'MsgApp after 1/1 with terms [] and commit 1',
  'heartbeat-with-the-whole-commit': 'the commit index in a heartbeat is capped at the match index',
  'takes-stale-messages': 'a message with a stale term changes nothing',
  'takes-old-snapshots': 'ignores a snapshot below its compacted index',
  'snapshot-to-an-inactive-peer': 'sends no snapshot to an inactive follower',
  'applies-before-storing': 'applied only after they are stored',
  'answers-before-storing': 'sent only after the write completes',
  'async-write-aba': 'completes in a later term become stable with the next write',
  // Membership, transfer, reads.
  'membership-change-of-2015': 'accepts no configuration change until it has applied its existing log',
  'second-change-while-one-is-pending': 'blocks further changes until it is applied',
  'joint-commit-by-one-half': 'commits only entries that a majority of each half holds',
  'joint-configuration-never-left': 'a joint configuration is left automatically',
  'joint-configuration-left-late': 'the entry that automatically leaves a joint configuration',
  'lease-blocks-a-transfer': 'a transfer to an up-to-date member succeeds',
  'commit-not-checked-after-a-change': 'commits the entries that only the leader holds',
  'transfer-to-a-member-that-lags': 'a lagging target receives its missing entries',
  'read-index-before-the-first-commit': 'delays reads until it has committed an entry in its own term',
  'lease-reads-on-a-paused-leader': 'a read waits for heartbeat responses from a majority',
  'read-confirmed-by-one-answer': 'a read waits for heartbeat responses from a majority',
};

/** The mutants that replace some of etcd's Raft rules. */
const ruleMutants = mutants.flatMap(({ name, overrides }) => {
  // Mutants that are written as variants need a complete member, so they are left out.
  const { rules, decisions } = overrides?.() ?? {};
  return rules === undefined || decisions !== undefined ? [] : [{ name, rules }];
});

describe('seeded bugs in the Raft rules', () => {
  test("all claims hold with etcd's own rules", () => {
    expect(brokenClaims(etcdRules)).toEqual([]);
  });

  test('every rule is changed by at least one mutant', () => {
    const isBroken = (rule: keyof RaftRules): boolean =>
      ruleMutants.some(({ rules }) => rules[rule] !== etcdRules[rule]);
    expect((Object.keys(etcdRules) as (keyof RaftRules)[]).filter((rule) => !isBroken(rule))).toEqual([]);
  });

  test('every key of BROKEN_CLAIMS names an existing mutant', () => {
    const names = ruleMutants.map(({ name }) => name);
    expect(Object.keys(BROKEN_CLAIMS).filter((name) => !names.includes(name))).toEqual([]);
  });

  test.each(ruleMutants)('$name breaks the claim listed for it, or no claim if it is not listed', ({ name, rules }) => {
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

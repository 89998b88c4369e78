/*
 * Mutants: bugs that can be switched on, to test that `etcdsim check` finds them. `source` cites the broken rule or the real bug,
 * and `property` is the expected violation. `withRules` replaces rules of the Raft library, `withDecisions` hooks of the etcd
 * server (`step` hands a message to `raw`, the RawNode), and `withVariant` hooks of the public plug-in interface.
 */
import { jointIds } from '../../model/raft/quorum/joint.ts';
import { majorityVote } from '../../model/raft/quorum/majority.ts';
import { etcdRules } from '../../model/raft/rules.ts';
import { type MemberId, NONE } from '../../model/raft/types.ts';
import { type Mutant, withDecisions, withRules, withVariant } from './mutant.ts';

/** Seeded bugs in votes, terms and timeouts. */
export const electionMutants: readonly Mutant[] = [
  {
    name: 'vote-not-persisted',
    source: 'Raft paper, figure 2: votedFor is persistent state; etcd WAL state records',
    property: 'One Vote per Term',
    overrides: withDecisions(() => ({
      hardStateToStore: (next, stored) => ({ ...next, vote: next.term === stored.term ? stored.vote : NONE }),
    })),
  },
  {
    name: 'term-not-persisted',
    source: 'Raft paper, figure 2: currentTerm is persistent state',
    property: 'Monotone Term',
    overrides: withDecisions(() => ({
      hardStateToStore: (next, stored) => ({ ...next, term: stored.term, vote: stored.vote }),
    })),
  },
  {
    name: 'second-vote-in-a-term',
    source: 'Raft paper §5.2: votes are given first come, first served',
    property: 'One Vote per Term',
    overrides: withRules({ mayVote: () => true }),
  },
  {
    name: 'vote-not-remembered',
    source: 'Raft paper, figure 2: a vote is recorded in votedFor',
    property: 'Election Safety',
    overrides: withRules({
      voteGranted: (raft) => {
        raft.electionElapsed = 0;
      },
    }),
  },
  {
    name: 'vote-without-log-check',
    source: 'Raft paper §5.4.1; the first bug of many student implementations',
    property: 'Leader Completeness',
    overrides: withRules({ isLogNewEnough: () => true }),
  },
  {
    name: 'length-before-term',
    source: 'Raft paper §5.4.1: the term of the last entries is compared before the length',
    property: 'Leader Completeness',
    overrides: withRules({ isLogNewEnough: (raft, request) => request.index >= raft.log.lastIndex() }),
  },
  {
    name: 'duplicate-votes-counted',
    source: 'etcd-io/raft: votes are kept by voter, so a duplicated message counts once',
    property: 'Election Safety',
    overrides: withDecisions(() => {
      const counted = new Set<string>();
      return {
        step: (raw, message) => {
          if (message.type !== 'MsgVoteResp' || message.reject || raw.state !== 'StateCandidate') {
            raw.step(message);
            return;
          }
          const key = `${message.term}/${message.from}`;
          const yetToVote = jointIds(raw.raft.tracker.configuration.voters).filter(
            (id) => id !== message.from && raw.raft.tracker.vote(id) === undefined,
          );
          // The tracker keeps one vote per voter, so a duplicate is passed off as another voter's.
          const from = counted.has(key) ? (yetToVote[0] ?? message.from) : message.from;
          counted.add(key);
          raw.step({ ...message, from: from as MemberId });
        },
      };
    }),
  },
  {
    name: 'stale-vote-replies-counted',
    source: 'Raft paper §5.1: messages of an old term are stale; redisraft and others counted old votes',
    property: 'Election Safety',
    overrides: withRules({ ignoresLowerTerm: (_raft, message) => message.type !== 'MsgVoteResp' }),
  },
  {
    name: 'election-quorum-off-by-one',
    source: 'Raft paper §5.2: a majority of the full cluster; two of four are not a majority',
    property: 'Election Safety',
    overrides: withRules({
      electionResult: (raft) => {
        const { granted } = raft.tracker.tally();
        const { incoming } = raft.tracker.configuration.voters;
        return granted >= Math.max(1, incoming.length >> 1) ? 'VoteWon' : etcdRules.electionResult(raft);
      },
    }),
  },
  {
    name: 'joint-election-by-the-new-half',
    source: 'Raft paper §6: elections need separate majorities of both configurations',
    property: 'Election Safety',
    overrides: withRules({
      electionResult: (raft) => majorityVote(raft.tracker.configuration.voters.incoming, (id) => raft.tracker.vote(id)),
    }),
  },
  {
    name: 'higher-term-not-followed',
    source: 'Raft paper §5.1: a server that sees a larger term updates its own',
    property: 'Leader Completeness',
    overrides: withRules({ yieldsToHigherTerm: () => false }),
  },
  {
    name: 'timeouts-not-randomised',
    source: 'Raft paper §5.2 and §9.3: without randomness, votes are split again and again',
    property: 'A Leader Stands',
    overrides: withVariant({ electionTimeoutUs: (member) => member.electionTimeoutUs }),
  },
  {
    name: 'voter-never-campaigns',
    source: 'Raft paper §5.4.1: the only member of a quorum that has all committed entries must be able to lead',
    property: 'A Leader Stands',
    overrides: withRules({ mayCampaign: (raft) => raft.id !== 3 }),
  },
  {
    name: 'lower-term-prevotes-not-answered',
    source: 'etcd issue 8501, pull request 8525: the answer to a PreVote of a lower term must name the higher one',
    property: 'A Leader Stands',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        if (message.type === 'MsgPreVote' && message.term < raw.term) return;
        if (message.type === 'MsgPreVoteResp' && message.reject) return;
        raw.step(message);
      },
    })),
  },
  {
    name: 'leader-without-a-quorum',
    source: 'Raft thesis §6.2: with CheckQuorum, a leader that is cut off steps down, and so releases its clients',
    property: 'Leader Steps Down',
    overrides: withRules({ isQuorumActive: () => true }),
  },
  {
    name: 'check-quorum-wedge',
    source: 'etcd pull request 8288 and issue 5468: a member with a higher term never rejoins its leader',
    property: 'A Leader Stands',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        const isFromLeader = message.type === 'MsgHeartbeat' || message.type === 'MsgApp';
        if (isFromLeader && message.term < raw.term) return;
        raw.step(message);
      },
    })),
  },
  {
    name: 'heartbeat-leaves-timer-running',
    source: 'Raft paper §5.2: a member stays a follower as long as it hears from a leader',
    property: 'A Leader Stays',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        const { electionElapsed } = raw.raft;
        const isFromItsLeader = message.term === raw.term && message.from === raw.raft.lead;
        raw.step(message);
        if (message.type === 'MsgHeartbeat' && isFromItsLeader) raw.raft.electionElapsed = electionElapsed;
      },
    })),
  },
  {
    name: 'pre-vote-without-log-check',
    source: 'Raft thesis §9.6: a pre-vote is granted only to a member whose log is up to date',
    property: 'No Disruptive Rejoin',
    overrides: withRules({
      isLogNewEnough: (raft, request) => request.type === 'MsgPreVote' || etcdRules.isLogNewEnough(raft, request),
    }),
  },
  {
    name: 'pre-vote-restarts-timer',
    source: 'hashicorp/raft pull request 609: granting a pre-vote must not count as contact with a leader',
    property: 'A Deaf Leader Is Replaced',
    overrides: withDecisions(() => ({
      step: (raw, message) => {
        raw.step(message);
        if (message.type === 'MsgPreVote' && raw.state === 'StateFollower') raw.raft.electionElapsed = 0;
      },
    })),
  },
];

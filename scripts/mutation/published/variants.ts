// Variants that imitate published bugs, for ../published-bugs.ts. Each function takes whether its bug is switched on.
// The imitations are model-labelled.

import type { OptionDeclarations, Variant, VariantMember } from '../../../src/index.ts';

function variant<Memory>(
  name: string,
  parts: Pick<Variant<OptionDeclarations, Memory>, 'remember' | 'decisions'>,
): Variant<OptionDeclarations, Memory> {
  return { name, summary: 'imitates a published bug', ...parts };
}

export const nonVoterRefusesVotes = (hasBug: boolean): Variant =>
  variant('non-voter-refuses-votes', {
    decisions: {
      grantsVote: (member, { etcd }) => etcd && (!hasBug || member.isJoint || member.voters.includes(member.name)),
    },
  });

export const strangerGetsNoVote = (hasBug: boolean): Variant =>
  variant('stranger-gets-no-vote', {
    decisions: {
      grantsVote: ({ isJoint, voters }, { etcd, candidate }) =>
        etcd && (!hasBug || isJoint || voters.length === 0 || voters.includes(candidate)),
    },
  });

export const threeConfirm = (hasBug: boolean): Variant =>
  variant('three-confirm', {
    decisions: { isReadQuorum: (_member, { members, etcd }) => etcd || (hasBug && members.length >= 3) },
  });

export const formerLeaderGetsNoPreVote = (hasBug: boolean): Variant =>
  variant('former-leader-gets-no-pre-vote', {
    remember: (): { lastLeader: string | undefined } => ({ lastLeader: undefined }),
    decisions: {
      onMessage({ leader, memory }) {
        memory.lastLeader = leader ?? memory.lastLeader;
      },
      grantsVote: ({ memory }, { etcd, candidate, isPreVote }) =>
        etcd && !(hasBug && isPreVote && candidate === memory.lastLeader),
    },
  });

export const oldResponsesConfirmReads = (hasBug: boolean): Variant =>
  variant('old-responses-confirm-reads', {
    // By follower: the term of its last response to a heartbeat.
    remember: () => new Map<string, number>(),
    decisions: {
      onMessage({ memory, term: ownTerm }, { type, from, term }) {
        if (type === 'MsgHeartbeatResp' && term === ownTerm) memory.set(from, term);
      },
      isReadQuorum({ memory, term }, { members, voters }) {
        const counted = voters.filter(
          (name) => members.includes(name) || (hasBug && (memory.get(name) ?? term) < term),
        );
        return 2 * counted.length > voters.length;
      },
    },
  });

const isBound = (member: VariantMember): boolean => member.clockUs - member.leaderHeardUs < member.electionTimeoutUs;

/** Whether a majority has recently promised not to elect another leader. */
function hasPromises({ name, isJoint, clockUs, electionTimeoutUs, followers, voters }: VariantMember): boolean {
  const bound = followers.filter(({ ackedUs }) => ackedUs !== undefined && ackedUs > clockUs - 0.9 * electionTimeoutUs);
  return !isJoint && 2 * (bound.length + Number(voters.includes(name))) > voters.length;
}

/** Lease reads, as in examples/variants/lease-reads.js. */
function lease({ resumes = false, isEarly = false }): Variant {
  return variant('lease', {
    remember: () => ({ term: 0, handedOverUs: 0 }),
    decisions: {
      onMessage({ hasHandedOver, memory, term, clockUs }) {
        if (hasHandedOver && memory.term !== term) Object.assign(memory, { term, handedOverUs: clockUs });
      },
      holdsLease(member) {
        const { memory, term, clockUs, electionTimeoutUs } = member;
        const hasTransferTimedOut = memory.term === term && clockUs - memory.handedOverUs > electionTimeoutUs;
        return (!member.hasHandedOver || (resumes && hasTransferTimedOut)) && hasPromises(member);
      },
      readsLocally: (member) =>
        isEarly &&
        member.role === 'leader' &&
        !member.hasHandedOver &&
        member.appliedIndex === member.commitIndex &&
        hasPromises(member),
      grantsVote: (member, { etcd, isTransfer }) => etcd && (isTransfer || !isBound(member)),
      mayCampaign: (member, { isTransfer }) => isTransfer || !isBound(member),
    },
  });
}

export const leaseResumes = (hasBug: boolean): Variant => lease({ resumes: hasBug });
export const leaseBeforeFirstCommit = (hasBug: boolean): Variant => lease({ isEarly: hasBug });

import { describe, expect, test } from 'vitest';
import { leaderCostUs, type ScrapedMember } from '../../../src/model/forecast/leader-cost.ts';
import { MemberLatency } from '../../../src/model/forecast/member-latency.ts';
import { PeerRtts } from '../../../src/model/forecast/peer-rtts.ts';
import { TransferRule } from '../../../src/model/forecast/transfer-rule.ts';
import { peerSamples } from './peer-samples.ts';

/** Places members on a line. The RTT between two members is the difference of their positions in ms, but at least 1 ms. */
function membersAt(positions: readonly number[]): ScrapedMember[] {
  return positions.map((own, id) => {
    const peers = new PeerRtts();
    const others = [...positions.entries()].filter(([peerId]) => peerId !== id);
    const reports = others.map(([peerId, other]) => [peerId, [Math.max(1, Math.abs(other - own))]]);
    peers.record(peerSamples({ id, release: '3.7.5', reportsMs: Object.fromEntries(reports) }));
    return { latency: new MemberLatency(), peers, isVoter: true };
  });
}

interface Story {
  /** The forecaster is at position 0. Member 0 leads at first. */
  readonly positions: readonly number[];
  readonly rounds: number;
  /** A member's added delay in a round; infinite if it does not respond. */
  readonly delayMs: (round: number, member: { readonly id: number; readonly leads: boolean }) => number;
  readonly clientCount?: number;
  /** The winner of each election, by round. */
  readonly elections?: Readonly<Record<number, number>>;
}

/** The transfers as `ROUND:MEMBER`, if every round has an alarm. In round 0, no member is delayed. */
function transfersIn({ positions, rounds, delayMs, clientCount = 1, elections }: Story): string[] {
  const members = membersAt(positions);
  const rule = new TransferRule({ members, clientCount, minGainUs: 25_000 });
  const transfers: string[] = [];
  let leader = members[0]!;
  for (let round = 0; round <= rounds; round++) {
    leader = members[elections?.[round] ?? -1] ?? leader;
    rule.beginRound(round);
    for (const [id, member] of members.entries()) {
      const addedMs = round === 0 ? 0 : delayMs(round, { id, leads: member === leader });
      member.latency.recordRtt(round, 1000 * (1 + positions[id]! + addedMs));
    }
    rule.observeLeader(leader);
    const others = members.filter((member) => member !== leader);
    const successor = rule.cheapestOf(others.filter((each) => rule.shouldReturnTo(each) || rule.shouldLeaveFor(each)));
    if (successor === undefined) continue;
    rule.recordTransfer(successor);
    transfers.push(`${round}:${members.indexOf(successor)}`);
    leader = successor;
  }
  return transfers;
}

/** Delays member 0 by 300 ms in some rounds. */
const firstDelayedIf =
  (isDelayed: (round: number) => boolean): Story['delayMs'] =>
  (round, { id }) =>
    id === 0 && isDelayed(round) ? 300 : 0;
const PASSING = firstDelayedIf((round) => round === 3 || round === 4);

describe("a member's cost", () => {
  /** The costs of all members in ms, in a round with these added delays. */
  function costsMs(positions: readonly number[], { addedMs = [] as readonly number[], clientCount = 1 } = {}) {
    const members = membersAt(positions);
    for (const [id, { latency }] of members.entries()) {
      latency.recordRtt(1, 1000 * positions[id]!);
      latency.recordRtt(2, 1000 * (positions[id]! + (addedMs[id] ?? 0)));
    }
    const context = { members, originalLeader: members[0]!, clientCount, round: 2 };
    return members.map((member) => leaderCostUs(member, member.latency.sampleOf(2), context) / 1000);
  }

  test("is the client's RTT plus the RTT to the nearest quorum", () => {
    expect(costsMs([0, 20, 0])).toEqual([1, 40, 1]);
    expect(costsMs([0, 10, 30, 60, 100])).toEqual([30, 30, 60, 100, 170]);
  });

  test('counts an added delay on both paths, and leaves a delayed or silent peer out of the quorum', () => {
    expect(costsMs([0, 20, 0], { addedMs: [300] })).toEqual([601, 40, 20]);
    expect(costsMs([0, 20, 0], { addedMs: [Infinity] })).toEqual([Infinity, 40, 20]);
  });

  test('assumes that additional clients are next to the original leader', () => {
    expect(costsMs([90, 0, 120], { clientCount: 3 })).toEqual([30 + 30, 60 + 90, 60 + 30]);
  });
});

describe('leadership', () => {
  test('moves to the cheapest member, or to the first one in a tie', () => {
    const delayMs = firstDelayedIf((round) => round >= 3);
    expect(transfersIn({ positions: [0, 40, 10], rounds: 50, delayMs })).toEqual(['3:2']);
    expect(transfersIn({ positions: [0, 0.2, 0], rounds: 50, delayMs })).toEqual(['3:1']);
  });

  test('moves from a healthy leader towards a remote client only if there are no other clients', () => {
    const story = { positions: [200, 0, 80], rounds: 50, delayMs: () => 0 };
    expect(transfersIn(story)).toEqual(['0:1']);
    expect(transfersIn({ ...story, clientCount: 3 })).toEqual([]);
  });

  test('returns to the recovered leader only if that leader is better than its successor', () => {
    expect(transfersIn({ positions: [0, 20, 40], rounds: 50, delayMs: PASSING })).toEqual(['3:1', '5:0']);
    expect(transfersIn({ positions: [0, 0, 0], rounds: 50, delayMs: PASSING })).toEqual(['3:1']);
  });

  test('does not return after an election that the rule has not caused', () => {
    const story = { positions: [0, 10, 20], rounds: 50, delayMs: PASSING };
    expect(transfersIn(story)).toEqual(['3:1', '5:0']);
    expect(transfersIn({ ...story, elections: { 4: 2 } })).toEqual(['3:1']);
  });
});

describe('with a fault that recurs at the best member', () => {
  const delayMs = firstDelayedIf((round) => round % 12 === 3 || round % 12 === 4);

  test('leadership ends up at a successor that is better on average', () => {
    expect(transfersIn({ positions: [0, 20, 40], rounds: 500, delayMs })).toEqual([
      '3:1',
      '5:0',
      '15:1',
      '20:0',
      '27:1',
    ]);
  });

  test('leadership ends up at the faulty member if every successor is worse on average', () => {
    const transfers = transfersIn({ positions: [0, 200, 400], rounds: 120, delayMs });
    expect(transfers.length).toBeLessThanOrEqual(4);
    expect(transfers.at(-1)).toMatch(/:0$/);
  });
});

describe('with a fault that follows the leader', () => {
  const roundsWith = (rounds: number, leaderMs: (round: number) => number): number[] =>
    transfersIn({ positions: [0, 0, 0], rounds, delayMs: (round, { leads }) => (leads ? leaderMs(round) : 0) }).map(
      (transfer) => Number.parseInt(transfer, 10),
    );

  test('each transfer waits twice as long as the previous one, up to 64 rounds', () => {
    expect(roundsWith(260, () => 80).slice(2)).toEqual([7, 15, 31, 63, 127, 191, 255]);
  });

  test('a delay that more than doubles bypasses the back-off', () => {
    expect(roundsWith(20, (round) => (round < 20 ? 80 : 380)).slice(-2)).toEqual([15, 20]);
  });

  test('the back-off ends after three good rounds in a row, but not after two', () => {
    expect(roundsWith(20, (round) => (round >= 16 && round <= 18 ? 0 : 80)).slice(-2)).toEqual([15, 19]);
    expect(roundsWith(21, (round) => ([16, 17, 19].includes(round) ? 0 : 80)).at(-1)).toBe(15);
  });
});

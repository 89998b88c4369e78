import { describe, expect, it } from 'vitest';
import type { RaftSettings } from '../../../src/model/etcd/config.ts';
import { RaftDriver } from '../../../src/model/etcd/raft-driver.ts';
import { Syncer } from '../../../src/model/etcd/syncer.ts';
import { Wal } from '../../../src/model/etcd/wal.ts';
import { newMessage } from '../../../src/model/raft/message.ts';
import type { MemberId, Message } from '../../../src/model/raft/types.ts';
import { TestCluster } from './cluster-fixture.ts';
import { IDS as ids, processContext } from './process-fixture.ts';

const MS = 1000;
const RAFT = {
  checkQuorum: false,
  electionTimer: 'continuous',
  electionTimeoutUs: 150 * MS,
  electionTimeoutMaxUs: 150 * MS,
  heartbeatIntervalUs: 75 * MS,
} as const;

interface MemberOptions {
  readonly fsyncMs?: number;
  readonly blockingWrites?: boolean;
  readonly logLength?: number;
  readonly raft?: Partial<RaftSettings>;
}

/** Runs member 1 of three in isolation, and records its messages with times in ms. The election timeout is 150 ms unless `raft` overrides it. */
function member({ fsyncMs = 0, blockingWrites = false, logLength = 0, raft = {} }: MemberOptions = {}) {
  const context = processContext({ version: '3.4', raft: { ...RAFT, blockingWrites, ...raft }, fsyncUs: fsyncMs * MS });
  const { simulator, storage } = context;
  storage.append(
    Array.from(
      { length: logLength },
      (_, i) => ({ term: 1, index: i + 1, type: 'EntryNormal', data: undefined, dataBytes: 0 }) as const,
    ),
  );
  storage.setHardState({ term: 1, vote: 0 as MemberId, commit: 0 });
  const sent: { readonly ms: number; readonly message: Message }[] = [];
  const nothing = () => {};
  const driver = new RaftDriver({
    ...context,
    wal: new Wal({ ...context, syncer: new Syncer(context) }),
    id: ids[0]!,
    appliedIndex: 0,
  });
  const dispatch = (message: Message) => void sent.push({ ms: simulator.nowUs / MS, message });
  driver.start(
    { leadershipChanged: nothing, dispatch, turned: nothing },
    { applier: { add: nothing, written: nothing }, reads: { confirmed: nothing } },
  );
  const at = (ms: number, message: Message) => simulator.scheduleAt(ms * MS, () => driver.receive(message), undefined);
  const times = (type: Message['type']) => sent.filter(({ message }) => message.type === type).map(({ ms }) => ms);
  return { simulator, driver, at, times };
}

const heartbeat = (term: number) => newMessage('MsgHeartbeat', ids[1]!, ids[0]!, term);
const vote = (from: number, term: number, lastIndex: number) =>
  newMessage('MsgVote', from as MemberId, ids[0]!, term, lastIndex === 0 ? 0 : 1, lastIndex);

describe('a continuous election timer', () => {
  it('starts a campaign exactly at each timeout', () => {
    const { simulator, times } = member();
    simulator.run(320 * MS);
    expect(times('MsgVote')).toEqual([150, 150, 300, 300]);
  });

  it('is reset by a heartbeat from the current term, but not from an earlier term', () => {
    const fresh = member();
    fresh.at(100, heartbeat(1));
    fresh.simulator.run(260 * MS);
    expect(fresh.times('MsgVote')).toEqual([250, 250]);
    const stale = member();
    stale.at(100, heartbeat(0.5));
    stale.simulator.run(200 * MS);
    expect(stale.times('MsgVote')).toEqual([150, 150]);
  });

  it('is reset by granting a vote, but not by rejecting one', () => {
    const granting = member({ logLength: 1 });
    granting.at(100, vote(2, 2, 1));
    granting.simulator.run(260 * MS);
    expect(granting.times('MsgVote')).toEqual([250, 250]);
    const refusing = member({ logLength: 1 });
    refusing.at(100, vote(2, 2, 0));
    refusing.simulator.run(200 * MS);
    expect(refusing.times('MsgVoteResp')).toEqual([100]);
    expect(refusing.times('MsgVote')).toEqual([150, 150]);
    expect(refusing.driver.raw.term).toBe(3);
  });

  it('does not fire on a leader, and restarts when the leader steps down', () => {
    const { simulator, at, times, driver } = member();
    at(160, newMessage('MsgVoteResp', ids[1]!, ids[0]!, 2));
    simulator.run(490 * MS);
    expect(driver.raw.state).toBe('StateLeader');
    expect(times('MsgVote')).toEqual([150, 150]);
    at(500, heartbeat(7));
    simulator.run(660 * MS);
    expect(times('MsgVote')).toEqual([150, 150, 650, 650]);
  });
});

describe('an election timer in milliseconds', () => {
  it('draws only whole milliseconds as timeouts', () => {
    const timeouts = (electionTimer: RaftSettings['electionTimer']) => {
      const { simulator, times } = member({ raft: { electionTimer, electionTimeoutMaxUs: 153 * MS } });
      simulator.run(5000 * MS);
      const campaigns = [...new Set(times('MsgVote'))];
      return new Set(campaigns.map((ms, i) => Math.round((ms - (campaigns[i - 1] ?? 0)) * 1000) / 1000));
    };
    expect([...timeouts('milliseconds')].sort()).toEqual([150, 151, 152, 153]);
    expect(timeouts('continuous').size).toBeGreaterThan(20);
  });
});

describe('a drifting clock', () => {
  it('stretches the first election timeout after a restart too', () => {
    const raft = { 'election-timer': 'continuous', 'election-timeout': '1s', 'election-timeout-max': '1s' };
    const cluster = TestCluster.settled({ members: 1, raft });
    const m1 = cluster.member('m1');
    m1.disturb({ clockRate: 0.5 });
    m1.crash();
    const restartUs = cluster.nowUs;
    m1.start();
    cluster.runFor(5000 * MS);
    expect(cluster.reigns.at(-1)!.atUs - restartUs).toBeGreaterThanOrEqual(2000 * MS);
  });
});

describe('blocking writes', () => {
  it('handle messages one at a time, without batching their writes', () => {
    const answers = (blockingWrites: boolean) => {
      const { simulator, at, times } = member({ fsyncMs: 10, blockingWrites });
      at(20, vote(2, 2, 0));
      at(21, vote(3, 3, 0));
      at(22, vote(2, 4, 0));
      simulator.run(100 * MS);
      return times('MsgVoteResp');
    };
    // Each vote in a new term takes two writes.
    expect(answers(true)).toEqual([40, 60, 80]);
    // etcd handles the two later requests during the first write, and stores them together.
    expect(answers(false)).toEqual([30, 40, 40]);
  });

  it('store a new term and a vote separately, and reset the election timer in between', () => {
    const refusing = member({ fsyncMs: 10, blockingWrites: true, logLength: 1 });
    refusing.at(100, vote(2, 2, 0));
    refusing.simulator.run(149 * MS);
    expect(refusing.times('MsgVoteResp')).toEqual([110]);
    const granting = member({ fsyncMs: 10, blockingWrites: true, logLength: 1 });
    granting.at(100, vote(2, 2, 1));
    granting.simulator.run(290 * MS);
    expect(granting.times('MsgVoteResp')).toEqual([120]);
    // The timeout of 150 ms began at 110 ms. The candidate then writes its own term and vote at once.
    expect(granting.times('MsgVote')).toEqual([270, 270]);
  });

  it('cancel a pending campaign if the member grants a vote in the meantime', () => {
    const { simulator, at, times } = member({ fsyncMs: 10, blockingWrites: true });
    at(140, vote(2, 2, 0));
    simulator.run(145 * MS);
    at(145, vote(3, 3, 0));
    simulator.run(290 * MS);
    expect(times('MsgVote')).toEqual([]);
  });
});

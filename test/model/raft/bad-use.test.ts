import { describe, expect, test } from 'vitest';
import { InvariantError } from '../../../src/engine/index.ts';
import { defaultRaftConfig } from '../../../src/model/raft/config.ts';
import { MemoryStorage } from '../../../src/model/raft/memory-storage.ts';
import { RawNode } from '../../../src/model/raft/raw-node.ts';
import { APPLY_THREAD, type ConfChangeV2, type MessageType, type RaftConfig } from '../../../src/model/raft/types.ts';
import { entriesOf, id, ids, message, snapshotAt, TestNode } from './test-node.ts';

/** A follower of member 2 in term 3, with three entries, two of them applied. */
function follower(overrides: Partial<RaftConfig> = {}): TestNode {
  const node = new TestNode(1, { terms: [1, 2, 3], term: 3, commit: 2 }, overrides);
  if (overrides.asyncStorageWrites !== true) node.drain();
  return node;
}

function expectInvariant(run: () => unknown, reason: RegExp, facts: Record<string, unknown>): void {
  let thrown: unknown;
  try {
    run();
  } catch (error) {
    thrown = error;
  }
  expect(thrown).toBeInstanceOf(InvariantError);
  const { message, facts: known } = thrown as InvariantError;
  expect(message).toMatch(reason);
  expect(known).toMatchObject(facts);
  for (const name of Object.keys(facts)) expect(message).toContain(`${name}=${String(facts[name])}`);
}

describe('a Raft node throws an error that names the member, term and index', () => {
  const facts = { member: 1, term: 3, index: 3 };

  test.each([
    'MsgHup',
    'MsgBeat',
    'MsgUnreachable',
    'MsgSnapStatus',
    'MsgCheckQuorum',
    'MsgStorageAppend',
    'MsgStorageAppendResp',
    'MsgStorageApply',
    'MsgStorageApplyResp',
  ] as const satisfies readonly MessageType[])('when the local message %s comes from outside', (type) => {
    expectInvariant(() => follower().step(type, 2), /a local message came from outside/, facts);
  });

  test('when advance() is called without a Ready', () => {
    expectInvariant(() => follower().raw.advance(), /advance\(\) came without ready\(\)/, facts);
  });

  test('when advance() is called twice', () => {
    const node = follower();
    node.raw.ready();
    node.raw.advance();
    expectInvariant(() => node.raw.advance(), /advance\(\) came without ready\(\)/, facts);
  });

  test('when ready() is called twice without advance()', () => {
    const node = follower();
    node.raw.ready();
    expectInvariant(() => node.raw.ready(), /ready\(\) came twice/, facts);
  });

  test('when advance() is called with asynchronous storage writes', () => {
    const node = follower({ asyncStorageWrites: true });
    node.raw.ready();
    expectInvariant(() => node.raw.advance(), /belongs to synchronous storage writes/, facts);
  });

  test('when the log is compacted beyond the applied index', () => {
    expectInvariant(() => follower().storage.compact(3), /compacting beyond what is applied/, facts);
  });

  test('when the log is compacted beyond its last index', () => {
    expectInvariant(() => follower().storage.compact(9), /compacting beyond what is applied/, { ...facts, index: 9 });
  });

  test('when a v1 configuration change does not have exactly one operation', () => {
    for (const count of [0, 2]) {
      const changes = ids(4, 5)
        .slice(0, count)
        .map((nodeId) => ({ type: 'ConfChangeAddNode' as const, nodeId }));
      const change: ConfChangeV2 = { transition: 'ConfChangeTransitionAuto', changes };
      expectInvariant(() => follower().raw.proposeConfChange(change, { v1: true }), /exactly one operation/, facts);
    }
  });

  test('when a MsgProp has no entries or a MsgSnap has no snapshot', () => {
    expectInvariant(() => follower().step('MsgProp', 2, { term: 0 }), /MsgProp came without entries/, facts);
    expectInvariant(() => follower().step('MsgSnap', 2), /MsgSnap came without a snapshot/, facts);
  });

  test('when an invalid configuration change is applied', () => {
    const leave: ConfChangeV2 = { transition: 'ConfChangeTransitionAuto', changes: [] };
    expectInvariant(() => follower().raw.applyConfChange(leave), /can't leave a non-joint config/, facts);
    const single = new TestNode(1, { voters: [1] });
    const remove: ConfChangeV2 = { ...leave, changes: [{ type: 'ConfChangeRemoveNode', nodeId: id(1) }] };
    expectInvariant(() => single.raw.applyConfChange(remove), /removed all voters/, { member: 1, term: 0, index: 0 });
  });

  test('when a message commits beyond the log, conflicts with a committed entry or leaves a gap', () => {
    expectInvariant(() => follower().step('MsgHeartbeat', 2, { commit: 9 }), /were entries truncated or lost\?/, {
      member: 1,
      term: 3,
      index: 9,
    });
    const conflict = { index: 2, logTerm: 2, entries: entriesOf(2, 3) };
    expectInvariant(() => follower().step('MsgApp', 2, conflict), /conflicts with a committed one/, {
      member: 1,
      term: 3,
      index: 2,
    });
    const gap = { index: 3, logTerm: 3, entries: entriesOf(5, 3) };
    expectInvariant(() => follower().step('MsgApp', 2, gap), /leaves a gap/, { member: 1, term: 3, index: 5 });
  });

  test('when uncommitted entries are reported as applied', () => {
    const node = follower({ asyncStorageWrites: true });
    const response = message('MsgStorageApplyResp', APPLY_THREAD, 1, { entries: entriesOf(3, 3) });
    expectInvariant(() => node.raw.step(response), /applied runs out of/, facts);
  });

  test('on the next proposal if advance() was called without storing the entries', () => {
    const node = new TestNode(1, { voters: [1] });
    node.lead();
    node.propose();
    node.raw.ready();
    node.raw.advance();
    expectInvariant(() => node.propose(), /leaves a gap in the log/, { member: 1, term: 1, index: 2 });
  });

  test('when storage is given non-contiguous entries, or a stale or out-of-range snapshot', () => {
    const { storage } = follower();
    expectInvariant(() => storage.append(entriesOf(5, 3)), /entries leave a gap/, { ...facts, index: 5 });
    expectInvariant(() => storage.createSnapshot(9), /newer than the last and within the log/, { ...facts, index: 9 });
    storage.createSnapshot(2);
    expectInvariant(() => storage.createSnapshot(2), /newer than the last/, { ...facts, index: 2 });
    expectInvariant(() => storage.applySnapshot(snapshotAt(1, 1)), /older than the one in storage/, {
      ...facts,
      index: 1,
    });
  });
});

describe('creating a Raft node', () => {
  test.each([
    [{ id: id(0) }, /id of its own/],
    [{ heartbeatTick: 0 }, /heartbeatTick/],
    [{ electionTick: 1 }, /electionTick/],
    [{ maxInflightMsgs: 0 }, /maxInflightMsgs/],
    [{ maxInflightBytes: 10, maxSizePerMsg: 20 }, /maxInflightBytes/],
    [{ readOnlyOption: 'lease-based', checkQuorum: false }, /checkQuorum/],
  ] satisfies [Partial<RaftConfig>, RegExp][])('fails with the invalid settings %j', (overrides, reason) => {
    const config = { ...defaultRaftConfig(id(1), new MemoryStorage(ids(1))), ...overrides };
    expectInvariant(() => new RawNode(config), reason, { member: config.id });
  });

  test('fails if the stored commit index is beyond the end of the log', () => {
    expectInvariant(() => new TestNode(1, { terms: [1], term: 1, commit: 2 }), /stored commit index/, { member: 1 });
  });
});

describe('a Raft node returns an error instead of throwing', () => {
  test('for a response from an unknown peer', () => {
    const response = message('MsgAppResp', 9, 1, { term: 3 });
    expect(follower().raw.step(response)).toBe('raft: cannot step as peer not found');
  });

  test('for a proposal while there is no leader', () => {
    expect(new TestNode(1).raw.propose('data', 4)).toBe('raft proposal dropped');
  });
});

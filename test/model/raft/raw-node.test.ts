import { describe, expect, test } from 'vitest';
import { describeReady } from './describe.ts';
import { id, ofType, TestNode } from './test-node.ts';

describe('Ready', () => {
  test('is available only while there is unhandled work', () => {
    const node = new TestNode(1, { voters: [1] });
    expect(node.raw.hasReady()).toBe(false);
    node.raw.campaign();
    expect(node.raw.hasReady()).toBe(true);
    node.drain();
    expect(node.raw.hasReady()).toBe(false);
  });

  test('is empty if there is nothing to do', () => {
    const ready = new TestNode(1).raw.ready();
    expect(describeReady(ready)).toBe('<empty Ready>');
    expect(ready.mustSync).toBe(false);
  });

  test('is not modified by later operations on the node', () => {
    const node = new TestNode(1);
    node.lead();
    node.propose('one');
    const ready = node.handleReady();
    const text = describeReady(ready);
    expect(text).toContain('1/2 EntryNormal "one"');
    node.propose('two');
    node.step('MsgApp', 2, { term: 9 });
    expect(describeReady(ready)).toBe(text);
  });
});

describe('a restart', () => {
  test('restores the term, vote, commit index and configuration, and replays the unapplied entries', () => {
    const stored = { voters: [1, 3, 5], learners: [4], terms: [1, 1, 2], term: 2, vote: 3, commit: 3 };
    const node = new TestNode(1, stored, { applied: 1 });
    expect([node.raw.term, node.raw.vote, node.raw.commitIndex, node.raw.lead]).toEqual([2, 3, 3, 0]);
    expect(node.raft.tracker.configuration).toMatchObject({ voters: { incoming: [1, 3, 5] }, learners: [4] });
    node.drain();
    expect(node.applied.map((each) => each.index)).toEqual([2, 3]);
  });
});

describe('proposal forwarding', () => {
  test('a follower forwards proposals to the leader unless forwarding is disabled', () => {
    for (const disableProposalForwarding of [false, true]) {
      const node = new TestNode(1, {}, { disableProposalForwarding });
      node.step('MsgHeartbeat', 2, { term: 1 });
      const error = node.raw.propose('data', 4);
      const sent = ofType(node.drain(), 'MsgProp').map((each) => [each.from, each.to, each.term]);
      expect([error, sent]).toEqual(
        disableProposalForwarding ? ['raft proposal dropped', []] : [undefined, [[1, 2, 0]]],
      );
    }
  });

  test('after forgetLeader(), a follower drops proposals and has no leader until the next heartbeat', () => {
    const node = new TestNode(1);
    node.step('MsgHeartbeat', 2, { term: 1 });
    node.raw.forgetLeader();
    expect([node.raw.lead, node.raw.propose('data', 4)]).toEqual([0, 'raft proposal dropped']);
    node.step('MsgHeartbeat', 2, { term: 1 });
    expect(node.raw.lead).toBe(id(2));
  });
});

import { expect } from 'vitest';
import type { ConfChangeSingle, ConfChangeTransition, ConfChangeV2 } from '../../../../src/model/raft/types.ts';
import { Network } from '../network.ts';
import { entriesOf, id, ids, ofType, TestNode } from '../test-node.ts';
import { type Claim, claimRows } from './claim.ts';
import { confChangeEntry } from './elections.ts';

/** Claims about membership changes (Raft paper §6, thesis §4). Expected values follow the tests of etcd-io/raft. */
export const membershipClaims: readonly Claim[] = [
  {
    name: 'a configuration change blocks further changes until it is applied',
    check: () => {
      const node = new TestNode(1);
      node.leadFirmly();
      node.raw.proposeConfChange(adding(4));
      expect(node.raft.pendingConfIndex).toBe(2);
      node.raw.proposeConfChange(adding(5));
      const types = () => node.log.map((each) => each.type);
      expect(types()).toEqual(['EntryNormal', 'EntryConfChangeV2', 'EntryNormal']);
      // Committing the change is not enough to unblock the next one.
      node.raft.log.commitTo(2);
      node.raw.proposeConfChange(adding(5));
      expect(types().at(-1)).toBe('EntryNormal');
      node.acknowledge(node.drain());
      node.drain();
      node.raw.proposeConfChange(adding(5));
      expect(types().at(-1)).toBe('EntryConfChangeV2');
    },
  },
  {
    name: 'a configuration change that follows other entries in a proposal is recorded as pending at its own index',
    check: () => {
      const node = new TestNode(1);
      node.leadFirmly();
      const entries = [...entriesOf(0, 0, 0), confChangeEntry(0, 0, adding(4))];
      node.step('MsgProp', 2, { term: 0, entries });
      expect([node.log.at(-1)?.type, node.log.at(-1)?.index]).toEqual(['EntryConfChangeV2', 4]);
      expect(node.raft.pendingConfIndex).toBe(4);
    },
  },
  {
    name: 'a new leader accepts no configuration change until it has applied its existing log',
    check: () => {
      const node = new TestNode(1, { terms: [1, 1], term: 1 });
      const sent = node.lead();
      expect(node.raft.pendingConfIndex).toBe(2);
      node.raw.proposeConfChange(adding(4));
      expect(node.log.at(-1)?.type).toBe('EntryNormal');
      node.acknowledge([...sent, ...node.drain()]);
      node.acknowledge(node.drain());
      node.drain();
      node.raw.proposeConfChange(adding(4));
      expect(node.log.at(-1)?.type).toBe('EntryConfChangeV2');
    },
  },
  {
    name: 'a joint configuration accepts only the change that leaves it, which a simple configuration rejects',
    check: () => {
      for (const [outgoing, change, type] of [
        [[1, 2, 4], adding(5), 'EntryNormal'],
        [[1, 2, 4], leaving, 'EntryConfChangeV2'],
        [[], leaving, 'EntryNormal'],
        [[], adding(5), 'EntryConfChangeV2'],
      ] as const) {
        const node = new TestNode(1, { outgoing });
        node.leadFirmly();
        node.raw.proposeConfChange(change);
        expect([outgoing, node.log.at(-1)?.type]).toEqual([outgoing, type]);
      }
    },
  },
  {
    name: 'a leader accepts invalid configuration changes when validation is disabled',
    check: () => {
      const node = new TestNode(1, {}, { disableConfChangeValidation: true });
      node.leadFirmly();
      node.raw.proposeConfChange(adding(4));
      node.raw.proposeConfChange(leaving);
      expect(node.log.map((each) => each.type)).toEqual(['EntryNormal', 'EntryConfChangeV2', 'EntryConfChangeV2']);
    },
  },
  {
    name: 'removing one of two voters commits the entries that only the leader holds',
    check: () => {
      const node = new TestNode(1, { voters: [1, 2] });
      node.leadFirmly();
      node.raw.proposeConfChange(removing(2));
      node.drain();
      node.propose('hello');
      node.drain();
      node.step('MsgAppResp', 2, { index: 2 });
      node.drain();
      expect(node.committed).toBe(3);
      expect(node.applied.at(-1)?.data).toBe('hello');
    },
  },
  {
    name: 'removing one of four voters commits the entries that two of the others hold',
    check: () => {
      const node = new TestNode(1, { voters: [1, 2, 3, 4] });
      node.leadFirmly();
      node.propose();
      node.drain();
      node.step('MsgAppResp', 2, { index: 2 });
      node.drain();
      expect(node.committed).toBe(1);
      node.raw.applyConfChange(removing(4));
      expect(node.committed).toBe(2);
      expect(ofType(node.drain(), 'MsgApp').map((each) => [each.to, each.commit])).toContainEqual([2, 2]);
    },
  },
  {
    name: 'new members get entries as soon as they are added',
    check: () => {
      const node = new TestNode(1);
      node.leadFirmly();
      node.raw.applyConfChange(adding(4));
      expect(node.peer(4)).toMatchObject({ match: 0, next: 1, recentActive: true, isLearner: false });
      expect(ofType(node.drain(), 'MsgApp').map((each) => [each.to, each.index])).toEqual([[4, 0]]);
    },
  },
  {
    name: 'CheckQuorum: a leader waits a full election timeout to hear from a new member',
    check: () => {
      const node = new TestNode(1, { voters: [1] }, { checkQuorum: true });
      node.lead();
      node.tick(9);
      node.raw.applyConfChange(adding(2));
      node.tick();
      expect(node.raw.state).toBe('StateLeader');
      node.tick(10);
      expect(node.raw.state).toBe('StateFollower');
    },
  },
  ...claimRows(
    (transition) => `a joint configuration is left automatically once it is applied (${transition})`,
    ['ConfChangeTransitionAuto', 'ConfChangeTransitionJointImplicit'] as const,
    (transition) => {
      const network = new Network(3);
      const leader = network.elect(1);
      leader.raw.proposeConfChange(removingJointly([2, 3], transition));
      leader.propose('meanwhile');
      network.settle();
      expect(leader.log.map((each) => each.type)).toEqual([
        'EntryNormal',
        'EntryConfChangeV2',
        'EntryNormal',
        'EntryConfChangeV2',
      ]);
      expect(leader.log.at(-1)?.confChange?.changes).toEqual([]);
      expect(leader.raft.tracker.configuration).toMatchObject({ voters: { incoming: [1], outgoing: [] } });
      expect(leader.applied).toHaveLength(4);
    },
  ),
  {
    name: 'the entry that automatically leaves a joint configuration is exempt from the uncommitted size limit',
    check: () => {
      const node = new TestNode(1, {}, { maxUncommittedEntriesSize: 1 });
      node.leadFirmly();
      node.raw.proposeConfChange(removingJointly([3], 'ConfChangeTransitionJointImplicit'));
      expect(node.raw.propose('data', 4)).toBe('raft proposal dropped');
      node.acknowledge(node.drain());
      node.drain();
      expect(node.log.at(-1)).toMatchObject({ type: 'EntryConfChangeV2', index: 3, dataBytes: 0 });
    },
  },
  {
    name: 'an explicit joint configuration remains until leaving it is proposed',
    check: () => {
      const network = new Network(3);
      const leader = network.elect(1);
      leader.raw.proposeConfChange(removingJointly([2, 3], 'ConfChangeTransitionJointExplicit'));
      network.settle();
      const voters = () => leader.raft.tracker.configuration.voters;
      expect(voters()).toEqual({ incoming: [1], outgoing: [1, 2, 3] });
      leader.raw.proposeConfChange(leaving);
      network.settle();
      expect(voters()).toEqual({ incoming: [1], outgoing: [] });
    },
  },
  {
    name: 'a leader proposes leaving a joint configuration only once, even as further entries are applied',
    check: () => {
      const node = new TestNode(1, { voters: [1, 2] });
      node.leadFirmly();
      node.raw.proposeConfChange(removingJointly([2], 'ConfChangeTransitionJointImplicit'));
      node.propose('a');
      node.propose('b');
      node.drain();
      for (const index of [2, 3, 4]) {
        node.step('MsgAppResp', 2, { index });
        node.drain();
      }
      expect(node.log.slice(1).map((each) => each.type)).toEqual([
        'EntryConfChangeV2',
        'EntryNormal',
        'EntryNormal',
        'EntryConfChangeV2',
      ]);
    },
  },
  {
    name: 'a removed leader steps down if stepDownOnRemoval is set, and otherwise drops proposals',
    check: () => {
      for (const stepDownOnRemoval of [false, true]) {
        const network = new Network(3, {}, { stepDownOnRemoval });
        const leader = network.elect(1);
        leader.raw.proposeConfChange(removing(1));
        network.settle();
        expect([stepDownOnRemoval, leader.raw.state]).toEqual([
          stepDownOnRemoval,
          stepDownOnRemoval ? 'StateFollower' : 'StateLeader',
        ]);
        if (!stepDownOnRemoval) expect(leader.raw.propose('data', 4)).toBe('raft proposal dropped');
        expect(network.elect(2).raw.state).toBe('StateLeader');
      }
    },
  },
  {
    name: 'a demoted voter becomes a learner only after the joint configuration is left',
    check: () => {
      const node = new TestNode(1);
      node.raw.applyConfChange({
        transition: 'ConfChangeTransitionJointExplicit',
        changes: [{ type: 'ConfChangeAddLearnerNode', nodeId: id(3) }],
      });
      const configuration = () => node.raft.tracker.configuration;
      expect(configuration()).toMatchObject({ learners: [], learnersNext: [3] });
      expect(node.raw.applyConfChange(leaving)).toMatchObject({ voters: ids(1, 2), learners: [3], learnersNext: [] });
      expect(node.peer(3).isLearner).toBe(true);
    },
  },
];

const leaving: ConfChangeV2 = { transition: 'ConfChangeTransitionAuto', changes: [] };

function adding(number: number): ConfChangeV2 {
  return single({ type: 'ConfChangeAddNode', nodeId: id(number) });
}

function removing(number: number): ConfChangeV2 {
  return single({ type: 'ConfChangeRemoveNode', nodeId: id(number) });
}

function removingJointly(numbers: readonly number[], transition: ConfChangeTransition): ConfChangeV2 {
  const changes = numbers.map((number): ConfChangeSingle => ({ type: 'ConfChangeRemoveNode', nodeId: id(number) }));
  return { transition, changes };
}

function single(change: ConfChangeSingle): ConfChangeV2 {
  return { transition: 'ConfChangeTransitionAuto', changes: [change] };
}

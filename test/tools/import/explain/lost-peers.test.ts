/*
 * A leader keeps its role for a second or two after its followers have gone. A follower that shuts down in order leaves no
 * refused connection in the leader's log at first, only a line that says that it "became inactive".
 */

import { expect, test } from 'vitest';
import { diagnose } from '../../../../src/tools/import/explain/diagnosis.js';
import { imported } from '../imported.js';

const CONFIGURED = `raft: a1a1 switched to configuration voters=(${0xa1a1} ${0xb2b2} ${0xc3c3})`;
const ELECTED = 'raft: raft.node: a1a1 elected leader a1a1 at term 7';
const inactive = (id: string): string => `rafthttp: peer ${id} became inactive (message send to peer failed)`;
const active = (id: string): string => `rafthttp: peer ${id} became active`;
const unreached = (id: string): string => `etcdserver: cannot get the version of member ${id} (EOF)`;

function quorumAfter(lines: readonly string[]): string {
  const log = lines.map((line, i) => `2026-03-09 08:1${i}:00.1 I | ${line}\n`).join('');
  return diagnose(imported({ log })).state.quorum;
}

test.each([
  ['unknown', 'both followers have become inactive', [inactive('b2b2'), inactive('c3c3')]],
  ['held', 'one follower has become inactive', [inactive('b2b2')]],
  ['held', 'one of two inactive followers is back', [inactive('b2b2'), inactive('c3c3'), active('b2b2')]],
  ['unknown', 'a follower has left again', [inactive('b2b2'), active('b2b2'), inactive('b2b2'), inactive('c3c3')]],
  ['held', 'only requests for their versions have failed', [unreached('b2b2'), unreached('c3c3')]],
])("the quorum of three members is %s if the leader's log shows that %s", (quorum, _, lines) => {
  expect(quorumAfter([CONFIGURED, ELECTED, ...lines])).toBe(quorum);
});

test('in a cluster of unknown size, one inactive follower may have ended the quorum', () => {
  expect(quorumAfter([ELECTED])).toBe('held');
  expect(quorumAfter([ELECTED, inactive('b2b2')])).toBe('unknown');
});

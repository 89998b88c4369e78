/*
 * A leader keeps its role for a second or two after its followers have gone. A follower that shuts down cleanly leaves no
 * refused connection in the leader's log at first, only a line that says that it "became inactive".
 */

import { expect, test } from 'vitest';
import { diagnose } from '../../../../src/tools/import/explain/diagnosis.ts';
import { imported } from '../imported.ts';

const CONFIGURED = `raft: a1a1 switched to configuration voters=(${0xa1a1} ${0xb2b2} ${0xc3c3})`;
const ELECTED = 'raft: raft.node: a1a1 elected leader a1a1 at term 7';
const inactive = (id: string): string => `rafthttp: peer ${id} became inactive (message send to peer failed)`;
const active = (id: string): string => `rafthttp: peer ${id} became active`;
const unreached = (id: string): string => `etcdserver: cannot get the version of member ${id} (EOF)`;

/** A log with one line per second, from `fromMinute` on. */
function logOf(lines: readonly string[], fromMinute = 10): string {
  return lines.map((line, i) => `2026-03-09 08:${fromMinute}:0${i}.1 I | ${line}\n`).join('');
}

const quorumIn = (files: Record<string, string>): string => diagnose(imported(files)).state.quorum;
/** The leader's log, in which these lines come a minute after its election. */
const leaderLog = (...lines: string[]): string => logOf([CONFIGURED, ELECTED], 10) + logOf(lines, 11);

test.each([
  ['unknown', 'both followers have become inactive', [inactive('b2b2'), inactive('c3c3')]],
  ['held', 'one follower has become inactive', [inactive('b2b2')]],
  ['held', 'one of two inactive followers is back', [inactive('b2b2'), inactive('c3c3'), active('b2b2')]],
  ['unknown', 'a follower has left again', [inactive('b2b2'), active('b2b2'), inactive('b2b2'), inactive('c3c3')]],
  ['held', 'only requests for their versions have failed', [unreached('b2b2'), unreached('c3c3')]],
])("the quorum of three members is %s if the leader's log shows that %s", (quorum, _, lines) => {
  expect(quorumIn({ log: leaderLog(...lines) })).toBe(quorum);
});

test('in a cluster of unknown size, one inactive follower may have ended the quorum', () => {
  expect(quorumIn({ log: logOf([ELECTED]) })).toBe('held');
  expect(quorumIn({ log: logOf([ELECTED, inactive('b2b2')]) })).toBe('unknown');
});

test('a leader that still logs a minute after the losses has a quorum, although the returns are not in the excerpt', () => {
  const later = logOf(['mvcc: store.index: compact 1000'], 12);
  expect(quorumIn({ log: leaderLog(inactive('b2b2'), inactive('c3c3')) + later })).toBe('held');
});

test.each([
  ['with a year', leaderLog(inactive('b2b2'), inactive('c3c3'))],
  [
    'without a year',
    leaderLog(inactive('b2b2'), inactive('c3c3')).replace(/^\S+ (\S+)\.1 I \| \w+: /gm, 'Mar 09 $1 cp-a etcd[8]: '),
  ],
])("losses in a leader's log %s leave the quorum held if a follower's log ends much later", (_, log) => {
  const follower = logOf(['raft: raft.node: b2b2 elected leader a1a1 at term 7'], 50);
  expect(quorumIn({ log, follower })).toBe('held');
});

test.each([
  ['its own scrape shows a leader', 'b2b2', 'etcd_server_has_leader 1'],
  [
    "the leader's scrape shows it connected",
    'a1a1',
    'etcd_server_has_leader 1\netcd_network_active_peers{Local="a1a1",Remote="b2b2"} 1',
  ],
])('a follower counts as back if %s', (_, id, series) => {
  const scrape = `etcd_server_id{server_id="${id}"} 1\n${series}\n`;
  expect(quorumIn({ log: leaderLog(inactive('b2b2'), inactive('c3c3')), scrape })).toBe('held');
});

test('a follower whose own log has no id is not counted as both stopped and inactive', () => {
  const follower = logOf(['pkg/osutil: received terminated signal, shutting down...'], 11);
  expect(quorumIn({ log: leaderLog(inactive('b2b2')), follower })).toBe('held');
  expect(quorumIn({ log: leaderLog(inactive('b2b2'), inactive('c3c3')), follower })).toBe('unknown');
});

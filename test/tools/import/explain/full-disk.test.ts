/* A member that exits because of its file system. etcd's words for that are those for damaged data. */

import { expect, test } from 'vitest';
import { importing } from '../imported.ts';

type Line = readonly [level: string, msg: string, error?: string];

const START: Line = ['info', 'starting an etcd server'];
const SERVING: Line = ['info', 'ready to serve client requests'];
const FULL: Line = ['fatal', 'failed to commit tx', 'write /var/lib/etcd/member/snap/db: no space left on device'];
const unreadWal = (error: string): Line => ['fatal', 'failed to read WAL, cannot be repaired', error];

/** The conclusion for a log with one of these lines every three seconds. */
async function conclusionOf(...lines: readonly Line[]): Promise<string> {
  const log = lines.map(([level, msg, error], i) => {
    const ts = new Date(Date.UTC(2027, 0, 5, 4, 47, 3 * i)).toISOString();
    return `${JSON.stringify({ level, ts, caller: 'etcdserver/server.go:1', msg, error, name: 'b' })}\n`;
  });
  const { printed } = await importing({ 'b.log': log.join('') }, '--explain');
  return printed.slice(printed.indexOf('Likely cause'));
}

test.each([
  ['only a start that fails', [START, unreadWal('no space left on device')]],
  ['a failed commit, and a start that fails', [START, SERVING, FULL, START, unreadWal('no space left on device')]],
  ['a failed commit, and then a torn WAL', [START, SERVING, FULL, START, unreadWal('unexpected EOF')]],
  ['a torn WAL, and then a failed commit', [START, unreadWal('unexpected EOF'), START, FULL]],
])('a full disk is the cause, and the data are not called damaged: %s', async (_, lines) => {
  const conclusion = await conclusionOf(...lines);
  expect(conclusion).toMatch(/^Likely cause: b exited with "[^"]*no space left on device"/);
  expect(conclusion).toContain('The disk of b is full');
  expect(conclusion).not.toMatch(/seem damaged|restore a snapshot/);
});

test.each([
  ['read-only file system', 'is read-only'],
  ['disk quota exceeded', 'is full'],
  ['open /var/lib/etcd/member/wal/0.wal: permission denied', 'access to its data directory'],
  ['too many open files', 'Raise the limit'],
])('"%s" has advice of its own', async (error, advice) => {
  const conclusion = await conclusionOf(START, unreadWal(error));
  expect(conclusion).toContain(advice);
  expect(conclusion).not.toContain('restore a snapshot');
});

test.each([
  ['a wrong checksum after a full disk', [START, FULL, START, unreadWal('walpb: crc mismatch')]],
  ['a torn WAL long after a full disk', [START, FULL, START, SERVING, START, unreadWal('unexpected EOF')]],
])('%s is still damaged data', async (_, lines) => {
  expect(await conclusionOf(...lines)).toContain('The data of b seem damaged');
});

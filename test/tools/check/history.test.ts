import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { ETCD_ERRORS } from '../../../src/model/api/index.ts';
import { invoke } from '../../cli/invoke.ts';
import { emptyFolder } from '../../empty-folder.ts';

// The lines of these histories have only the fields that are required. Each begins a second after the one before.
const call = (request: object, kind: string, revision: number, fields = {}) => ({
  request,
  outcome: { kind, header: { revision, raftTerm: 2 }, ...fields },
});
const kv = (key: string, modRevision: number, fields = {}) => ({
  key,
  modRevision,
  value: { text: `v${modRevision}` },
  ...fields,
});
const put = (key: string, revision: number, options = {}) =>
  call({ kind: 'put', key, value: { text: `v${revision}` }, ...options }, 'put', revision);
const get = (revision: number, kvs: object[], options = {}) =>
  call({ kind: 'range', key: 'a', ...options }, 'range', revision, { kvs });
const erase = (revision: number) => call({ kind: 'delete-range', key: 'a' }, 'delete-range', revision, { deleted: 1 });
const compact = (revision: number) => call({ kind: 'compact', revision }, 'compact', revision);
const grant = (ttlSec: number, revision = 1, leaseId: unknown = 7) =>
  call({ kind: 'lease-grant', ttlSec, leaseId }, 'lease', revision);
const revoke = (leaseId: unknown = 7) => call({ kind: 'lease-revoke', leaseId }, 'lease', 1);
const renew = (ttlSec: number) => call({ kind: 'lease-keep-alive', leaseId: 7 }, 'lease', 2, { ttlSec });
const leased = (revision: number) => put('a', revision, { leaseId: 7 });
const compacted = (revision: number) => ({ ...get(0, [], { revision }), outcome: ETCD_ERRORS.compacted });
const goneInNextTerm = call({ kind: 'range', key: 'a' }, 'range', 3, { header: { revision: 3, raftTerm: 3 } });
const event = (key: string, revision: number, fields = {}) => ({
  kind: 'events',
  events: [{ type: 'put', kv: kv(key, revision), ...fields }],
});
const watch = (...observations: object[]) => ({ key: 'a', rangeEnd: 'z', observations });
const TWO_PUTS = [put('a', 2), put('a', 3)];

async function check(path: string) {
  const { exitCode, stdout, stderr } = await invoke('check', '--history', path);
  return { exitCode, text: `${stdout}${stderr}`.replace(/\s+/g, ' ') };
}

function checkLines(lines: readonly object[], edit = (text: string) => text) {
  const path = join(emptyFolder(), 'history.jsonl');
  const timed = lines.map((line, i) => ({ client: 'c', invokedUs: i * 1e6, returnedUs: i * 1e6 + 1000, ...line }));
  writeFileSync(path, edit(timed.map((line) => JSON.stringify(line)).join('\n')));
  return check(path);
}

const result = (exitCode: number, text: string) => ({ exitCode, text: expect.stringContaining(text) });

it.each([
  [
    'a skipped delete',
    [put('a', 2), erase(3), put('b', 4), watch(event('a', 2), event('b', 4))],
    'delete a of revision 3 is left out',
  ],
  [
    'a gap in a watch without a start',
    [...TWO_PUTS, put('b', 4), watch(event('a', 2), event('b', 4))],
    'put a of revision 3 is left out',
  ],
  ['an invented event', [put('a', 2), watch(event('b', 3))], 'needs revision 3'],
  [
    'a wrong previous value',
    [...TWO_PUTS, watch(event('a', 3, { previous: kv('a', 2, { version: 5 }) }))],
    'version 5, expected 1',
  ],
  [
    'a needless cancellation',
    [...TWO_PUTS, compact(3), watch(event('a', 2), { kind: 'canceled', compactRevision: 3 })],
    'does not remove',
  ],
  [
    'a read of a compacted revision',
    [...TWO_PUTS, compact(3), get(3, [kv('a', 2)], { revision: 2 })],
    'has been compacted',
  ],
  [
    'a refused read of a revision that was not compacted',
    [...TWO_PUTS, compact(2), compacted(2)],
    'nothing in the history causes this error',
  ],
  ['a read of a future revision', [put('a', 2), get(2, [kv('a', 2)], { revision: 9 })], 'future revision'],
  ['a put on a revoked lease', [grant(60), revoke(), leased(2)], 'lease not found'],
  [
    'an expiry before the TTL of a renewal',
    [grant(2), leased(2), renew(2), get(3, [])],
    'lease 7 is gone 999.000 ms before',
  ],
  [
    'an expiry before the TTL of a grant, even after an election',
    [grant(60), leased(2), goneInNextTerm],
    'Lease Lives Its Time',
  ],
  [
    'an early expiry of an id that is used again',
    [grant(1), revoke(), grant(60), leased(2), get(3, [])],
    'Lease Lives Its Time',
  ],
  ['a refused renewal', [grant(60), leased(2), renew(0)], 'Lease Lives Its Time'],
  ['an old key that appears', [get(9, []), get(9, [kv('a', 5)])], 'it shows no key'],
  ['an old key that is deleted twice', [erase(9), erase(10)], 'has deleted 1, expected 0'],
])('check --history rejects %s', async (_, lines, text) => {
  expect(await checkLines(lines)).toEqual(result(1, text));
});

it.each([
  ['a store that was not empty', [put('a', 9), get(9, [kv('a', 9, { version: 4 })])], 'not judged: revisions up to 8'],
  [
    'an id that is granted again',
    [grant(2), leased(2), get(3, []), grant(2, 3), leased(4), get(5, [])],
    'lease calls (2)',
  ],
  [
    'a renewal that an election undoes',
    [grant(2), leased(2), renew(2), goneInNextTerm],
    'excused: a lease expired early',
  ],
  [
    'a grant whose first attempt was revoked',
    [{ ...grant(60, 2), returnedUs: 9e6 }, revoke(), put('a', 2)],
    'lease calls (2)',
  ],
  ['auto-compaction', [...TWO_PUTS, compacted(2)], 'the history lacks these compactions'],
  [
    'an event that overtakes the creation of its watch',
    [put('a', 2), watch({ kind: 'created', revision: 2 }, event('a', 2))],
    'watch events (1)',
  ],
])('check --history accepts %s', async (_, lines, text) => {
  expect(await checkLines(lines)).toEqual(result(0, text));
});

it('check --history distinguishes adjacent 63-bit lease ids and prints them in full', async () => {
  const [first, second] = ['7587869470319123457', '7587869470319123458'];
  const putWith = (leaseId: string) =>
    checkLines([grant(60, 1, first), grant(60, 1, second), revoke(first), put('a', 2, { leaseId })], (text) =>
      text.replace(/"(\d{19})"/g, '$1'),
    );
  expect(await putWith(second)).toEqual(result(0, 'linearizable'));
  expect(await putWith(first)).toEqual(result(1, `lease-revoke ${first}`));
});

it('check --history reports the line at which a file is truncated', async () => {
  expect(await checkLines(TWO_PUTS, (text) => text.slice(0, -9))).toEqual({
    exitCode: 2,
    text: expect.stringMatching(/jsonl:2: .*cut off/),
  });
});

it('check --history detects etcd issue 18667 in a 3.6.17 recording whose members diverge', async () => {
  const path = fileURLToPath(new URL('diverged-members.jsonl.gz', import.meta.url));
  expect(await check(path)).toEqual(result(1, 'after revision 33 had been seen got revision 32'));
});

describe("a report from etcd's robustness tests", () => {
  const Put = { Key: 'a', Value: { Value: 'The quick brown fox jumps over the lazy dog' }, LeaseID: 0 };
  const operation = {
    ClientId: 1,
    Input: {
      Type: 'txn',
      Range: null,
      Txn: { OperationsOnSuccess: [{ Type: 'put-operation', Put, Range: { Start: '' }, Delete: { Key: '' } }] },
    },
    Output: { Txn: { Failure: false, Results: [{}] }, Revision: 2, Error: '' },
    Call: 1000,
    Return: 2000,
  };

  function report(change: object, edit = (text: string) => text): string {
    const folder = emptyFolder();
    const Events = [
      { Type: 'put-operation', Key: 'a', Value: { Hash: 0x048fff90 }, Revision: 2, IsCreate: true, ...change },
    ];
    mkdirSync(join(folder, 'client-1'));
    writeFileSync(join(folder, 'client-1/operations.json'), edit(JSON.stringify(operation, undefined, 2)));
    writeFileSync(
      join(folder, 'client-1/watch.json'),
      JSON.stringify({ Request: { Key: 'a' }, Responses: [{ Events, Time: 3000 }] }),
    );
    return folder;
  }

  it('is checked together with its watch events', async () => {
    expect(await check(report({}))).toEqual(result(0, 'reads and writes (1), watch events (1)'));
    expect(await check(report({ IsCreate: false }))).toEqual(result(1, 'creates its key'));
    expect(await check(report({ Value: { Hash: 1 } }))).toEqual(result(1, 'Watch Reliable'));
  });

  it('is rejected if it is incomplete or malformed', async () => {
    expect(await check(report({}, (text) => text.slice(0, 90)))).toEqual(result(2, 'cut off'));
    expect(await check(report({ Key: 1 }))).toEqual(result(2, 'Events[0].Key: expected a text'));
    expect(await check(join(report({}), 'client-1/operations.json'))).toEqual(result(2, 'name the folder'));
    expect(await check(emptyFolder())).toEqual(result(2, 'a folder without client-N'));
  });
});

import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { RecordedOperation, WatchObservation } from '../../src/checking/index.js';
import { ReplayedLog } from '../../src/checking/replay/replayed-log.js';
import { judgeResponses } from '../../src/checking/replay/responses.js';
import { judgeWatchesByLog } from '../../src/checking/replay/watches.js';
import { ETCD_ERRORS, isMutation, type Outcome, type Request } from '../../src/model/api/index.js';
import { normalEntry } from '../../src/model/raft/replication.js';
import { plan, runSequentially } from './history/etcd-histories.js';

function logOf(commands: readonly (readonly [atUs: number, command: Request])[]): ReplayedLog {
  const log = new ReplayedLog();
  for (const [i, [atUs, command]] of commands.entries())
    log.add(normalEntry(2, i + 1, { member: 1, sequence: i, command }, 0), atUs);
  return log;
}

test('the responses of a single store match its replayed log, even if some are lost', () => {
  const fitsItsLog = fc.property(fc.array(plan, { maxLength: 30 }), (drawn) => {
    const plans = drawn.map((each) => ({ ...each, request: { ...each.request } }));
    const records = runSequentially(plans);
    const log = logOf(
      plans.flatMap(({ request, lost, before }, i) =>
        isMutation(request) && lost !== 'not done' ? [[records[i]!.invokedUs + before, request] as const] : [],
      ),
    );
    expect(
      judgeResponses(
        records.toSorted((a, b) => a.returnedUs! - b.returnedUs!),
        log,
        {},
      ),
    ).toEqual([]);
  });
  fc.assert(fitsItsLog, { seed: 1 });
});

const put = (text: string) => ({ kind: 'put', key: 'a', value: { text, sizeBytes: 1 } }) as const;
const [first, second, leased] = [put('x'), put('y'), { ...put('z'), leaseId: 7 }];
const [compaction, again] = [
  { kind: 'compact', revision: 2 },
  { kind: 'compact', revision: 2 },
] as const;
const log = logOf([
  [10, first],
  [20, compaction],
  [40, second],
  [41, again],
  [42, leased],
]);
const header = (revision: number) => ({ member: 'm1', revision, raftTerm: 2 });
const get = { kind: 'range', key: 'a' } as const;
const empty = { kind: 'range', header: header(1), kvs: [], count: 0, more: false } as const;
const found = { ...empty, header: header(2), kvs: [log.events[0]!.kv], count: 1 };

test.each<[string, Request, Outcome, Outcome]>([
  ['a stale read', get, found, empty],
  ['a read of a compacted revision', { ...get, revision: 1 }, ETCD_ERRORS.compacted, { ...empty, header: header(2) }],
  ['a refused read of the oldest revision', { ...get, revision: 2 }, found, ETCD_ERRORS.compacted],
  ['a read of a future revision', { ...get, revision: 9 }, ETCD_ERRORS.futureRevision, found],
  ['a range that wrongly claims to have more keys', { ...get, limit: 1 }, found, { ...found, more: true }],
  ['an invented serializable read', { ...get, serializable: true }, empty, { ...empty, header: header(2) }],
  ['a second compaction', again, ETCD_ERRORS.compacted, { kind: 'compact', header: header(3) }],
  ['a put with an unknown lease', leased, ETCD_ERRORS.leaseNotFound, { kind: 'put', header: header(4) }],
  ['a refused write that took effect', second, ETCD_ERRORS.timeout, ETCD_ERRORS.tooManyRequests],
  ['an acknowledged write that never took effect', put('w'), ETCD_ERRORS.timeout, { kind: 'put', header: header(3) }],
])('log replay reports %s, and accepts the correct response', (_name, request, right, wrong) => {
  const before: RecordedOperation = {
    client: 'c1',
    request: compaction,
    invokedUs: 15,
    returnedUs: 25,
    outcome: { kind: 'compact', header: header(2) },
  };
  const judge = (outcome: Outcome) =>
    judgeResponses([before, { client: 'c2', request, invokedUs: 30, returnedUs: 50, outcome }], log, {});
  expect([judge(right).length, judge(wrong).length]).toEqual([0, 1]);
});

test('log replay reports a watch that omits previous values or is canceled needlessly', () => {
  const judge = (startRevision: number, seen: WatchObservation) =>
    judgeWatchesByLog(
      [{ client: 'c1', name: 'w', key: 'a', previousKv: true, startRevision, observations: [seen] }],
      log,
      {},
    ).map(({ property }) => property);
  const seen = { kind: 'events', atUs: 50, revision: 3 } as const;
  expect(judge(3, { ...seen, events: [log.events[1]!] })).toEqual([]);
  expect(judge(3, { ...seen, events: [{ ...log.events[1]!, previous: undefined }] })).toEqual(['Watch Reliable']);
  const canceled = { kind: 'canceled', atUs: 50, compactRevision: 2 } as const;
  expect([judge(1, canceled), judge(2, canceled)]).toEqual([[], ['Watch Resumable']]);
});

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { RecordedOperation, WatchObservation } from '../../src/checking/index.ts';
import { ReplayedLog } from '../../src/checking/replay/replayed-log.ts';
import { judgeResponses } from '../../src/checking/replay/responses.ts';
import { judgeWatchesByLog } from '../../src/checking/replay/watches.ts';
import { ETCD_ERRORS, isMutation, type Outcome, type Request } from '../../src/model/api/index.ts';
import { normalEntry } from '../../src/model/raft/replication.ts';
import { plan, runSequentially } from './history/etcd-histories.ts';

function logOf(commands: readonly (readonly [atUs: number, command: Request])[]): ReplayedLog {
  const log = new ReplayedLog();
  for (const [i, [atUs, command]] of commands.entries())
    log.add(normalEntry(2, i + 1, { member: 1, sequence: i, command }, 0), atUs);
  return log;
}

test('the responses of a single store match its replayed log, even if some are lost', async () => {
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
  await fc.assert(fitsItsLog, { seed: 1 });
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

describe('the report of a wrong response', () => {
  const call = (request: Request, outcome: Outcome, invokedUs = 30, returnedUs = 50): RecordedOperation => ({
    client: 'c1',
    request,
    invokedUs,
    returnedUs,
    outcome,
  });
  const written = (revision: number) => ({ kind: 'put', header: header(revision) }) as const;
  const reportOf = (calls: readonly RecordedOperation[], of = log) => {
    const { violation, expected, isRepeated } = judgeResponses(calls, of, {})[0]!;
    return [violation.text.split(':')[0], expected, isRepeated];
  };

  test('expects nothing of a write that is in the log twice', () => {
    const twice = logOf([
      [35, first],
      [40, first],
    ]);
    expect(reportOf([call(first, written(3))], twice)).toEqual(['this write is in the log 2 times', undefined, true]);
  });

  test('says what became of an acknowledged write', () => {
    expect(reportOf([call(put('w'), written(3))])).toEqual([
      'this write was acknowledged, but is not in the log',
      undefined,
      false,
    ]);
    expect(reportOf([call(second, written(3), 30, 35)])[0]).toBe(
      'this write was acknowledged before any member had applied it',
    );
  });

  test("demands the revision that an earlier call has shown, and not the read's own", () => {
    const [, expected] = reportOf([call(second, written(3), 30, 45), call({ ...get, revision: 2 }, found, 46, 50)]);
    expect(expected).toMatch(/must give revision 3 or later$/);
  });

  test('demands no revision that was written after the read began, if the earlier call was refused', () => {
    const refusedEarly = logOf([
      [10, first],
      [20, leased],
      [40, second],
    ]);
    const calls = [call(leased, ETCD_ERRORS.leaseNotFound, 15, 25), call(get, empty)];
    expect(reportOf(calls, refusedEarly)[1]).toMatch(/must give revision 2 or later, where the store has a = "x"/);
  });

  test('demands an error of a read that shows the state before an acknowledged compaction', () => {
    const compacted = call(compaction, { kind: 'compact', header: header(2) }, 15, 25);
    expect(reportOf([compacted, call({ ...get, revision: 1 }, { ...empty, header: header(2) })]).slice(0, 2)).toEqual([
      expect.stringContaining('shows an older state'),
      `by the log, the second operation must fail with "${ETCD_ERRORS.compacted.text}"`,
    ]);
  });

  test('compares an invented read with the revision that it claims, if that existed', () => {
    expect(reportOf([call(get, { ...empty, header: header(2) })])[1]).toMatch(
      /the store has a = "x" @2 at revision 2$/,
    );
    expect(reportOf([call(get, { ...found, header: header(9) })])[1]).toMatch(/no member was beyond revision 3/);
  });
});

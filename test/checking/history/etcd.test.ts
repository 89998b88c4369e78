import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { TimedOperation } from '../../../src/checking/history/sequential-model.ts';
import {
  explanationText,
  judgeEtcdHistory,
  type RecordedOperation,
  readJsonHistory,
} from '../../../src/checking/index.ts';
import { MvccStore } from '../../../src/model/etcd/storage/index.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { isLinearizableByForce } from './brute-force.ts';
import { answerOf, plan, runSequentially, withoutRevisions } from './etcd-histories.ts';

/** Imitates a buggy member by changing one field of one response. */
const mutation = fc.record({
  at: fc.nat(6),
  what: fc.constantFrom('older revision', 'newer revision', 'value', 'lost key', 'count', 'branch', 'later', 'none'),
});

function mutate(
  records: readonly RecordedOperation[],
  { at, what }: { readonly at: number; readonly what: string },
): RecordedOperation[] {
  return records.map((record, i) => {
    const outcome = JSON.parse(JSON.stringify(record.outcome));
    if (i !== at || outcome.kind === 'error') return record;
    if (what === 'older revision' && outcome.header.revision > 1) outcome.header.revision--;
    if (what === 'newer revision') outcome.header.revision++;
    if (what === 'value' && outcome.kvs?.[0] !== undefined) outcome.kvs[0].value.text = 'x';
    if (what === 'lost key' && outcome.kvs?.length > 0) {
      outcome.kvs.pop();
      outcome.count--;
    }
    if (what === 'count' && outcome.deleted !== undefined) outcome.deleted++;
    if (what === 'branch' && outcome.kind === 'txn') outcome.succeeded = !outcome.succeeded;
    const lateUs = what === 'later' ? 15 : 0;
    return { ...record, outcome, invokedUs: record.invokedUs + lateUs, returnedUs: record.returnedUs! + lateUs };
  });
}

/** Replays the operations on the simulated store, which shares no code with the checker. */
function replay(sequence: readonly RecordedOperation[]): boolean {
  const store = new MvccStore();
  return sequence.every(({ request, outcome }) => {
    const answer = answerOf(store, request);
    return outcome?.kind === 'error' || shown(outcome) === shown(answer);
  });
}

/** Omits the headers of responses inside a transaction, because they only repeat the outer header. */
function shown(outcome: unknown): string {
  return JSON.stringify(outcome, (name, value) =>
    name === 'responses' ? value.map((response: object) => ({ ...response, header: undefined })) : value,
  );
}

function timed(records: readonly RecordedOperation[]): TimedOperation<RecordedOperation>[] {
  return records
    .filter(({ request, outcome }) => request.kind !== 'range' || outcome?.kind !== 'error')
    .map((op) => {
      const returned = op.outcome?.kind === 'error' ? Number.POSITIVE_INFINITY : op.returnedUs!;
      return { op, invoked: op.invokedUs, returned };
    });
}

describe('the etcd history checker', () => {
  it.each(SEEDS)('accepts histories from a correct store, with or without revisions (seed %i)', async (seed) => {
    const sometimes = new Sometimes(
      'lost write that took effect',
      'lost write that did not',
      'several objects',
      'one object',
    );
    await fc.assert(
      fc.property(fc.array(plan, { maxLength: 60, size: 'max' }), (plans) => {
        const records = runSequentially(plans);
        const judged = judgeEtcdHistory(records);
        expect(judged.explanation === undefined ? '' : explanationText(judged.explanation, 'us')).toBe('');
        expect(judged.verdict).toBe('linearizable');
        sometimes.saw(
          'lost write that took effect',
          plans.some(({ lost }) => lost === 'done'),
        );
        sometimes.saw(
          'lost write that did not',
          plans.some(({ lost }) => lost === 'not done'),
        );
        // Short histories often split into several objects. Long histories rarely do, because transactions tie the objects together.
        for (const length of [6, 20]) {
          const blind = judgeEtcdHistory(withoutRevisions(records.slice(0, length)));
          expect(blind.verdict).toBe('linearizable');
          sometimes.saw(blind.partitions > 1 ? 'several objects' : 'one object');
        }
      }),
      { seed, numRuns: 150 },
    );
    expect(sometimes.missing()).toEqual([]);
  });

  it.each(SEEDS)('agrees with a brute-force search of all orders (seed %i)', async (seed) => {
    const sometimes = new Sometimes('linearizable', 'not linearizable', 'blamed on one', 'on two');
    await fc.assert(
      fc.property(fc.array(plan, { minLength: 1, maxLength: 6, size: 'max' }), mutation, (plans, change) => {
        const records = mutate(runSequentially(plans), change);
        const expected = isLinearizableByForce(timed(records), replay);
        const { verdict, explanation } = judgeEtcdHistory(records, { startsEmpty: true });
        expect(verdict).toBe(expected ? 'linearizable' : 'not-linearizable');
        sometimes.saw(expected ? 'linearizable' : 'not linearizable');
        const blamed = explanation?.operations.length;
        if (blamed !== undefined) expect(blamed).toBeGreaterThan(0);
        sometimes.saw('blamed on one', blamed === 1);
        sometimes.saw('on two', blamed === 2);
      }),
      { seed, numRuns: 1200 },
    );
    expect(sometimes.missing()).toEqual([]);
  });

  it('explains a stale read by showing the write that the read missed', () => {
    const store = new MvccStore();
    const put = (text: string) => ({ kind: 'put', key: 'a', value: { text, sizeBytes: 1 } }) as const;
    const record = (
      client: string,
      fromUs: number,
      request: RecordedOperation['request'],
      outcome = answerOf(store, request),
    ) => {
      return { client, request, invokedUs: fromUs, returnedUs: fromUs + 500, outcome };
    };
    const first = record('c1', 1000, put('x'));
    const stale = answerOf(store, { kind: 'range', key: 'a' });
    const second = record('c1', 2000, put('y'));
    const read = record('c2', 3000, { kind: 'range', key: 'a' }, stale);
    const { verdict, explanation } = judgeEtcdHistory([first, second, read]);
    expect(verdict).toBe('not-linearizable');
    expect(explanationText(explanation!, 'us')).toBe(
      [
        'violated: Linearizability at 3.500 ms',
        '  an operation that began after revision 3 had been seen got revision 2',
        '  client c1  put a = "y"  -> revision 3               2.000 ms to 2.500 ms',
        '  client c2  range a      -> revision 2: a = "x" @2   3.000 ms to 3.500 ms',
      ]
        .join('\n')
        .replace('@2   3', '@2  3')
        .replace('revision 3               2', 'revision 3              2'),
    );
    const serializable = { ...read, request: { kind: 'range', key: 'a', serializable: true } as const };
    expect(judgeEtcdHistory([first, second, serializable])).toMatchObject({
      verdict: 'linearizable',
      notJudged: [expect.stringContaining('whether serializable reads are stale (1)')],
    });
    expect(judgeEtcdHistory([first, second]).notJudged).toEqual([]);
    const invented = JSON.parse(JSON.stringify(serializable).replace('"x"', '"z"'));
    expect(judgeEtcdHistory([first, second, invented]).explanation?.property).toBe('Serializable Reads');
  });

  it('allows a key to disappear without a delete only if the key has a lease', () => {
    const value = { text: 'x', sizeBytes: 1 };
    const header = { member: 'm1', revision: 2, raftTerm: 2 };
    const put = (leaseId: number): RecordedOperation => ({
      client: 'c1',
      request: { kind: 'put', key: 'a', value, leaseId },
      invokedUs: 0,
      returnedUs: 10,
      outcome: { kind: 'put', header },
    });
    const gone: RecordedOperation = {
      client: 'c1',
      request: { kind: 'range', key: 'a' },
      invokedUs: 20,
      returnedUs: 30,
      outcome: { kind: 'range', header: { ...header, revision: 3 }, kvs: [], count: 0, more: false },
    };
    expect(judgeEtcdHistory([put(7), gone]).verdict).toBe('linearizable');
    expect(judgeEtcdHistory([put(0), gone]).verdict).toBe('not-linearizable');
  });

  it('allows a put without a response to detach a key from its lease, even if the key is never read', () => {
    const value = { text: 'x', sizeBytes: 1 };
    const header = (revision: number) => ({ member: 'm1', revision, raftTerm: 2 });
    const steps = [
      [
        { kind: 'put', key: 'a', value, leaseId: 7 },
        { kind: 'put', header: header(2) },
      ],
      [
        { kind: 'put', key: 'b', value, leaseId: 7 },
        { kind: 'put', header: header(3) },
      ],
      [{ kind: 'put', key: 'a', value }, undefined],
      [
        { kind: 'delete-range', key: 'b' },
        { kind: 'delete-range', header: header(5), deleted: 1, previous: [] },
      ],
      // The lease has no keys left, so revoking it creates no revision.
      [
        { kind: 'lease-revoke', leaseId: 7 },
        { kind: 'lease', header: header(5), leaseId: 7, ttlSec: 0 },
      ],
    ] as const;
    const history = steps.map(([request, outcome], i) => {
      return { client: 'c1', request, invokedUs: 10 * i, returnedUs: outcome && 10 * i + 5, outcome };
    });
    expect(judgeEtcdHistory(history).verdict).toBe('linearizable');
  });

  it('reaches a verdict on 5,000 operations, some with lost responses', async () => {
    const [plans] = await fc.sample(fc.array(plan, { minLength: 5000, maxLength: 5000 }), { seed: 3, numRuns: 1 });
    const records = runSequentially(plans!.map((one, i) => ({ ...one, lost: i % 50 === 0 ? one.lost : 'no' })));
    expect(judgeEtcdHistory(records).verdict).toBe('linearizable');
    const late = records.findIndex(
      ({ request, outcome }, i) => i > 4000 && request.kind === 'put' && outcome?.kind === 'put',
    );
    const broken = records.map((record, i) =>
      i === late ? { ...record, invokedUs: record.invokedUs + 900, returnedUs: record.returnedUs! + 900 } : record,
    );
    const { verdict, explanation } = judgeEtcdHistory(broken);
    expect(verdict).toBe('not-linearizable');
    expect(explanation?.operations).toHaveLength(2);
  });

  it('reads histories from JSON and JSON Lines, and rejects malformed operations', async () => {
    const [plans] = await fc.sample(fc.array(plan, { minLength: 40 }), { seed: 5, numRuns: 1 });
    const operations = runSequentially(plans!);
    const text = operations.map((operation) => `${JSON.stringify(operation)}\n`).join('');
    expect(readJsonHistory(text).operations).toEqual(operations);
    expect(readJsonHistory(`[${text.trim().split('\n').join(',\n')}]`).operations).toEqual(operations);
    expect(() => readJsonHistory('{"client":1,"request":{"kind":"putt"}}\n\n{', 'h.json')).toThrow(
      /h\.json:1: operation\.client: expected a text, found 1\n.*request\.kind: expected one of range, put/,
    );
    const swapped = text.replace(/"outcome":\{"kind":"put"/, '"outcome":{"kind":"compact"');
    expect(() => readJsonHistory(swapped)).toThrow(/compact does not answer put/);
  });
});

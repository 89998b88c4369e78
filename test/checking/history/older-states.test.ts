/*
 * Reads of an older state of the store: serializable reads, and reads at a revision.
 *
 * If the responses to writes are lost, several orders of these writes may explain all linearizable responses. A read of an older
 * state is right if it fits any one of these orders, not only the first that the search finds.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { explanationText, judgeEtcdHistory, type RecordedOperation } from '../../../src/checking/index.ts';
import { ETCD_ERRORS, type RangeRequest, type Request } from '../../../src/model/api/index.ts';
import { MvccStore } from '../../../src/model/etcd/storage/index.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { isLinearizableByForce } from './brute-force.ts';
import { answerOf, type Plan, plan, put, range, remove, runSequentially } from './etcd-histories.ts';

const write = (key: string): Request => ({ kind: 'put', key, value: { text: 'x', sizeBytes: 1 } });
const erase = (key: string): Request => ({ kind: 'delete-range', key });
const at = (request: Request, lost: Plan['lost'] = 'no'): Plan => ({ request, gap: 9, before: 1, after: 1, lost });

/** The store after these plans, up to a revision. */
function storeAfter(plans: readonly Plan[], revision = Infinity): MvccStore {
  const store = new MvccStore();
  for (const { request, lost } of plans) {
    if (lost !== 'not done' && store.revision < revision) answerOf(store, request);
  }
  return store;
}

/** A read that begins after the operations of `history`, and that `store` answers. */
function readAfter(history: readonly RecordedOperation[], store: MvccStore, request: RangeRequest): RecordedOperation {
  const invokedUs = Math.max(0, ...history.map(({ returnedUs }) => returnedUs!)) + 1;
  return { client: 'reader', request, invokedUs, returnedUs: invokedUs + 1, outcome: answerOf(store, request) };
}

describe('when two deletes without a response take effect in reverse order', () => {
  const plans = [at(write('a')), at(write('b')), at(erase('b'), 'done'), at(erase('a'), 'done'), at(write('c'))];
  const history = runSequentially(plans).map((record, i) => (i === 3 ? { ...record, invokedUs: 45 } : record));
  const betweenDeletes = storeAfter(plans, 4);
  const serializable = (key: string, store: MvccStore) =>
    readAfter(history, store, { kind: 'range', key, serializable: true });

  it('a serializable read between the deletes is accepted', () => {
    expect(judgeEtcdHistory([...history, serializable('a', betweenDeletes)]).verdict).toBe('linearizable');
  });

  it('a read at the revision between the deletes is accepted', () => {
    const read = readAfter(history, storeAfter(plans), { kind: 'range', key: 'a', revision: 4 });
    expect(judgeEtcdHistory([...history, read]).verdict).toBe('linearizable');
  });

  it('two serializable reads that require different orders are rejected', () => {
    const otherOrder = storeAfter([plans[0]!, plans[1]!, plans[3]!]);
    const reads = [serializable('a', betweenDeletes), serializable('b', otherOrder)];
    for (const read of reads) expect(judgeEtcdHistory([...history, read]).verdict).toBe('linearizable');
    expect(judgeEtcdHistory([...history, ...reads]).explanation?.property).toBe('Serializable Reads');
  });

  it('the explanation of an impossible read does not blame an earlier, correct read', () => {
    const invented = serializable('c', storeAfter([...plans.slice(0, 4), at(write('d'))]));
    const { explanation } = judgeEtcdHistory([...history, serializable('a', betweenDeletes), invented]);
    expect(explanation?.operations.map(({ asked }) => asked)).toEqual(['put c = "x"', 'range c (serializable)']);
  });
});

it('a serializable read cannot show a write that began after the read had returned', () => {
  const plans = [at(write('a'))];
  const early = readAfter([], storeAfter(plans), { kind: 'range', key: 'a', serializable: true });
  expect(judgeEtcdHistory([early, ...runSequentially(plans)]).explanation?.property).toBe('Serializable Reads');
});

/** Mostly writes, half of them without a response. */
const uncertainPlan: fc.Arbitrary<Plan> = fc
  .tuple(plan, fc.option(fc.oneof(put, remove)), fc.constantFrom('no', 'no', 'no', 'done', 'done', 'not done'))
  .map(([each, request, lost]) => ({ ...each, request: request ?? each.request, lost }));

/** A read after the plan `after`. Its member is `lag` revisions behind, and it asks for the state `back` revisions before that. */
const olderRead = fc.record({ request: range, after: fc.nat(30), lag: fc.nat(3), back: fc.nat(3) });
type OlderRead = typeof olderRead extends fc.Arbitrary<infer Read> ? Read : never;

function performRead(plans: readonly Plan[], { request, after, lag, back }: OlderRead): RecordedOperation {
  const earlier = plans.slice(0, 1 + (after % plans.length));
  const store = storeAfter(earlier, storeAfter(earlier).revision - lag);
  const revision = back === 0 ? 0 : Math.max(1, store.revision - back);
  const read = readAfter(runSequentially(earlier), store, { ...request, revision, serializable: lag > 0 });
  // A linearizable read has to overlap the moment at which the store was in this state.
  return lag > 0 ? read : { ...read, invokedUs: runSequentially(earlier).at(-1)!.invokedUs };
}

const isSerializable = ({ request }: RecordedOperation): boolean => request.kind === 'range' && !!request.serializable;

/** By definition: a serializable read is a linearizable one that was invoked before everything else. */
function isRightByForce(history: readonly RecordedOperation[]): boolean {
  const timed = history.map((op) => ({
    op,
    invoked: isSerializable(op) ? 0 : op.invokedUs,
    returned: op.outcome === ETCD_ERRORS.timeout ? Infinity : op.returnedUs!,
  }));
  return isLinearizableByForce(timed, (sequence) => {
    const store = new MvccStore();
    return sequence.every(({ request, outcome }) => {
      const answer = answerOf(store, request);
      return outcome === ETCD_ERRORS.timeout || JSON.stringify(outcome) === JSON.stringify(answer);
    });
  });
}

describe('histories with lost responses and reads of older states', () => {
  it.each(SEEDS)('are accepted if they come from a correct store (seed %i)', async (seed) => {
    const histories = fc.tuple(
      fc.array(uncertainPlan, { minLength: 1, maxLength: 20, size: 'max' }),
      fc.array(olderRead, { minLength: 1, maxLength: 6 }),
    );
    await fc.assert(
      fc.property(histories, ([plans, reads]) => {
        const history = [...runSequentially(plans), ...reads.map((read) => performRead(plans, read))];
        const { verdict, explanation } = judgeEtcdHistory(history);
        expect(explanation ? explanationText(explanation, 'us') : verdict).toBe('linearizable');
      }),
      { seed, numRuns: 500 },
    );
  });

  it.each(SEEDS)('get the same verdict as from a brute-force search (seed %i)', async (seed) => {
    const sometimes = new Sometimes('linearizable', 'Linearizability', 'Serializable Reads');
    // Each read comes from its own store, in which a different subset of the writes without a response took effect.
    const histories = fc.tuple(
      fc.array(uncertainPlan, { minLength: 2, maxLength: 4, size: 'max' }),
      fc.array(fc.tuple(olderRead, fc.array(fc.boolean(), { minLength: 4 })), { minLength: 1, maxLength: 2 }),
    );
    await fc.assert(
      fc.property(histories, ([writes, reads]) => {
        const plans = [...writes, at(write('c'))];
        const withEffects = (isDone: readonly boolean[]): Plan[] =>
          plans.map((each, i) => (each.lost === 'no' ? each : { ...each, lost: isDone[i] ? 'done' : 'not done' }));
        const history = [
          ...runSequentially(plans),
          ...reads.map(([read, done]) => performRead(withEffects(done), read)),
        ];
        const { verdict, explanation } = judgeEtcdHistory(history, { startsEmpty: true });
        expect(verdict).toBe(isRightByForce(history) ? 'linearizable' : 'not-linearizable');
        sometimes.saw((explanation?.property ?? verdict) as never);
      }),
      { seed, numRuns: 1200 },
    );
    expect(sometimes.missing()).toEqual([]);
  });
});

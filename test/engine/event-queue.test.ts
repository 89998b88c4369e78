import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { EVENT_ID_LIMIT, EventQueue } from '../../src/engine/event-queue.ts';
import { SEEDS } from '../seeds.ts';

type QueueAction = { readonly push: number } | 'pop' | { readonly purgeUpTo: number };

// Times come from a small range so that ties are common. Pops are frequent enough to empty the queue now and then.
const steps = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.nat(20).map((push): QueueAction => ({ push })) },
    { weight: 5, arbitrary: fc.constant<QueueAction>('pop') },
    { weight: 1, arbitrary: fc.nat(9).map((purgeUpTo): QueueAction => ({ purgeUpTo })) },
  ),
  { maxLength: 400, size: 'max' },
);

/** Sequence numbers end at 2^29. Starting here, even a short history makes the queue renumber its events. */
const NEAR_THE_LAST = 2 ** 29 - 40;

describe.each([
  ['starting at sequence number 0', 0],
  ['starting near the last sequence number', NEAR_THE_LAST],
])('the event queue %s', (_, firstSequence) => {
  test.each(SEEDS)('pops events in (time, sequence) order (seed %i)', async (seed) => {
    const seen = { tie: 0, empty: 0, purged: 0 };
    await fc.assert(
      fc.property(steps, (history) => {
        const queue = new EventQueue(firstSequence);
        let model: { timeUs: number; id: number }[] = [];
        let nextId = 0;
        for (const step of history) {
          if (step === 'pop') {
            // The sort is stable and events are appended, so events with equal times stay in insertion order.
            model.sort((a, b) => a.timeUs - b.timeUs);
            if (model.length > 1 && model[0]!.timeUs === model[1]!.timeUs) seen.tie++;
            if (model.length === 0) seen.empty++;
            assert.equal(queue.nextTimeUs, model[0]?.timeUs ?? Number.POSITIVE_INFINITY);
            assert.equal(queue.pop(), model.shift()?.id ?? -1);
          } else if ('push' in step) {
            const id = nextId++;
            queue.push(step.push, id);
            model.push({ timeUs: step.push, id });
          } else {
            const dies = (id: number): boolean => id % 10 <= step.purgeUpTo;
            queue.purge(dies);
            const before = model.length;
            model = model.filter((event) => !dies(event.id));
            if (model.length < before) seen.purged++;
          }
          assert.equal(queue.size, model.length);
        }
        model.sort((a, b) => a.timeUs - b.timeUs);
        for (const { id } of model) assert.equal(queue.pop(), id);
        assert.equal(queue.pop(), -1);
      }),
      { seed, numRuns: 60 },
    );
    for (const count of Object.values(seen)) expect(count).toBeGreaterThan(0);
  });
});

test('the event queue stays sorted when it grows beyond its initial capacity', () => {
  const queue = new EventQueue();
  const times = Array.from({ length: 5000 }, (_, i) => (i * 7919) % 1013);
  times.forEach((timeUs, id) => {
    queue.push(timeUs, id);
  });
  const sorted = times.map((timeUs, id) => ({ timeUs, id })).sort((a, b) => a.timeUs - b.timeUs);
  expect(sorted.map(() => queue.pop())).toEqual(sorted.map((event) => event.id));
});

test('the event queue handles the largest event id and the largest times', () => {
  const queue = new EventQueue(2 ** 29 - 2);
  queue.push(2 ** 53 - 1, EVENT_ID_LIMIT - 1);
  queue.push(2 ** 53 - 1, 0);
  queue.push(2 ** 53 - 2, 5);
  expect([queue.pop(), queue.pop(), queue.pop()]).toEqual([5, EVENT_ID_LIMIT - 1, 0]);
});

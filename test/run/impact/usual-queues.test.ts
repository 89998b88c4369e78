import { describe, expect, it } from 'vitest';
import type { SeenRequest } from '../../../src/run/impact/request-log.ts';
import { isAnyOverloaded, usualQueuesOf, withoutUsualQueues } from '../../../src/run/impact/usual-queues.ts';

const until = (sec: number) => ({ startUs: 0, endUs: sec * 1e6 });

/** One operation is due every second, and one caller takes `serviceSec` for each. */
function stream(name: string, serviceSec: number, lengthSec: number): SeenRequest[] {
  const { endUs } = until(lengthSec);
  return Array.from({ length: lengthSec }, (_, i): SeenRequest => {
    const operation = { kind: 'put', stream: name, isWrite: true, dueUs: i * 1e6 };
    const sentUs = i * Math.max(1, serviceSec) * 1e6;
    if (sentUs < endUs) return { ...operation, sentUs, endedUs: sentUs + serviceSec * 1e6, outcome: 'succeeded' };
    return { ...operation, isQueued: true, sentUs: endUs, endedUs: endUs, outcome: 'unanswered' };
  });
}

const QUEUES = usualQueuesOf([...stream('batch', 2, 20), ...stream('app', 0.5, 20)], until(20));
const chargedQueue = (requests: readonly SeenRequest[], sec: number): number =>
  withoutUsualQueues(requests, QUEUES, until(sec)).filter(({ isQueued }) => isQueued).length;

describe('beside a stream that is overloaded without a failure', () => {
  it.each([10, 20])('its usual queue is not charged after %i s', (sec) => {
    expect(chargedQueue(stream('batch', 2, sec), sec)).toBe(0);
  });

  it('a wait is charged with its excess if it is over 1.5 times the longest usual one, which is 10 s', () => {
    const waits = withoutUsualQueues(stream('batch', 2, 36), QUEUES, until(36))
      .filter(({ isQueued }) => !isQueued)
      .map(({ sentUs, dueUs }) => (sentUs - dueUs!) / 1e6);
    expect(waits).toEqual([...new Array(16).fill(0), 6, 7]);
  });

  it('a much longer queue is charged with its excess', () => {
    expect(chargedQueue(stream('batch', 10, 20), 20)).toBe(18 - 10);
  });

  it('its queue is charged while a caller hangs', () => {
    const [first, ...others] = stream('batch', 2, 20);
    expect(chargedQueue([{ ...first!, outcome: 'unanswered' }, ...others], 20)).toBe(1);
  });

  it("another stream's queue is charged in full", () => {
    const requests = stream('app', 2, 20);
    expect(withoutUsualQueues(requests, QUEUES, until(20))).toEqual(requests);
  });
});

describe('a stream whose operations have two requests', () => {
  /** Splits each operation in half. Only its first request has waited in the queue. */
  const inTwoRequests = (operations: readonly SeenRequest[]): SeenRequest[] =>
    operations.flatMap((operation) => {
      if (operation.isQueued) return operation;
      const halfwayUs = (operation.sentUs + operation.endedUs) / 2;
      return [
        { ...operation, endedUs: halfwayUs },
        { ...operation, dueUs: halfwayUs, sentUs: halfwayUs },
      ];
    });
  const isOverloaded = (operations: readonly SeenRequest[]): boolean =>
    isAnyOverloaded(usualQueuesOf(inTwoRequests(operations), until(20)));

  it('is overloaded if its queue never empties', () => {
    expect(isOverloaded(stream('batch', 2, 20))).toBe(true);
  });

  it('is not overloaded if it only ends with a queue', () => {
    const queuedAtEnd = { ...stream('app', 2, 20).at(-1)!, dueUs: 18.9e6 };
    expect(isOverloaded([...stream('app', 0.5, 19), queuedAtEnd])).toBe(false);
  });
});

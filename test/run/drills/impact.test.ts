import { describe, expect, it } from 'vitest';
import { impactOf } from '../../../src/run/drills/impact.js';
import type { SeenRequest } from '../../../src/run/drills/request-log.js';
import { inOrder, sentAt, steadily, USUAL } from './requests.js';

/** The failure is injected at 1 s, and the run ends at 12 s. */
const impact = (requests: readonly SeenRequest[], electedUs: readonly number[] = []) =>
  impactOf({ requests: inOrder(requests), electedUs, injectionUs: 1_000_000, endUs: 12_000_000 }, USUAL);

describe('the impact of a failure', () => {
  it('is nothing if requests go on as usual, with a slow one now and then', () => {
    const seen = impact([...steadily(0, 12_000), sentAt(3000, { tookMs: 15 }), sentAt(7000, { tookMs: 20 })]);
    expect(seen).toMatchObject({ withoutWritesSec: 0, failedRequests: 0, leaderChanges: 0, recoverySec: 0 });
    expect(seen.during!.p99Ms).toBe(2);
  });

  it('is an outage while all requests wait', () => {
    // Those that are sent during the outage are answered at its end.
    const waiting = steadily(1000, 2400).map(({ sentUs }) => sentAt(sentUs / 1000, { tookMs: 2402 - sentUs / 1000 }));
    const seen = impact([...steadily(0, 1000), ...waiting, ...steadily(2400, 12_000)], [500_000, 2_390_000]);
    expect(seen.withoutWritesSec).toBeCloseTo(1.402, 3);
    expect(seen.recoverySec).toBeCloseTo(1.4, 1);
    expect(seen.leaderChanges).toBe(1);
    expect(seen.during!.p99Ms).toBeGreaterThan(1300);
  });

  it('is an outage for a caller who waits for each answer', () => {
    const seen = impact([...steadily(0, 1000), sentAt(1000, { tookMs: 1500 }), ...steadily(2510, 12_000)]);
    expect(seen.withoutWritesSec).toBeCloseTo(1.5, 3);
    expect(seen.recoverySec).toBeCloseTo(1.51, 2);
  });

  it('is an outage until the election, although the few writes of that time are never answered', () => {
    const lost = [1050, 1600, 4000].map((atMs) => sentAt(atMs, { tookMs: 7000, outcome: 'failed' }));
    const seen = impact([sentAt(900), ...lost, sentAt(3000), sentAt(6000), sentAt(11_500)], [2_300_000]);
    // Between 4 and 6 s, too, a write waited and none succeeded. But the cluster had a leader, and another would have.
    expect(seen.withoutWritesSec).toBeCloseTo(1.25, 3);
  });

  it('is no outage if a rare write goes to a dead machine, but it is one if many fail or one has to wait for long', () => {
    const between = (...late: SeenRequest[]) => impact([sentAt(4900), ...late, sentAt(5600)]).withoutWritesSec;
    expect(between(sentAt(5000, { tookMs: 500, outcome: 'failed' }))).toBe(0);
    expect(between(...steadily(5000, 5500, { outcome: 'failed' }))).toBeCloseTo(0.6, 1);
    expect(between(sentAt(5000, { tookMs: 500 }))).toBe(0);
    expect(impact([sentAt(4900), sentAt(5000, { tookMs: 1500 })]).withoutWritesSec).toBe(1.5);
  });

  it('is not over until the controllers work again', () => {
    const components = (
      [
        [0, 'component-began', 0],
        [1_000_000, 'component-stopped', 0],
        [9_000_000, 'component-began', 1],
      ] as const
    ).map(([atUs, kind, machine]) => ({ atUs, kind, machine, component: 'scheduler' }));
    const watched = { requests: steadily(0, 12_000), electedUs: [], injectionUs: 1_000_000, endUs: 12_000_000 };
    const seen = (count: number) => impactOf({ ...watched, components: components.slice(0, count) }, USUAL);
    expect(seen(3)).toMatchObject({ withoutControllersSec: 8, recoverySec: 8 });
    expect(seen(2)).toMatchObject({ withoutControllersSec: 11, recoverySec: undefined });
    expect(seen(1)).toMatchObject({ withoutControllersSec: 0, recoverySec: 0 });
    expect(seen(0).withoutControllersSec).toBeUndefined();
  });

  it('is no outage if nobody wants to write', () => {
    const reads = steadily(0, 12_000, { isWrite: false });
    expect(impact([sentAt(500), ...reads, sentAt(11_000)]).withoutWritesSec).toBe(0);
    expect(impact(reads).withoutWritesSec).toBeUndefined();
  });

  it('counts the requests to a dead machine, although others can write', () => {
    const hanging = steadily(1000, 5000, { outcome: 'failed' }).filter((_, i) => i % 3 === 0);
    const dead = hanging.map((request) => ({ ...request, endedUs: 5_000_000 }));
    const seen = impact([...steadily(0, 12_000), ...dead]);
    expect(seen.withoutWritesSec).toBe(0);
    expect(seen.failedRequests).toBe(dead.length);
    expect(seen.recoverySec).toBeCloseTo(4, 1);
  });

  it('does not end if requests are slower until the end', () => {
    const seen = impact([...steadily(0, 1000), ...steadily(1000, 12_000, { tookMs: 30 })]);
    expect(seen).toMatchObject({ withoutWritesSec: 0, failedRequests: 0, recoverySec: undefined });
    expect(seen.during!.medianMs).toBe(30);
  });

  it('lasts until the end if nothing is ever answered', () => {
    const seen = impact([
      ...steadily(0, 1000),
      ...steadily(1000, 11_000, { outcome: 'unanswered' }).map((request) => ({ ...request, endedUs: 12_000_000 })),
    ]);
    expect(seen.withoutWritesSec).toBeCloseTo(11, 1);
    expect(seen.recoverySec).toBeUndefined();
  });
});

import { describe, expect, test } from 'vitest';
import { hasEvidence, measureStalls, tailsOf } from '../../../src/tools/advise/stalls.ts';
import { check, clusterOf, sharedRunner } from './advised.ts';

const runner = sharedRunner();

/** A disk with one fsync in its highest bucket. */
const diskUpTo = (le: string, count = 5000) => ({
  fsync: {
    histogram: [
      { le: '2ms', count: count - 1 },
      { le, count },
    ],
  },
});

const SURVIVED_MS = 450;

function isEvidence(cluster: object, faults: readonly object[] = []): boolean {
  const tails = tailsOf(check({ ...clusterOf(cluster).document, faults }).scenario);
  const stalls = (['disk', 'process', 'network'] as const).map((kind) => ({
    kind,
    beforeMs: 900,
    afterMs: SURVIVED_MS,
    measuredMs: tails.longestMs[kind] ?? null,
  }));
  return hasEvidence(tails, stalls);
}

describe('evidence for shorter timeouts', () => {
  const disk = diskUpTo('64ms');
  const stall = (action: string, options: object) => [{ at: '1s', action, target: 'm2', ...options }];

  test('is sufficient if every voter has an fsync histogram and no stall would depose the leader', () => {
    expect(isEvidence({ disk })).toBe(true);
    expect(isEvidence({ disk }, stall('pause', { for: '200ms' }))).toBe(true);
  });

  test.each<[string, object, (readonly object[])?]>([
    ['a preset', { disk: 'nvme' }],
    ['a histogram with one long fsync', { disk: diskUpTo('512ms') }],
    ['a histogram with an fsync beyond its last bound', { disk: diskUpTo('+Inf') }],
    ['a histogram of few fsyncs', { disk: diskUpTo('64ms', 200) }],
    ['a histogram of only some members', { members: [{ name: 'm1', disk }, 'm2', 'm3'] }],
    ['a slow phase', { disk: { ...disk, 'slow-phases': { ...diskUpTo('2s'), between: '1h', lasting: '1m' } } }],
    ['a short stall alone', {}, stall('pause', { for: '200ms' })],
    ['a logged pause', { disk }, stall('pause', { for: '600ms' })],
    ['a logged fsync', { disk }, stall('slow-disk', { extra: '1.2s', for: '1s' })],
    ['a logged partition', { disk }, stall('partition', { for: '2s' })],
  ])('is insufficient with %s', (_, cluster, faults) => {
    expect(isEvidence(cluster, faults)).toBe(false);
  });
});

test('the leader is less tolerant of a network outage than of a pause, because TCP backs off', {
  tags: 'slow',
}, async () => {
  const { document, scenario } = clusterOf({});
  const [disk, process, network] = await measureStalls(runner(), document, {
    before: { heartbeatMs: 100, electionMs: 1000 },
    after: { heartbeatMs: 50, electionMs: 500 },
    tails: tailsOf(scenario),
  });
  expect(disk).toMatchObject({ afterMs: 450, measuredMs: null });
  // Followers count ticks, so a pause of 900 ms can depose the leader if it begins at an unlucky moment.
  expect(process!.beforeMs).toBeGreaterThanOrEqual(810);
  expect(network!.afterMs).toBeLessThan(process!.afterMs);
  expect(network!.afterMs).toBeLessThan(network!.beforeMs);
});

import { expect, test } from 'vitest';
import { MetricRegistry } from '../../src/model/metrics/index.ts';
import { openMetrics } from '../../src/report/open-metrics.ts';
import { ScrapeRecord } from '../../src/run/scrapes/scrape-record.ts';

const START_SEC = 1_000_000;

/** Scrapes at 0, 5 and 10 s, and calls `between` before each scrape. */
function scraped(registries: readonly MetricRegistry[], between: (scrape: number) => void): string {
  const record = new ScrapeRecord();
  [0, 5_000_000, 10_000_000].forEach((atUs, i) => {
    between(i);
    record.begin(atUs);
    record.add(registries[Math.min(i, registries.length - 1)]!, { instance: 'm1' });
  });
  return [...openMetrics({ ...record.finish(() => true), leadMs: 2500 }, START_SEC)].join('');
}

test('OpenMetrics output groups timestamped samples by family and escapes labels', () => {
  const registry = new MetricRegistry();
  const counter = registry.counter('a_total', 'x "y"', { To: 'm"2' });
  registry.gauge('b_total', 'a gauge').value = 7;
  expect(scraped([registry], () => counter.add())).toBe(
    [
      '# TYPE a counter',
      '# HELP a x \\"y\\"',
      'a_total{To="m\\"2",instance="m1"} 1 1000000',
      'a_total{To="m\\"2",instance="m1"} 2 1000005',
      'a_total{To="m\\"2",instance="m1"} 3 1000010',
      '# TYPE b_total gauge',
      '# HELP b_total a gauge',
      'b_total{instance="m1"} 7 1000000',
      'b_total{instance="m1"} 7 1000005',
      'b_total{instance="m1"} 7 1000010',
      '# EOF',
      '',
    ].join('\n'),
  );
});

test('a histogram has cumulative buckets', () => {
  const registry = new MetricRegistry();
  const histogram = registry.histogram('h', '', [0.5, 1]);
  const text = scraped([registry], (scrape) => histogram.observe(scrape));
  const atEnd = text.split('\n').filter((line) => line.endsWith(' 1000010'));
  expect(atEnd).toEqual([
    'h_bucket{instance="m1",le="0.5"} 1 1000010',
    'h_bucket{instance="m1",le="1.0"} 2 1000010',
    'h_bucket{instance="m1",le="+Inf"} 3 1000010',
    'h_count{instance="m1"} 3 1000010',
    'h_sum{instance="m1"} 3 1000010',
  ]);
});

test('a counter that appears late is backfilled with 0, so that its first increase is not lost', () => {
  const registry = new MetricRegistry();
  const text = scraped([registry], (scrape) => {
    if (scrape === 2) registry.counter('late_total', '').add(4);
  });
  expect(text.match(/^late_total.*$/gm)).toEqual([
    'late_total{instance="m1"} 0 1000000',
    'late_total{instance="m1"} 0 1000005',
    'late_total{instance="m1"} 4 1000010',
  ]);
});

test('a process restart appears as a counter reset in the same series', () => {
  const [before, after] = [new MetricRegistry(), new MetricRegistry()];
  before.counter('a_total', '').add(9);
  after.counter('a_total', '').add(1);
  expect(scraped([before, after], () => {}).match(/^a_total.*$/gm)).toEqual([
    'a_total{instance="m1"} 9 1000000',
    'a_total{instance="m1"} 1 1000005',
    'a_total{instance="m1"} 1 1000010',
  ]);
});

test('process_start_time_seconds is exported as a Unix timestamp', () => {
  const registry = new MetricRegistry();
  // In virtual time, which began 2.5 s before the run.
  registry.gauge('process_start_time_seconds', '').value = 0.5;
  expect(scraped([registry], () => {})).toContain('process_start_time_seconds{instance="m1"} 999998 1000000');
});

import { describe, expect, test } from 'vitest';
import { meanUs } from '../../src/engine/index.ts';
import { formatScenarioError, parseScenario } from '../../src/scenario/index.ts';
import { countedBetween, pastedHistogram } from '../../src/scenario/pasted-histogram.ts';

const HEAD = 'name: good\ndescription: A test.\nworkload: { kind: sequential, operations: put, count: 10 }\n';

function diskOf(written: string) {
  const parsed = parseScenario(`${HEAD}cluster: { disk: ${written} }\n`, 'good.yaml');
  if (!parsed.ok) throw new Error(parsed.errors.map((error) => formatScenarioError(error)).join('\n'));
  return parsed.scenario.cluster.members[0]!.disk;
}

const PAGE = `
# TYPE etcd_disk_wal_fsync_duration_seconds histogram
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 50
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.002"} 90
etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 100
etcd_disk_wal_fsync_duration_seconds_sum 0.15
etcd_disk_wal_fsync_duration_seconds_count 100
`;

describe('a pasted histogram', () => {
  test("is parsed verbatim from a member's scrape", () => {
    const { fsync } = diskOf(`{ fsync: { histogram: ${JSON.stringify(PAGE)} } }`);
    expect(fsync).toEqual({ kind: 'histogram', buckets: pastedHistogram(PAGE) });
    expect(pastedHistogram(PAGE)).toEqual([
      { upToUs: 1000, cumulativeCount: 50 },
      { upToUs: 2000, cumulativeCount: 90 },
      { upToUs: Number.POSITIVE_INFINITY, cumulativeCount: 100 },
    ]);
    expect(meanUs(fsync)).toBeGreaterThan(1000);
  });

  test('is summed across members, and can have an earlier scrape subtracted', () => {
    const lines =
      'x{instance="a",le="0.001"} 5\nx{instance="b",le="0.001"} 7\nx{le="+Inf",instance="a"} 9 1700000000\n';
    const both = pastedHistogram(lines);
    expect(both.map(({ cumulativeCount }) => cumulativeCount)).toEqual([12, 9]);
    expect(countedBetween(both, both).map(({ cumulativeCount }) => cumulativeCount)).toEqual([0, 0]);
  });

  test('is parsed even if YAML folded its lines or grep prefixed them', () => {
    expect(pastedHistogram(PAGE.replaceAll('\n', ' '))).toEqual(pastedHistogram(PAGE));
    expect(pastedHistogram(PAGE.replace(/^etcd/gm, 'metrics/m1.txt:12:etcd'))).toEqual(pastedHistogram(PAGE));
    const { fsync } = diskOf(`{ fsync: { histogram: ${JSON.stringify(PAGE.replaceAll('\n', ' '))} } }`);
    expect(fsync).toEqual({ kind: 'histogram', buckets: pastedHistogram(PAGE) });
  });

  test('is rejected if it contains two metrics', () => {
    const both = PAGE + PAGE.replaceAll('wal_fsync', 'backend_commit');
    const names = 'etcd_disk_wal_fsync_duration_seconds_bucket and etcd_disk_backend_commit_duration_seconds_bucket';
    expect(() => diskOf(`{ fsync: { histogram: ${JSON.stringify(both)} } }`)).toThrow(names);
  });

  test.each([
    'x{le="0.001"} 5\nx{le="0.002"}',
    'x{le="1,5"} 5\nx{le="2"} 6',
    'no histogram at all',
    'x{le="0.001"} 5\nx{le="0.002"} 3',
    'x{le="0.001"} many',
  ])('is rejected if it is malformed: %j', (text) => {
    expect(() => diskOf(`{ fsync: { histogram: ${JSON.stringify(text)} } }`)).toThrow(
      /cluster\.disk\.fsync\.histogram/,
    );
  });
});

describe('a cloud volume', () => {
  // Amazon EBS User Guide: 3 operations per second for each GiB, from 100 to 16,000; gp3: 3000.
  test.each([
    ['gp2', 300, 3000],
    ['{ volume: { type: gp2, size: 20GiB } }', 100, 3000],
    ['{ volume: { type: gp2, size: 1024GiB } }', 3072, 3072],
    ['gp3', 3000, 3000],
    ['{ volume: { type: gp3, iops: 5000 } }', 5000, 5000],
    ['{ volume: { type: io2, iops: 500 } }', 500, 500],
    ['pd-balanced', 3600, 3600],
    ['{ volume: { type: pd-ssd, size: 500GiB } }', 21_000, 21_000],
    ['premium-ssd', 5000, 5000],
    ['{ volume: { type: premium-ssd, size: 100GiB } }', 500, 3500],
  ])('has the published IOPS limits: %s', (written, baselinePerSec, burstPerSec) => {
    expect(diskOf(written).operations).toMatchObject({ baselinePerSec, burstPerSec });
  });

  test('can start without burst credits and use a custom fsync latency', () => {
    const { operations, fsync } = diskOf('{ fsync: 3ms, volume: { type: gp2, credits: 0% } }');
    expect(operations).toMatchObject({ credits: 0, mostCredits: 5.4e6 });
    expect(meanUs(fsync)).toBe(3000);
  });
});

test.each([
  ['{ sync-cpu: 5us }', /an fsync latency, or a volume/],
  ['{ volume: { type: gp2, iops: 3000 } }', /volume\.iops/],
  ['{ volume: { type: gp3, iops: 500 } }', /volume\.iops/],
  ['{ fsync: 1ms, neighbours: { writes: 200/s, lasting: 5ms } }', /leave the disk some time/],
])('is rejected if the disk settings are invalid: %s', (written, problem) => {
  expect(() => diskOf(written)).toThrow(problem);
});

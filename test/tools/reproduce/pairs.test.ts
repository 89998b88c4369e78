import { describe, expect, it, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { shippedScenario } from '../../../src/tools/reproduce/runner.ts';
import { pairs, settingsFor } from '../../../src/tools/reproduce/suites/pairs.ts';
import { type Pair, readPairs, SHIPPED_PAIRS } from '../../../src/tools/reproduce/suites/pairs-measured.ts';

function cited(name: string): Pair {
  return readPairs(SHIPPED_PAIRS).find(({ conditions }) => conditions.name === name)!;
}

const isAbout1 = (ratio: number): boolean => ratio > 0.85 && ratio < 1.15;

describe('a simulated cluster built from measured conditions', () => {
  it('matches the measured fsync and backend commit durations', () => {
    const pair = cited('slowleader-disk-100');
    const scenario = shippedScenario('reproduce/pairs', { ...settingsFor(pair), 'stop.after': '10s' });
    const { registries } = runScenario(scenario, { replication: 0, document: {}, version: 'test' });
    const meanMs = (member: string, metric: string) => {
      const { registry } = registries.find((each) => each.member === member)!;
      const { value, buckets } = registry.samples().find(({ name }) => name === metric)!;
      return (value / buckets!.at(-1)!.count) * 1000;
    };
    // pairs.csv: fsyncs take 21.3 ms at the leader and 1.74 ms at the first follower, and a leader's commit takes 43.3 ms.
    expect(meanMs('etcd2', 'etcd_disk_wal_fsync_duration_seconds') / 21.3).toSatisfy(isAbout1);
    expect(meanMs('etcd1', 'etcd_disk_wal_fsync_duration_seconds') / 1.74).toSatisfy(isAbout1);
    expect(meanMs('etcd2', 'etcd_disk_backend_commit_duration_seconds') / 43.3).toSatisfy(isAbout1);
  });

  it('adds delay only on the links of the remote member', () => {
    const { config } = shippedScenario('reproduce/pairs', settingsFor(cited('farmember-disk-200'))).network;
    const delayMs = (from: string, to: string) => (config.links[`${from}->${to}`]?.delayUs ?? 0) / 1000;
    expect(delayMs('etcd1', 'etcd2')).toBeLessThan(0.1);
    expect(delayMs('etcd1', 'etcd3')).toBeCloseTo(15, 0);
    expect(delayMs('etcd3', 'etcd2')).toBeCloseTo(15, 0);
  });
});

test('the pairs suite provides over 50 measurements without the reference data', () => {
  expect(pairs.cited!().figures.length).toBeGreaterThan(50);
});

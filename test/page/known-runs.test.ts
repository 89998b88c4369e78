import { describe, expect, test } from 'vitest';
import { keyOf, RunCache, type WantedRun } from '../../src/page/known-runs.ts';
import { read } from '../explain/sentence/shipped.ts';
import { recorded } from './recorded.ts';

const TEXT = `name: one
network: { members: { egress: { delay: 10ms } } }
workload: { kind: open-loop, operations: put, rate: 60/s, count: 20 }
faults: [{ at: 100ms, action: slow-disk, target: m2, extra: 1s }]
`;

function wanted(text: string, { replication = 0, record = true } = {}): WantedRun {
  return { scenario: { text, ...read(text) }, replication, record };
}

describe("the playground's run cache", () => {
  const run = recorded(TEXT);

  test('returns the same result as a new run for an equivalent scenario', () => {
    const known = new RunCache();
    known.keep(wanted(TEXT), run);
    const other = `# The same.\ncluster: { members: 3 }\n${TEXT}`
      .replace('name: one', 'name: other')
      .replace('10ms', '0.01s')
      .replace('extra: 1s', 'extra: 1000ms');
    expect(known.find(wanted(other))).toEqual(recorded(other));
    expect(known.find(wanted(other, { record: false }))?.result.metrics).toEqual(run.result.metrics);
  });

  test('uses different keys for different settings and replications', () => {
    const texts = [
      TEXT,
      `${TEXT}seed: 7\n`,
      `${TEXT}client: { balancer: pick-leader }\n`,
      `${TEXT}client: { balancer: { name: pick-leader, poll-interval: 1s } }\n`,
      `${TEXT}cluster: { disk: slow }\n`,
      `${TEXT}stop: { after: 1s }\n`,
      ...['10ms', '60/s', '100ms', '1s'].map((value) => TEXT.replace(value, `1${value}`)),
    ];
    const keys = [...texts.map((text) => keyOf(wanted(text))), keyOf(wanted(TEXT, { replication: 1 }))];
    expect(new Set(keys).size).toBe(keys.length);
  });

  test('stores twenty background runs in less than 300 kB', () => {
    const known = new RunCache();
    const more = wanted(TEXT, { record: false });
    for (let replication = 0; replication < 20; replication++)
      known.keep({ ...more, replication }, { ...run, events: replication });
    expect([7, 19, 20].map((replication) => known.find({ ...more, replication })?.events)).toEqual([7, 19, undefined]);
    expect(known.bytes).toBeLessThan(300_000);
  });

  test('evicts the least recently used run to stay within its memory limit', () => {
    const one = new RunCache({ recordedBytes: 1e9, metricsBytes: 1 });
    one.keep(wanted(TEXT), run);
    expect(one.bytes).toBeGreaterThan(13 * run.recording.messages.columns.sentUs.byteLength);
    const limits = { recordedBytes: Math.round(2.5 * one.bytes), metricsBytes: 1e6 };
    const known = new RunCache(limits);
    const [first, second, third] = [0, 1, 2].map((replication) => wanted(TEXT, { replication }));
    known.keep(first!, run);
    known.keep(second!, run);
    known.find(first!);
    known.keep(third!, run);
    expect([first, second, third].map((each) => known.find(each!) !== undefined)).toEqual([true, false, true]);
    expect(known.find({ ...second!, record: false })).toBeDefined();
    const { scenario } = first!;
    for (let seed = 0; seed < 200; seed++) {
      known.keep({ ...first!, scenario: { ...scenario, settings: { ...scenario.settings, seed: `${seed}` } } }, run);
    }
    expect(known.bytes).toBeLessThanOrEqual(limits.recordedBytes + limits.metricsBytes);
  });
});

// @module-tag long
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { type Bench, property } from './property.ts';
import { scenarios, type WrittenScenario } from './scenarios.ts';

/** Settings that every scenario has, with a range in which a cluster is healthy at one end, and often not at the other. */
const RANGES = [
  ['client.request-timeout', '1ms', '10s'],
  ['network.base-latency', '0ms', '600ms'],
  ['cluster.raft.quota-backend-bytes', '1kB', '1GB'],
  ['cluster.raft.election-timeout', '500ms', '5s'],
] as const;

const range = fc.constantFrom(...RANGES);
const quick = scenarios({ workloads: ['open-loop', 'closed-loop', 'sequential', 'mixed', 'kubernetes'] }).filter(
  ({ workload }) => !workload['starts'],
);

interface Row {
  readonly metric: string;
  readonly mean: number;
  readonly baselineMean: number;
  readonly ciLow: number;
  readonly ciHigh: number;
  readonly isLowerBound?: true;
  readonly isBaselineLowerBound?: true;
  readonly decisive: boolean;
  readonly headline: boolean;
  readonly best: string | null;
}

/** The harm classes and thresholds from docs/reference/conclusions.md, most severe first. */
const HARMS = [
  { metric: /^acknowledged_writes_lost$/, least: 0, share: 0 },
  { metric: /^(no_writes|recovery|without_\w+)$/, least: 0.5, share: 0.2 },
  { metric: /^(lost|overdue)_leases$/, least: 0.5, share: 0.2 },
  { metric: /^(failed_requests|api_calls_failed|errors)$/, least: 1, share: 0.2 },
];

/** Returns the designs that are significantly and materially worse, in the most severe harm class where the two differ. */
function losersOf(all: readonly Row[], [baseline, other]: readonly [string, string]): ReadonlySet<string> {
  const hasTotal = all.some(({ metric }) => metric === 'failed_requests');
  const rows = all.filter(({ metric }) => !hasTotal || !/^(errors|api_calls_failed)$/.test(metric));
  for (const { metric, least, share } of HARMS) {
    const losers = rows.flatMap((row) => {
      const gap = Math.abs(row.mean - row.baselineMean);
      if (!metric.test(row.metric) || gap < Math.max(least, share * Math.max(row.mean, row.baselineMean))) return [];
      // A lower bound has no confidence interval.
      if (row.isLowerBound || row.isBaselineLowerBound)
        return row.decisive ? (row.isLowerBound ? other : baseline) : [];
      if (row.ciLow > 0) return other;
      return row.ciHigh < 0 ? baseline : [];
    });
    if (losers.length > 0) return new Set(losers);
  }
  return new Set();
}

/** Returns a copy of the scenario with `path` set to `value`. */
function withValue<Data extends object>(data: Data, path: string, value: string): Data {
  const [key, ...rest] = path.split('.') as [keyof Data & string];
  return { ...data, [key]: rest.length === 0 ? value : withValue((data[key] ?? {}) as object, rest.join('.'), value) };
}

const designs = fc.tuple(quick, range).map(([scenario, [path, low, high]]) => ({
  a: { ...withValue(scenario, path, low), name: 'a' },
  b: { ...withValue(scenario, path, high), name: 'b' },
}));

async function compared(bench: Bench, both: readonly WrittenScenario[], replications: number) {
  const flags = ['--replications', String(replications), '--format', 'json'];
  const { exitCode, stdout } = await bench.etcdsim('compare', ...both.map((each) => bench.save(each)), ...flags);
  return exitCode === 2 ? [] : (JSON.parse(stdout) as readonly Row[]);
}

property('`compare` ranks two designs by the most severe harm class in which they differ, in either order', {
  isSlow: true,
  of: designs,
  cases: 6,
  sometimes: ['a harm above latency decided'],
  async holds({ a, b }, bench, saw) {
    const [rows, swapped] = [await compared(bench, [a, b], 3), await compared(bench, [b, a], 3)];
    const conclusionOf = (some: readonly Row[]) => [some[0]?.best, some.find(({ headline }) => headline)?.metric];
    expect(conclusionOf(swapped)).toEqual(conclusionOf(rows));
    const losers = losersOf(rows, ['a', 'b']);
    saw('a harm above latency decided', losers.size > 0);
    const isOpen = (row: Row) =>
      HARMS[1]!.metric.test(row.metric) && (row.isLowerBound || row.isBaselineLowerBound) && !row.decisive;
    if (rows.some(isOpen)) expect([...losers]).not.toContain(rows[0]!.best);
    else if (losers.size > 0) expect(rows[0]!.best).toBe(['a', 'b'].find((name) => !losers.has(name)) ?? null);
  },
});

property('`compare` reports the same metric values as `run`', {
  of: designs,
  cases: 4,
  sometimes: ['there was a headline'],
  async holds({ a, b }, bench, saw) {
    const rows = await compared(bench, [a, b], 1);
    if (rows.length === 0) return;
    const [ofA, ofB] = [(await bench.run(a)).metrics, (await bench.run(b)).metrics];
    // A single run does not report the totals per harm class.
    for (const row of rows.filter(({ metric }) => !/^(failed_requests|late_events|\w+_leases)$/.test(metric))) {
      const [base, own] = [ofA[row.metric], ofB[row.metric]];
      expect([row.baselineMean, row.mean], row.metric).toEqual([base?.value ?? 0, own?.value ?? 0]);
      expect([row.isBaselineLowerBound, row.isLowerBound], row.metric).toEqual([base?.isLowerBound, own?.isLowerBound]);
      saw('there was a headline', row.headline);
    }
  },
});

interface Found {
  readonly unit: string;
  readonly own: number | null;
  readonly headroom: number | null;
  readonly passes: number | null;
  readonly fails: number | null;
}

property('`run` confirms the passing value, failing value and headroom that `limit` reports', {
  isSlow: true,
  of: fc.record({
    scenario: quick,
    range,
    assertion: fc.constantFrom(
      'ended_requests > 0',
      'unanswered = 0',
      'errors = 0',
      'no_writes < 2s',
      'wait_p99 < 100ms',
    ),
    /** If true, the scenario's own value is the low one, which is often outside the searched range. */
    isOwnLow: fc.boolean(),
  }),
  cases: 8,
  sometimes: ['a value passed', 'a value failed', 'there was headroom'],
  async holds({ scenario, range: [path, low, high], assertion, isOwnLow }, bench, saw) {
    const file = bench.save(isOwnLow ? withValue(scenario, path, low) : scenario);
    const from = isOwnLow ? high.replace(/^\d+/, (digits) => String(Number(digits) / 2)) : low;
    const flags = ['--expect', assertion, '--format', 'json'];
    const vary = ['--vary', `${path}=${from}..${high}`, '--replications', '1', '--precision', '100%'];
    const { exitCode, stdout } = await bench.etcdsim('limit', file, ...vary, ...flags);
    if (exitCode === 2) return;
    const { unit, own, headroom, passes, fails } = JSON.parse(stdout) as Found;
    const passesAt = async (value?: number): Promise<boolean> => {
      const set = value === undefined ? [] : ['--set', `${path}=${value}${unit === 'bytes' ? 'B' : unit}`];
      return (await bench.etcdsim('run', file, ...set, ...flags)).exitCode === 0;
    };
    if (passes !== null) expect(await passesAt(passes), `at ${passes}`).toBe(true);
    if (fails !== null) expect(await passesAt(fails), `at ${fails}`).toBe(false);
    saw('a value passed', passes !== null);
    saw('a value failed', fails !== null);
    if (headroom === null) return;
    saw('there was headroom', headroom > 1);
    expect(await passesAt(), `at the scenario's own ${own}`).toBe(headroom >= 1);
    const { tried } = JSON.parse(stdout) as { tried: readonly { value: number; passes: boolean }[] };
    const isEnd = (value: number): boolean =>
      [value / own!, own! / value].some((each) => Math.abs(each / headroom - 1) < 1e-6);
    expect(tried.some((each) => each.passes && isEnd(each.value))).toBe(true);
  },
});

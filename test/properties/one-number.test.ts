/*
 * One run has one set of numbers. A quantity has the same value in the terminal, the verdict, the files, the report and the playground,
 * apart from rounding, or its label says how it differs. The metrics in run.json are the reference.
 *
 * A *claim* is one number that an output gives for a metric. Each workload runs under several *troubles*, such as a stall.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mean, quantile, sum } from 'd3-array';
import { describe, expect, test } from 'vitest';
import { MIN_VERDICT_OUTAGE_US } from '../../src/analysis/judging/experiments/damage.ts';
import { keyMetricsOf } from '../../src/explain/verdict/key-metrics.ts';
import { requestChart } from '../../src/page/charts/request-chart.ts';
import type { RunResult } from '../../src/run/index.ts';
import { countWord } from '../../src/words/number.ts';
import { emptyFolder, invoke } from '../cli/invoke.ts';
import { recorded } from '../page/recorded.ts';
import { drawScenario, WORKLOAD_NAMES, type WorkloadName } from './mild-faults.ts';

type Metrics = RunResult['metrics'];
type Table = readonly (readonly string[])[];

const hang = (at: string, length: string) => [{ at, action: 'pause', target: 'leader', for: length }];
const DEADLINE = { client: { 'request-timeout': '1s' } };

const TROUBLES = {
  // So few requests wait that the p99 lies between a fast request and a slow one.
  'a stall': { faults: hang('2s', '800ms'), stop: { after: '4s' } },
  failures: { ...DEADLINE, faults: hang('2s', '3s') },
  'failures in the warm-up': { ...DEADLINE, faults: hang('1s', '3s'), 'warm-up': '3s' },
  'a stall after the warm-up': { faults: hang('3s', '800ms'), 'warm-up': '1s' },
  'a follower that hangs': { faults: [{ at: '3s', action: 'pause', target: 'm2' }] },
} as const;
type Trouble = keyof typeof TROUBLES;

const MS_PER_UNIT: Readonly<Record<string, number>> = { µs: 1e-3, ms: 1, s: 1e3, min: 6e4 };
const COUNT_WORDS = Array.from({ length: 13 }, (_, count) => countWord(count));
const COUNT = `\\b([\\d,]+|${COUNT_WORDS.join('|')})`;
const TIME = '([\\d.,]+ (?:µs|ms|s|min))\\b';

/** Whether a printed number, such as `1.4 s` or `three`, is a rounded form of a count or of a time in ms. */
function isRoundedFrom(printed: string, exact: number): boolean {
  const [digits = '', unit = ''] = printed.toLowerCase().replaceAll(',', '').replace('over ', '').split(' ');
  if (COUNT_WORDS.includes(digits)) return COUNT_WORDS.indexOf(digits) === exact;
  const scale = MS_PER_UNIT[unit] ?? 1;
  const lastDigit = 10 ** -(digits.split('.')[1]?.length ?? 0);
  // Times are rounded to three significant digits, sometimes twice.
  const slack = Math.max(0.51 * lastDigit * scale, unit in MS_PER_UNIT ? 0.011 * exact : 0);
  return Math.abs(Number(digits) * scale - exact) <= slack;
}

/** Compares claims with the metrics of one run. */
class Claims {
  readonly contradictions: string[] = [];
  /** The outputs that have made a claim. */
  readonly sources = new Set<string>();
  readonly metrics: Metrics;

  constructor(metrics: Metrics) {
    this.metrics = metrics;
  }

  /** A count, or a time in ms. */
  value(metric: string): number | undefined {
    const found = this.metrics[metric];
    return found && found.value * (MS_PER_UNIT[found.unit] ?? 1);
  }

  agrees(claim: string | number, metric: string): boolean {
    const exact = this.value(metric)!;
    return typeof claim === 'number' ? Math.abs(claim - exact) <= 0.002 + 1e-5 * exact : isRoundedFrom(claim, exact);
  }

  check(source: string, claim: string | number | undefined, metric: string): void {
    if (claim === undefined || !(metric in this.metrics)) return;
    this.sources.add(source);
    if (this.agrees(claim, metric)) return;
    this.contradictions.push(`${source} says ${claim}, but ${metric} is ${this.value(metric)}`);
  }
}

const withoutCode = (html: string): string => html.replace(/<(script|style).*?<\/\1>/gs, '');
const plainText = (html: string): string =>
  html
    .replace(/<[^>]+>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim();
const matchesOf = (text: string, pattern: RegExp): readonly string[] => text.match(pattern) ?? [];

function tablesOf(html: string): readonly Table[] {
  return matchesOf(html, /<table.*?<\/table>/gs).map((table) =>
    matchesOf(table, /<tr.*?<\/tr>/gs).map((row) => matchesOf(row, /<t[dh].*?<\/t[dh]>/gs).map(plainText)),
  );
}

function csvRows(text: string): readonly Readonly<Record<string, string>>[] {
  const outsideQuotes = /,(?=(?:[^"]*"[^"]*")*[^"]*$)/;
  const [head, ...rows] = text
    .trim()
    .split('\n')
    .map((line) => line.split(outsideQuotes).map((cell) => cell.replace(/^"|"$/g, '')));
  return rows.map((row) => Object.fromEntries(head!.map((name, i) => [name, row[i]!])));
}

function checkTerminal(claims: Claims, stdout: string): void {
  for (const line of stdout.split('\n')) {
    const [name = '', ...cells] = line.trim().split(/ {2,}/);
    const unit = cells.at(-1) ?? '';
    if (unit !== 'count' && !(unit in MS_PER_UNIT)) continue;
    const isSampled = cells.length === 8;
    const metrics = isSampled
      ? ['mean', 'median', 'p95', 'p99', 'min', 'max'].map((each) => `${name}_${each}`)
      : [name];
    for (const [i, metric] of metrics.entries()) claims.check('the terminal', `${cells[i]} ${unit}`, metric);
  }
}

/** Checks the sentences of a verdict. Its counts may include the warm-up if it says so. */
function checkVerdict(claims: Claims, source: string, text: string): void {
  const find = (pattern: string): string | undefined => new RegExp(pattern, 'i').exec(text)?.[1];
  const isApi = 'api_calls' in claims.metrics;
  const counts = [
    [find(`${COUNT} of [\\d,]+ (?:requests|API calls) failed`), isApi ? 'api_calls_failed' : 'errors'],
    [find(`[\\d,]+ of ${COUNT} (?:requests|API calls) failed`), isApi ? 'api_calls' : 'wait_count'],
    [find(`It sends ${COUNT} requests`), 'operations'],
  ] as const;
  const includesWarmUp = text.includes('include the warm-up');
  if (!includesWarmUp) for (const [claim, metric] of counts) claims.check(source, claim, metric);

  const waiting = [`${COUNT} (?:request|API call)s? got no response`, `${COUNT} operations? (?:was|were) never sent`];
  const waitingCounts = waiting.flatMap((pattern) => find(pattern)?.toLowerCase().replaceAll(',', '') ?? []);
  const unanswered = sum(waitingCounts, (count) => Number(count) || COUNT_WORDS.indexOf(count));
  if (unanswered > 0) claims.check(source, unanswered, isApi ? 'api_calls_unanswered' : 'unanswered');
  claims.check(source, find(`A request takes ${TIME}`), 'wait_mean');
  claims.check(source, find(`control plane is up after ${TIME}`), 'total');
  claims.check(source, find(`Their p99 latency is ${TIME}`), 'api_latency_p99');
}

/** A verdict leaves out outages below 300 ms, which `no_writes` counts. With them, the two must agree. */
function checkOutage(claims: Claims, text: string, stalls: readonly { fromUs: number; toUs: number }[]): void {
  const claim = new RegExp(`(?:No write succeeded for|They took) ${TIME}`).exec(text)?.[1];
  if (claim === undefined) return;
  const shortUs = stalls.map(({ fromUs, toUs }) => toUs - fromUs).filter((us) => us < MIN_VERDICT_OUTAGE_US);
  if (isRoundedFrom(claim, claims.value('no_writes')! - sum(shortUs) / 1000)) return;
  claims.contradictions.push(`the verdict says ${claim}, but no_writes is ${claims.value('no_writes')}`);
}

/** The report's labels for some metrics. */
const LABELS = {
  'Write latency': 'put_latency',
  'Put latency': 'put_latency',
  'Request latency': 'wait',
  'API call latency': 'api_latency',
};
const REQUEST_KINDS = { reads: ['lget', 'sget', 'list'], writes: ['put', 'txn', 'delete'] };
const MAX_LABEL_LENGTH = 60;

function checkReportTables(claims: Claims, tables: readonly Table[]): void {
  for (const [head, ...rows] of tables) {
    const labels = rows.map(([label]) => label!);
    for (const label of labels.filter((each, i) => labels.indexOf(each) < i || each.length > MAX_LABEL_LENGTH)) {
      if (!label.startsWith('not_injected')) claims.contradictions.push(`the label "${label}" is long or repeated`);
    }

    const cell = (label: string, column: string) => rows.find(([first]) => first === label)?.[head!.indexOf(column)];
    claims.check("the report's metrics", cell('Failed requests', 'value'), 'errors');
    for (const [label, quantity] of Object.entries(LABELS)) {
      for (const column of ['mean', 'p99'])
        claims.check("the report's metrics", cell(label, column), `${quantity}_${column}`);
    }

    // The distribution has a metric to agree with if all reads, or all writes, are of one kind.
    for (const [label, kinds] of Object.entries(REQUEST_KINDS)) {
      const [kind, ...others] = kinds.filter((each) => `${each}_latency_count` in claims.metrics);
      if (label === 'writes' && others.length > 0 && labels.includes('Write latency'))
        claims.contradictions.push('"Write latency" covers only some of the writes');
      if (kind === undefined || others.length > 0) continue;
      for (const [column, statistic] of Object.entries({ median: 'median', p99: 'p99', requests: 'count' })) {
        claims.check("the report's distribution", cell(label, column), `${kind}_latency_${statistic}`);
      }
    }
  }
}

function checkFiles(claims: Claims, read: (file: string) => string): void {
  for (const { metric, unit, value } of csvRows(read('out/metrics.csv'))) {
    if (value !== '') claims.check('metrics.csv', Number(value) * (MS_PER_UNIT[unit!] ?? 1), metric!);
  }
  const junit = read('junit.xml');
  const found = new RegExp(`${TIME} without them`).exec(junit) ?? new RegExp(`${TIME} in the run`).exec(junit);
  claims.check('JUnit', found?.[1], 'wait_p99');
}

function checkPlayground(claims: Claims, run: ReturnType<typeof recorded>): void {
  // The playground counts leader changes from 0 s, as its help text says.
  for (const { metric, text } of keyMetricsOf(run.result, undefined)) {
    if (metric !== 'throughput' && metric !== 'leader_changes') claims.check('the playground', text, metric);
  }
  const summary = requestChart.summary(run);
  expect(summary.includes('after the warm-up'), summary).toBe((run.result.metrics['warm_up']?.value ?? 0) > 0);
  for (const statistic of ['median', 'p99', 'max']) {
    claims.check('the chart', new RegExp(`${statistic} ${TIME}`).exec(summary)?.[1], `wait_${statistic}`);
  }
}

/** Runs a command on a scenario with a report and files, and returns its output and a reader for these files. */
async function outputsOf(command: string, scenario: object, options: readonly string[]) {
  const folder = emptyFolder();
  const at = (file: string): string => join(folder, file);
  writeFileSync(at('scenario.yaml'), JSON.stringify(scenario));
  const files = ['--out', at('out'), '--report', at('report.html'), '--junit', at('junit.xml')];
  const { stdout, stderr, exitCode } = await invoke(command, at('scenario.yaml'), ...files, ...options, '--jobs', '1');
  expect(exitCode, stderr).toBeLessThan(2);
  return { stdout, read: (file: string): string => readFileSync(at(file), 'utf8') };
}

async function claimsAbout(workload: WorkloadName, trouble: Trouble): Promise<Claims> {
  const scenario = { ...drawScenario(workload, `one number/${trouble}`), ...TROUBLES[trouble] };
  // The assertion fails, so that JUnit quotes its metric.
  const asked = ['--metrics', '*', '--expect', 'wait_p99 < 1us'];
  const { stdout, read } = await outputsOf('run', scenario, asked);
  const claims = new Claims(JSON.parse(read('out/run.json')).metrics);
  const html = withoutCode(read('report.html'));
  const verdict = plainText(stdout.slice(stdout.indexOf('Observed:')));

  checkTerminal(claims, stdout);
  checkVerdict(claims, 'the verdict', verdict);
  checkVerdict(claims, 'the report', plainText(html));
  checkReportTables(claims, tablesOf(html));
  checkFiles(claims, read);

  // The playground cannot read a recording from a file.
  if (workload === 'a recording') return claims;
  const inPlayground = recorded(JSON.stringify(scenario));
  checkPlayground(claims, inPlayground);
  checkOutage(claims, verdict, inPlayground.summary.stalls);
  return claims;
}

describe('every output of a run agrees with its metrics', () => {
  test.each<[WorkloadName, Trouble, string]>([
    ['sequential', 'a stall', "the report's distribution"],
    ['open-loop', 'failures in the warm-up', "the report's metrics"],
  ])('with %s and %s', async (workload, trouble, source) => {
    const { contradictions, sources } = await claimsAbout(workload, trouble);
    expect(contradictions).toEqual([]);
    expect([...sources]).toEqual(
      expect.arrayContaining([source, 'the terminal', 'JUnit', 'the playground', 'the chart']),
    );
  });

  // The simple workloads meet every trouble. The others allow no warm-up, and take turns with the remaining troubles.
  const troubles = Object.keys(TROUBLES) as Trouble[];
  const withoutWarmUp = troubles.filter((trouble) => !('warm-up' in TROUBLES[trouble]));
  const cases = WORKLOAD_NAMES.flatMap((workload, i) => {
    const isSimple = ['sequential', 'open-loop', 'closed-loop'].includes(workload);
    const own = isSimple ? troubles : [withoutWarmUp[i % withoutWarmUp.length]!];
    return own.map((trouble) => [workload, trouble] as const);
  });
  test.each(cases)('with the workload "%s" and %s', { tags: 'long' }, async (workload, trouble) => {
    const { contradictions, sources } = await claimsAbout(workload, trouble);
    expect(contradictions).toEqual([]);
    expect(sources).toContain('the terminal');
  });
});

test("a sweep's report labels the p99 of all runs together, which differs from the mean of their p99", {
  tags: 'long',
}, async () => {
  const workload = { kind: 'sequential', operations: 'put', count: 60, 'think-time': '20ms' };
  const scenario = { name: 'stall', cluster: { leader: 'm1' }, workload, faults: hang('500ms', '800ms') };
  const options = ['--vary', 'balancer=round-robin,pick-leader', '--replications', '3', '--metrics', 'put_latency_p99'];
  const { read } = await outputsOf('sweep', scenario, [...options, '--cdf', '--expect', 'errors = 0']);
  const ofRoundRobin = (file: string) => csvRows(read(file)).filter(({ balancer }) => balancer === 'round-robin');
  const p99s = ofRoundRobin('out/runs.csv').filter(({ metric }) => metric === 'put_latency_p99');
  const meanMs = mean(p99s, ({ value }) => Number(value))!;
  const latenciesMs = ofRoundRobin('out/cdf.csv').flatMap((row) =>
    new Array<number>(Number(row['requests'])).fill(Number(row['latency_ms'])),
  );
  const pooledMs = quantile(latenciesMs, 0.99)!;
  expect(pooledMs).toBeGreaterThan(1.5 * meanMs);

  const [head, ...rows] = tablesOf(withoutCode(read('report.html'))).find(([first]) => first!.includes('pooled p99'))!;
  const claim = rows.find(([label]) => label === 'round robin')![head!.indexOf('pooled p99')];
  expect(isRoundedFrom(claim!, pooledMs)).toBe(true);
});

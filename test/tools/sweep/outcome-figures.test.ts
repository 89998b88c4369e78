// @module-tag long

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { median, sum } from 'd3-array';
import { expect, test } from 'vitest';
import { sweepFigure } from '../../../src/explain/sweep/sweep-report.ts';
import { Observations } from '../../../src/model/observations.ts';
import { requestKind } from '../../../src/model/workload/latency-record.ts';
import { valueAxis } from '../../../src/report/figures/axis.ts';
import { chartOf } from '../../../src/report/figures/figure.ts';
import { pageSheet } from '../../../src/report/figures/plot-frame.ts';
import type { Cluster } from '../../../src/run/cluster.ts';
import { OutcomeMeter } from '../../../src/run/measuring/outcomes.ts';
import { RequestTracker } from '../../../src/run/measuring/request-tracker.ts';
import { runScenario } from '../../../src/run/run.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { contentOf, emptyFolder, invoke } from '../../cli/invoke.ts';
import { madeUpSweep } from '../../explain/sweep/made-up-sweep.ts';

const SCENARIO = `name: hang
cluster: { leader: m1 }
network: { members: { egress: { delay: 5ms } } }
workload: { kind: open-loop, operations: put, rate: 100/s, timeout: 200ms }
faults: [{ at: 2s, action: pause, target: m2, for: 2s }]
stop: { after: 6s }
`;

async function filesOf(command: string, flags: readonly string[], out = emptyFolder()) {
  const file = join(emptyFolder(), 'hang.yaml');
  writeFileSync(file, SCENARIO);
  const { exitCode, stderr } = await invoke(command, file, '--jobs', '1', '--format', 'json', '--out', out, ...flags);
  expect(exitCode, stderr).toBe(0);
  return contentOf(out);
}

const BOTH = ['--vary', 'balancer=round-robin,pick-leader'];

test("a run's time series and figures show the requests that failed during the fault", async () => {
  const files = await filesOf('run', ['--title', 'Mine <1>', '--x-label', 'Seconds']);
  const errors = JSON.parse(files['run.json']!).metrics.errors.value;
  const rows = [...files['series.csv']!.matchAll(/^errors,count,(\d+),([1-9]\d*)/gm)];
  expect(errors).toBeGreaterThan(40);
  expect(sum(rows, ([, , count]) => Number(count))).toBe(errors);
  expect(rows.filter(([, ms]) => Number(ms) < 2000 || Number(ms) > 4000)).toEqual([]);
  // During the pause, the slowest requests last until their timeout.
  expect(files['series.csv']).toMatch(/^wait_p99,ms,3\d00,200\b/m);
  for (const svg of [files['run.svg'], files['paper.svg']]) {
    for (const text of [`Failed etcd requests: ${errors}`, 'pause m2', 'Mine &lt;1&gt;', 'Seconds'])
      expect(svg).toContain(`>${text}<`);
  }
});

test('a sample of the successful requests gives the same failures, and about the same throughput and latency', () => {
  const parsed = parseScenario(SCENARIO, 'hang.yaml');
  if (!parsed.ok) throw new Error('the scenario has errors');
  const { history, startUs } = runScenario(parsed.scenario, {
    replication: 0,
    version: '',
    document: {},
    history: true,
  });
  const [all, sample] = [undefined, 200].map((maxKept) => {
    const simulator = { nowUs: startUs };
    const cluster = { simulator } as Cluster;
    const requests = Object.assign(new RequestTracker(), { cluster });
    const meter = new OutcomeMeter({ cluster, observations: new Observations(), requests }, maxKept);
    meter.start();
    for (const { request, outcome, invokedUs, returnedUs } of history) {
      simulator.nowUs = invokedUs;
      const ticket = requests.sent(requestKind('put'));
      requests.issued('client', request, ticket);
      simulator.nowUs = returnedUs;
      requests.ended(ticket, outcome.kind !== 'error');
    }
    return meter.outcomes([]).series;
  });
  expect(sample!['errors']).toEqual(all!['errors']);
  expect(sample!['throughput']).not.toEqual(all!['throughput']);
  expect(Math.abs(sum(sample!['throughput']!) / sum(all!['throughput']!) - 1)).toBeLessThan(0.2);
  expect(Math.abs(median(sample!['put_latency_mean']!)! / median(all!['put_latency_mean']!)! - 1)).toBeLessThan(0.2);
});

test("a stream's series and its panel include the time in its queue", async () => {
  const out = emptyFolder();
  const workload = '{ kind: mixed, streams: { writes: { operation: put, rate: 60/s, callers: 1 } } }';
  await invoke('run', 'hello', '--set', `workload=${workload}`, '--set', 'stop.after=4s', '--out', out);
  const files = contentOf(out);
  const peakMs = (series: string) =>
    Math.max(
      ...files['series.csv']!.split('\n')
        .filter((line) => line.startsWith(`${series},`))
        .map((line) => Number(line.split(',').at(-1))),
    );
  expect([peakMs('wait_mean') < 100, peakMs('latency_writes_mean') > 1000]).toEqual([true, true]);
  expect(files['run.svg']).toContain('the stream writes');
});

test('--x time plots the chosen metric, in sweep and merge, once --resume has added the time series', async () => {
  const out = emptyFolder();
  await filesOf('sweep', BOTH, out);
  const merge = () => invoke('merge', out, '--out', out, '--x', 'time', '--metrics', 'errors');
  expect((await merge()).stderr).toContain('errors has no time series');

  const files = await filesOf('sweep', [...BOTH, '--resume', '--x', 'time', '--metrics', 'wait_p99'], out);
  expect(files['sweep.svg']).toMatch(/etcd request latency, p99, including failed requests, over time.*class="fault"/s);
  expect((await merge()).stderr).not.toContain('warning');
  expect(contentOf(out)['paper.svg']).toContain('Failed requests (/s)');
});

test("a CDF reports each line's share of failed requests, and its CSV names the request kind", async () => {
  const files = await filesOf('sweep', [...BOTH, '--cdf', 'writes']);
  const means = JSON.parse(files['sweep.json']!) as { metric: string; mean: number }[];
  const [errors, ended] = ['errors', 'wait_count'].map((name) => means.find(({ metric }) => metric === name)!.mean);
  const [head, first] = files['cdf.csv']!.split('\n').map((line) => line.trim().split(',').slice(-2));
  expect([head, first![0]]).toEqual([['request_kind', 'failed_share'], 'writes']);
  expect(Number(first![1])).toBeCloseTo(errors! / ended!, 5);
  expect(files['cdf-paper.svg']).toContain(`round robin: ${((100 * errors!) / ended!).toPrecision(3)} % failed`);
  expect(files['cdf-paper.svg']).toContain('pick leader: none failed');
});

const THROUGHPUTS: Readonly<Record<string, number>> = { 1: 10, 10: 900, 100: 700 };
const LOADS = madeUpSweep({ 'workload.clients': ['100', '1', '10'] }, ([clients]) => ({
  wait_mean: Number(clients),
  throughput: THROUGHPUTS[clients!]!,
}));

test('a latency-throughput curve is ordered by load, so it bends back under overload', () => {
  const points = [
    [10, 1, 1, 1],
    [900, 10, 10, 10],
    [700, 100, 100, 100],
  ];
  expect(sweepFigure({ ...LOADS, layout: { xMetric: 'throughput' } })).toMatchObject({
    xLabel: 'Throughput',
    panels: [{ series: [{ points }] }],
  });
});

test('a figure uses log scales on both axes if the metric grows in proportion to the setting', () => {
  expect(sweepFigure(LOADS)).toMatchObject({ isLogarithmic: true, isYLogarithmic: true });
});

test('an axis neither zooms in on a ratio close to 1 nor stretches to a distant lower bound', () => {
  const [low, high] = valueAxis([[0.996]], { label: '', origin: 1 }).ends;
  expect(high - low).toBeGreaterThan(0.09);
  const panels = [{ title: '', label: 's', values: [[2], [10], [300]] as const, bounds: [2] }];
  expect(chartOf({ title: '', rows: ['a', 'b', 'c'], panels }, pageSheet()).panels[0]!.x.ends[1]).toBeLessThan(30);
});

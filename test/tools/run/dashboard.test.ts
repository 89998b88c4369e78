import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mean, sum } from 'd3-array';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RunResult } from '../../../src/run/index.ts';
import { invoke } from '../../cli/invoke.ts';
import { Prometheus } from './prometheus.ts';

interface Panel {
  readonly title: string;
  readonly targets: readonly { readonly expr: string }[];
}

const { panels, time } = JSON.parse(readFileSync('docs/observability/dashboard.json', 'utf8')) as {
  panels: Panel[];
  time: { from: string; to: string };
};
const [requests] = panels;
const STARTS = { 'round-robin': '2026-01-01T00:00:00Z', 'pick-leader': '2026-01-03T00:00:00Z' };

describe("the start of a control plane on Grafana's dashboard, in a real Prometheus", { tags: 'prometheus' }, () => {
  let prometheus: Prometheus;

  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-dashboard-'));
    const files: string[] = [];
    for (const [balancer, start] of Object.entries(STARTS)) {
      const out = join(folder, `${balancer}.om`);
      const options = ['--balancer', balancer, '--openmetrics', out, '--start-time', start];
      const { exitCode } = await invoke('run', 'thesis-init-time', ...options);
      expect(exitCode).toBe(0);
      files.push(out);
    }
    prometheus = await Prometheus.holding(files);
    rmSync(folder, { recursive: true });
  });

  afterAll(() => prometheus?.stop());

  const ask = (expression: string, balancer: keyof typeof STARTS) => {
    const startSec = Date.parse(STARTS[balancer]) / 1000;
    const query = expression.replaceAll('$__rate_interval', '20s');
    return prometheus.query(query, { startSec: startSec + 20, endSec: startSec + 60, stepSec: 5 });
  };

  /** Each member's share of the requests, according to the first panel. */
  async function shares(balancer: keyof typeof STARTS): Promise<Readonly<Record<string, number>>> {
    const found = await ask(requests!.targets[0]!.expr, balancer);
    const sums = found.map(
      ({ metric, values }) => [metric['instance'], values.reduce((sum, [, v]) => sum + Number(v), 0)] as const,
    );
    const all = sums.reduce((total, [, sum]) => total + sum, 0);
    return Object.fromEntries(sums.map(([member, sum]) => [member, sum / all]));
  }

  test('requests are spread evenly with round robin and go to the leader with pick leader (thesis figure 6.2)', async () => {
    const level = await shares('round-robin');
    expect(Object.keys(level).sort()).toEqual(['m1', 'm2', 'm3']);
    for (const share of Object.values(level)) expect(share).toBeCloseTo(1 / 3, 1);
    expect((await shares('pick-leader'))['m1']).toBeGreaterThan(0.95);
  });

  test.each(panels)(
    'the queries of the panel "$title" succeed, and return data unless they count failures',
    async ({ title, targets }) => {
      const found = await Promise.all(targets.map(({ expr }) => ask(expr, 'round-robin')));
      // A healthy run has no failures to show.
      if (title.startsWith('Failed')) return;
      for (const result of found) expect(result.length).toBeGreaterThan(0);
    },
  );
});

describe("the dashboard's own example, in a real Prometheus", { tags: 'prometheus' }, () => {
  const [startSec, endSec] = [Date.parse(time.from) / 1000, Date.parse(time.to) / 1000];
  const stepSec = Number(
    /timeInterval: (\d+)s/.exec(readFileSync('docs/observability/grafana/datasource.yaml', 'utf8'))![1],
  );
  let prometheus: Prometheus;
  let result: RunResult;

  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-dashboard-'));
    const file = join(folder, 'run.om');
    result = JSON.parse(
      (await invoke('run', 'docs/observability/example.yaml', '--openmetrics', file, '--format', 'json')).stdout,
    );
    prometheus = await Prometheus.holding([file]);
    rmSync(folder, { recursive: true });
  });

  afterAll(() => prometheus?.stop());

  /** Grafana's rate interval is four scrape intervals. */
  const ask = (expr: string, range = { startSec, endSec }) =>
    prometheus.query(expr.replaceAll('$__rate_interval', `${4 * stepSec}s`), { ...range, stepSec });
  const WHILE_M1_IS_DEAD = { startSec: startSec + 150, endSec: startSec + 150 };
  const numbersOf = (found: Awaited<ReturnType<typeof ask>>) =>
    found.flatMap(({ values }) => values.map(([, value]) => Number(value)));

  test('shows one leader, known to both survivors, while the old leader is down', async () => {
    const [leads, knows] = panels.find(({ title }) => title === 'Leader')!.targets;
    expect(numbersOf(await ask(leads!.expr, WHILE_M1_IS_DEAD)).sort()).toEqual([0, 1]);
    expect(numbersOf(await ask(knows!.expr, WHILE_M1_IS_DEAD))).toEqual([2]);
  });

  test('no gauge has a value for the dead member', async () => {
    const gauges = panels.flatMap(({ targets }) => targets).filter(({ expr }) => !/^up|rate\(/.test(expr));
    for (const { expr } of gauges) {
      expect(
        (await ask(expr, WHILE_M1_IS_DEAD)).map(({ metric }) => metric['instance']),
        expr,
      ).not.toContain('m1');
    }
  });

  test("a member's mean request rate on the dashboard is within 10 % of the run's result", async () => {
    const shown = numbersOf(
      (await ask(requests!.targets[0]!.expr)).filter(({ metric }) => metric['instance'] === 'm2'),
    );
    const { watch: _, ...unary } = result.members[1]!.requests;
    const ratePerSec = sum(Object.values(unary)) / (endSec - startSec);
    expect(Math.abs(mean(shown)! / ratePerSec - 1)).toBeLessThan(0.1);
  });
});

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { invoke } from '../../cli/invoke.js';
import { Prometheus } from './prometheus.js';

interface Panel {
  readonly title: string;
  readonly targets: readonly { readonly expr: string }[];
}

const { panels } = JSON.parse(readFileSync('docs/observability/dashboard.json', 'utf8')) as { panels: Panel[] };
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
  }, 600_000);

  afterAll(() => prometheus?.stop());

  const ask = (expression: string, balancer: keyof typeof STARTS) => {
    const startSec = Date.parse(STARTS[balancer]) / 1000;
    const query = expression.replaceAll('$__rate_interval', '20s');
    return prometheus.query(query, { startSec: startSec + 20, endSec: startSec + 60, stepSec: 5 });
  };

  /** Each member's share of the requests, by the first panel. */
  async function shares(balancer: keyof typeof STARTS): Promise<Readonly<Record<string, number>>> {
    const found = await ask(requests!.targets[0]!.expr, balancer);
    const sums = found.map(
      ({ metric, values }) => [metric['instance'], values.reduce((sum, [, v]) => sum + Number(v), 0)] as const,
    );
    const all = sums.reduce((total, [, sum]) => total + sum, 0);
    return Object.fromEntries(sums.map(([member, sum]) => [member, sum / all]));
  }

  test('figure 6.2 of the thesis: level with round robin, all on the leader with pick-leader', async () => {
    const level = await shares('round-robin');
    expect(Object.keys(level).sort()).toEqual(['m1', 'm2', 'm3']);
    for (const share of Object.values(level)) expect(share).toBeCloseTo(1 / 3, 1);
    expect((await shares('pick-leader'))['m1']).toBeGreaterThan(0.95);
  });

  test.each(panels)('the panel "$title" shows something', async ({ title, targets }) => {
    const found = await Promise.all(targets.map(({ expr }) => ask(expr, 'round-robin')));
    // Nothing fails when all is well.
    if (title.startsWith('Failed')) return;
    for (const result of found) expect(result.length).toBeGreaterThan(0);
  });
});

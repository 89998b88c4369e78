// Measures the overhead and the memory use of a sweep of 10,000 short cells.

import { readFileSync } from 'node:fs';
import type { Scenario } from '../src/index.ts';
import type { Round, Settings } from './benchmark.ts';
import { runCommand } from './command.ts';
import { amount, cpuUsOf, seconds } from './figures.ts';
import { libraryOf } from './library.ts';

const DELAYS = 100;
const COUNTS = 100;
const CELLS = DELAYS * COUNTS;
/** One in this many cells is also run outside the sweep. */
const SAMPLE_EVERY = 10;

export const rounds = 1;

export function prepare({ dist, isTrial }: Settings): Round {
  const { parseScenario, runScenario } = libraryOf(dist);
  const text = readFileSync(new URL('../scenarios/hello.yaml', dist), 'utf8');
  const delays = Array.from({ length: DELAYS }, (_, i) => `${(i + 1) / 10}ms`);
  const counts = Array.from({ length: COUNTS }, (_, i) => `${151 + i}`);
  const scenarios: Scenario[] = [];
  for (let cell = 0; cell < (isTrial ? 1 : CELLS); cell += SAMPLE_EVERY) {
    const set = {
      'network.members.egress.delay': delays[Math.floor(cell / COUNTS)]!,
      'workload.count': counts[(cell * 7) % COUNTS]!,
    };
    scenarios.push(parseScenario(text, { set }));
  }
  const runAll = (): void => {
    for (const scenario of scenarios) runScenario(scenario);
  };
  runAll();
  const axes = [`network.members.egress.delay=${delays}`, `workload.count=${counts}`];
  return async () => {
    const runsUs = cpuUsOf(runAll) * SAMPLE_EVERY;
    const args = ['sweep', 'hello', ...axes.flatMap((axis) => ['--vary', axis]), '--format', 'json'];
    const { cpuUs, wallUs, peakBytes, stdout } = await runCommand(dist, args);
    const rows: readonly { readonly cell: unknown }[] = JSON.parse(stdout);
    const cells = new Set(rows.map(({ cell }) => JSON.stringify(cell))).size;
    if (cells !== CELLS) throw new Error(`${cells} of ${CELLS} cells ran`);
    return [
      seconds('CPU time of the runs alone', runsUs),
      seconds('CPU time of the sweep', cpuUs),
      amount('overhead', '%', (cpuUs / runsUs - 1) * 100),
      seconds('wall time', wallUs),
      amount('peak memory', 'MB', peakBytes / 1e6),
    ];
  };
}

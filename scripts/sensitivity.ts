// npm run sensitivity -- [SUITE...]: measures how a 20 % change in one parameter affects the results of each suite.
// Writes results/sensitivity/sensitivity.csv (the mean relative change of the simulated values, for each parameter and
// suite) and the table in docs/internals/parameters.md. Without names it runs the five suites of that table, in about 25 CPU minutes.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stringify } from 'csv-stringify/sync';
import { type Document, parseDocument } from 'yaml';
import { version } from '../src/cli/package-info.ts';
import { type DurationDistribution, optionValues } from '../src/engine/index.ts';
import { openCache, setCommandCache } from '../src/host/cache/cache.ts';
import { Executor } from '../src/host/jobs/executor.ts';
import type { ReproduceRow } from '../src/run/result.ts';
import { CLIENT } from '../src/scenario/client.ts';
import { CPU_COSTS } from '../src/scenario/cluster.ts';
import { DISK_PROFILES } from '../src/scenario/disks.ts';
import { runSuite, suites } from '../src/tools/reproduce/index.ts';
import { writePages } from './docs.ts';
import { recordPerLine } from './record-per-line.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const STEP = 0.2;
const DEFAULT_SUITES = ['read-index', 'apiserver-init', 'latency', 'throughput', 'crossover'];

/** Multiplies a parameter in a scenario. */
type Scaling = (document: Document, factor: number) => void;
type Parameter = readonly [name: string, scale: Scaling];

const us = (value: number): string => `${Math.max(Math.round(value), 1)}us`;

const { callCpuUs, loopCpuUs } = optionValues(CLIENT, {});

/** A parameter identified by its scenario path, with its default in µs. */
function at(path: string, valueUs: number): Parameter {
  return [path, (document, factor) => document.setIn(path.split('.'), us(valueUs * factor))];
}

/** A distribution as a scenario writes it, with all its durations multiplied. */
function scaled(distribution: DurationDistribution, factor: number): object {
  switch (distribution.kind) {
    case 'mixture':
      return { mixture: distribution.parts.map(({ weight, of }) => ({ weight, of: scaled(of, factor) })) };
    case 'lognormal':
      return { lognormal: { median: us(distribution.medianUs * factor), sigma: distribution.sigma } };
    default:
      throw new Error(`a distribution of the kind ${distribution.kind} cannot be scaled`);
  }
}

/** A parameter of the virtual disk, for the scenarios that use one. */
function ofDisk(name: string, changed: 'fsync' | 'sync' | 'kernel'): Parameter {
  const { fsync, syncUs, kernelUs, writeBytesPerSec } = DISK_PROFILES['virtual-disk'];
  return [
    `virtual-disk ${name}`,
    (document, factor) => {
      if (document.getIn(['cluster', 'disk']) !== 'virtual-disk') return;
      const factors = { fsync: 1, sync: 1, kernel: 1, [changed]: factor };
      const disk = {
        fsync: scaled(fsync, factors.fsync),
        'sync-cpu': us(syncUs * factors.sync),
        'kernel-cpu': us(kernelUs * factors.kernel),
        'write-rate': `${writeBytesPerSec / 1e6}MB/s`,
      };
      document.setIn(['cluster', 'disk'], document.createNode(disk));
    },
  ];
}

/** A duration that only some scenarios set. */
function own(...path: string[]): Parameter {
  return [
    path.join('.'),
    (document, factor) => {
      const value = document.getIn(path);
      if (value !== undefined) document.setIn(path, us(Number.parseFloat(String(value)) * factor));
    },
  ];
}

const PARAMETERS: readonly Parameter[] = [
  ofDisk('fsync', 'fsync'),
  ofDisk('sync-cpu', 'sync'),
  ofDisk('kernel-cpu', 'kernel'),
  at('cluster.cpu.costs.loop', CPU_COSTS.loopUs),
  at('cluster.cpu.costs.call', CPU_COSTS.callUs),
  at('cluster.cpu.costs.connection', CPU_COSTS.connectionUs),
  at('cluster.cpu.costs.range', CPU_COSTS.rangeUs),
  at('cluster.cpu.costs.linearizable', CPU_COSTS.linearizableUs),
  at('cluster.cpu.costs.ready', CPU_COSTS.readyUs),
  at('cluster.cpu.costs.apply', CPU_COSTS.applyUs),
  at('cluster.cpu.costs.wake', CPU_COSTS.wakeUs),
  at('cluster.cpu.costs.spin', CPU_COSTS.spinUs),
  at('client.call-cpu', callCpuUs),
  at('client.loop-cpu', loopCpuUs),
  at('network.base-latency', 100),
  own('cluster', 'switch', 'packet'),
];

async function run(suite: (typeof suites)[number], change?: Scaling, factor = 1): Promise<readonly ReproduceRow[]> {
  const { rows } = await runSuite(suite, {
    executor,
    change(text) {
      const document = parseDocument(text);
      change?.(document, factor);
      return document.toString();
    },
  });
  return rows;
}

/** Mean of (changed - base) / base over the rows, excluding rows that were simulated or measured as 0. */
function meanChange(base: readonly ReproduceRow[], changed: readonly ReproduceRow[]): number {
  const changes = base
    .map((row, i) => [row.simulated, changed[i]!.simulated, row.measured] as const)
    .filter(([before, , measured]) => before !== 0 && measured !== 0)
    .map(([before, after]) => (after - before) / before);
  return changes.reduce((sum, change) => sum + change, 0) / changes.length;
}

const wanted = process.argv.slice(2);
const names = wanted.length > 0 ? wanted : DEFAULT_SUITES;
const chosen = names.map((name) => {
  const suite = suites.find((each) => each.name === name);
  if (suite === undefined) {
    console.error(`error: no suite ${name}; there are ${suites.map((each) => each.name).join(', ')}`);
    process.exit(2);
  }
  return suite;
});

type CsvLine = readonly (string | number)[];

function write(lines: readonly CsvLine[]): void {
  const folder = join(ROOT, 'results/sensitivity');
  mkdirSync(folder, { recursive: true });
  const head = ['parameter', 'change', 'suite', 'mean_change', 'more_rows_off'];
  writeFileSync(join(folder, 'sensitivity.csv'), stringify([head, ...lines]));
  const manifest = { version: version(), command: 'npm run sensitivity', suites: names, step: STEP };
  writeFileSync(join(folder, 'manifest.json'), recordPerLine(manifest));
}

// Many parameters do not change a suite's scenarios. The cache avoids repeating those runs, or the runs before an interruption.
setCommandCache(openCache());
const executor = new Executor();
const lines: CsvLine[] = [];
for (const suite of chosen) {
  const base = await run(suite);
  for (const [name, change] of PARAMETERS) {
    for (const sign of [-1, 1]) {
      const rows = await run(suite, change, 1 + sign * STEP);
      const misses = (all: readonly ReproduceRow[]): number => all.filter((row) => row.status !== 'ok').length;
      lines.push([name, sign * STEP, suite.name, meanChange(base, rows).toFixed(4), misses(rows) - misses(base)]);
      console.error(lines.at(-1)!.join(' '));
    }
  }
  // Write after each suite, so that an interruption does not lose finished results.
  write(lines);
}
await executor.close();
writePages();

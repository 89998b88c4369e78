// npm run sensitivity -- [SUITE...]: measures how a 20 % change in one parameter affects the results of each suite.
// Writes results/sensitivity/sensitivity.csv (the mean relative change of the simulated values, for each parameter and
// suite) and the table in docs/internals/parameters.md. Without names it runs the five suites of that table, in about 25 CPU minutes.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stringify } from 'csv-stringify/sync';
import { parseDocument } from 'yaml';
import { version } from '../src/cli/package-info.ts';
import { optionValues } from '../src/engine/index.ts';
import { openCache, setCommandCache } from '../src/host/cache/cache.ts';
import { Executor } from '../src/host/jobs/executor.ts';
import { CLIENT } from '../src/scenario/client.ts';
import { CPU_COSTS } from '../src/scenario/cluster.ts';
import { DISK_PROFILES } from '../src/scenario/disks.ts';
import { runSuite, suites } from '../src/tools/reproduce/index.ts';
import { writePages } from './docs.ts';
import { recordPerLine } from './record-per-line.ts';
import { recordSources } from './result-sources.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const STEP = 0.2;
const DEFAULT_SUITES = ['read-index', 'apiserver-init', 'latency', 'throughput', 'crossover'];

const us = (value) => `${Math.max(Math.round(value), 1)}us`;

const { callCpuUs, loopCpuUs } = optionValues(CLIENT, {});

/** A parameter identified by its scenario path, with its default in µs. */
function at(path, valueUs) {
  return [path, (document, factor) => document.setIn(path.split('.'), us(valueUs * factor))];
}

/** A parameter of the virtual disk, for the scenarios that use one. */
function ofDisk(name, changed) {
  const { fsync, syncUs, kernelUs, writeBytesPerSec } = DISK_PROFILES['virtual-disk'];
  return [
    `virtual-disk ${name}`,
    (document, factor) => {
      if (document.getIn(['cluster', 'disk']) !== 'virtual-disk') return;
      const factors = { fsync: 1, sync: 1, kernel: 1, [changed]: factor };
      const mixture = fsync.parts.map(({ weight, of }) => ({
        weight,
        of: { lognormal: { median: us(of.medianUs * factors.fsync), sigma: of.sigma } },
      }));
      const disk = {
        fsync: { mixture },
        'sync-cpu': us(syncUs * factors.sync),
        'kernel-cpu': us(kernelUs * factors.kernel),
        'write-rate': `${writeBytesPerSec / 1e6}MB/s`,
      };
      document.setIn(['cluster', 'disk'], document.createNode(disk));
    },
  ];
}

/** A duration that only some scenarios set. */
function own(...path) {
  return [
    path.join('.'),
    (document, factor) => {
      const value = document.getIn(path);
      if (value !== undefined) document.setIn(path, us(Number.parseFloat(value) * factor));
    },
  ];
}

/** Each parameter's name, and the function that multiplies it in a scenario. */
const PARAMETERS = [
  ofDisk('fsync', 'fsync'),
  ofDisk('sync-cpu', 'sync'),
  ofDisk('kernel-cpu', 'kernel'),
  at('cluster.cpu.costs.loop', CPU_COSTS.loopUs),
  at('cluster.cpu.costs.call', CPU_COSTS.callUs),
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

async function run(suite, change, factor) {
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
function meanChange(base, changed) {
  const changes = base
    .map((row, i) => [row.simulated, changed[i].simulated, row.measured])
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

function write(lines) {
  const folder = join(ROOT, 'results/sensitivity');
  mkdirSync(folder, { recursive: true });
  const head = ['parameter', 'change', 'suite', 'mean_change', 'more_rows_off'];
  writeFileSync(join(folder, 'sensitivity.csv'), stringify([head, ...lines]));
  const manifest = { version: version(), command: 'npm run sensitivity', suites: names, step: STEP };
  writeFileSync(join(folder, 'manifest.json'), recordPerLine(manifest));
  recordSources('sensitivity');
}

// Many parameters do not change a suite's scenarios. The cache avoids repeating those runs, or the runs before an interruption.
setCommandCache(openCache());
const executor = new Executor();
const lines = [];
for (const suite of chosen) {
  const base = await run(suite);
  for (const [name, change] of PARAMETERS) {
    for (const sign of [-1, 1]) {
      const rows = await run(suite, change, 1 + sign * STEP);
      const misses = (all) => all.filter((row) => row.status !== 'ok').length;
      lines.push([name, sign * STEP, suite.name, meanChange(base, rows).toFixed(4), misses(rows) - misses(base)]);
      console.error(lines[lines.length - 1].join(' '));
    }
  }
  // Write after each suite, so that an interruption does not lose finished results.
  write(lines);
}
await executor.close();
await writePages();

// npm run bench: measures etcdsim's speed and memory use, relative to a reference kernel that is measured in the same run.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { recordPerLine } from '../scripts/record-per-line.ts';
import { NAMES } from './benchmark.ts';
import { bundleBenchmarks } from './bundle.ts';
import { type MeasuredBuild, measure, type Row } from './measure.ts';
import { print } from './print.ts';

/** This benchmark runs only on request, because it needs valgrind. */
const ON_REQUEST = 'instructions';

const program = new Command('npm run bench --')
  .description(
    'Measures speed and memory. CPU time is also given in steps of a reference kernel, which hardly depend on the machine.',
  )
  .argument('[benchmark...]', `which of ${NAMES.join(', ')}; default: all but ${ON_REQUEST}`)
  .option('--against <folder>', 'another checkout, built, whose rounds alternate with those of this one')
  .option('--rounds <n>', "how often each is measured; default: the benchmark's own", wholeNumber)
  .option('--minutes <n>', 'virtual minutes for which the Kubernetes clusters run; default: 12', wholeNumber)
  .option('--store', 'replaces the rows of these benchmarks in bench/measured.json, which the docs quote')
  .addOption(
    new Option('--trial', 'only checks that the benchmarks start, with a tiny amount of work').conflicts([
      'rounds',
      'store',
    ]),
  )
  .addOption(new Option('--format <format>', 'output format').choices(['table', 'json']).default('table'))
  .showHelpAfterError()
  .configureOutput({ outputError: (text, write) => write(text) })
  .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2));
program.parse();
const { against, rounds, minutes, format, store, trial } = program.opts();
const names = program.args.length > 0 ? program.args : NAMES.filter((name) => name !== ON_REQUEST);

const unknown = names.filter((name) => !NAMES.includes(name));
if (unknown.length > 0) fail(`no benchmark ${unknown.join(', ')}; there are ${NAMES.join(', ')}`);

// Disable the cache so that every run is simulated, unless a benchmark sets its own cache.
process.env.ETCDSIM_CACHE = 'off';

const checkouts = [resolve(import.meta.dirname, '..'), ...(against === undefined ? [] : [resolve(against)])];
const dists = checkouts.map(distOf);
const bundles = mkdtempSync(join(tmpdir(), 'etcdsim-bench-'));
process.once('exit', () => rmSync(bundles, { recursive: true }));
const builds: MeasuredBuild[] = [];
for (const [i, checkout] of checkouts.entries()) {
  const bundle = join(bundles, String(i));
  await bundleBenchmarks(['kernel', ...names], { checkout, outDir: bundle });
  builds.push({ dist: dists[i]!, bundle });
}

const results: Row[] = [];
for (const name of names) {
  console.error(`measuring ${name}`);
  try {
    results.push(...(await measure(name, { builds, rounds, settings: { minutes, isTrial: trial } })));
  } catch (error) {
    // The other benchmarks take many minutes, so their results are kept.
    console.error(`error: ${name}: ${error instanceof Error ? error.message : error}`);
    process.exitCode = 1;
  }
}
if (format === 'json') console.log(JSON.stringify(results, undefined, 2));
else print(results, { isComparison: against !== undefined });
if (store) storeIn(resolve(import.meta.dirname, 'measured.json'));

function storeIn(file: string): void {
  const method = {
    machine: `${availableParallelism()} cores (${cpus()[0]?.model})`,
    version: JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')).version,
    node: process.versions.node,
  };
  const earlier: readonly Row[] = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  const kept = earlier.filter(({ benchmark }) => !results.some((row) => row.benchmark === benchmark));
  writeFileSync(
    file,
    recordPerLine([...kept, ...results.map(({ against: _against, ratio: _ratio, ...row }) => ({ ...row, method }))]),
  );
}

function distOf(folder: string): string {
  const dist = join(folder, 'dist');
  if (!existsSync(join(dist, 'main.js'))) fail(`${folder} has no dist/main.js; run npm run build there first`);
  return `${pathToFileURL(dist).href}/`;
}

function wholeNumber(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('It must be a whole number of at least 1.');
  return Number(text);
}

function fail(message: string): never {
  console.error(`error: ${message}`);
  process.exit(2);
}

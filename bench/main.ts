// npm run bench: measures etcdsim's speed and memory use, relative to a reference kernel that is measured in the same run.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Command, InvalidArgumentError, Option } from 'commander';
import { recordPerLine } from '../scripts/record-per-line.ts';
import { measure } from './measure.ts';
import { print } from './print.ts';

/** Each benchmark is a module in this folder that exports `rounds` and `prepare`. */
const NAMES = [
  'start-up',
  'engine',
  'raft',
  'check',
  'history',
  'e2e',
  'clients',
  'counts',
  'instructions',
  'delay-sweep',
  'delay-sweep-large',
  'commands',
  'first-output',
  'nodes',
  'kubernetes',
  'kubernetes-large',
  'kubernetes-large-7',
  'again',
  'thesis-sweep',
  'short-cells',
  'frame',
];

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
  .addOption(new Option('--format <format>', 'output format').choices(['table', 'json']).default('table'))
  .showHelpAfterError()
  .configureOutput({ outputError: (text, write) => write(text) })
  .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2));
program.parse();
const { against, rounds, minutes, format, store } = program.opts();
const names = program.args.length > 0 ? program.args : NAMES.filter((name) => name !== ON_REQUEST);

const unknown = names.filter((name) => !NAMES.includes(name));
if (unknown.length > 0) fail(`no benchmark ${unknown.join(', ')}; there are ${NAMES.join(', ')}`);

// Disable the cache so that every run is simulated, unless a benchmark sets its own cache.
process.env.ETCDSIM_CACHE = 'off';

const builds = { ours: distOf(resolve(import.meta.dirname, '..')) };
if (against !== undefined) builds.against = distOf(resolve(against));

const results = [];
for (const name of names) {
  console.error(`measuring ${name}`);
  results.push(...(await measure(name, { builds, rounds, settings: { minutes } })));
}
if (format === 'json') console.log(JSON.stringify(results, undefined, 2));
else print(results, { isComparison: against !== undefined });
if (store) storeIn(resolve(import.meta.dirname, 'measured.json'));

function storeIn(file) {
  const method = {
    machine: `${availableParallelism()} cores (${cpus()[0].model})`,
    version: JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')).version,
    node: process.versions.node,
  };
  const earlier = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
  const kept = earlier.filter(({ benchmark }) => !names.includes(benchmark));
  writeFileSync(
    file,
    recordPerLine([...kept, ...results.map(({ against: _against, ratio: _ratio, ...row }) => ({ ...row, method }))]),
  );
}

function distOf(folder) {
  const dist = join(folder, 'dist');
  if (!existsSync(join(dist, 'main.js'))) fail(`${folder} has no dist/main.js; run npm run build there first`);
  return `${pathToFileURL(dist).href}/`;
}

function wholeNumber(text) {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('It must be a whole number of at least 1.');
  return Number(text);
}

function fail(message) {
  console.error(`error: ${message}`);
  process.exit(2);
}

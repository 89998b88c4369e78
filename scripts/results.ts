// npm run results: regenerates everything in results/, each part with one etcdsim command, and then the notebooks' output
// and the tables in README.md and docs/ that come from it.
// npm run results -- NAME...: only those parts.
// npm run results -- --check: generates them in a temporary folder and compares that with results/.

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RULE_SWEEPS } from './docs/rule-sweeps.ts';
import { recordTranscripts } from './docs/transcripts.ts';
import { outdatedPages, writePages } from './docs.ts';
import { recordDetection } from './forecast-detection.ts';
import { recordLeaderChoice } from './leader-choice.ts';
import { refresh } from './notebooks.ts';
import { recordPerLine } from './record-per-line.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/** The recording of a real cluster. */
const RECORDING = 'measurements/forecast-windows.csv.gz';

const INCIDENTS = readdirSync(join(ROOT, 'scenarios/incidents'))
  .filter((file) => file.endsWith('.yaml'))
  .map((file) => file.slice(0, -'.yaml'.length))
  .sort();

/** How to generate a folder of results/: etcdsim's arguments (without --out), arguments for each subfolder, or a function. */
type Part = string[] | Readonly<Record<string, string[]>> | ((folder: string) => void);

const PARTS: Readonly<Record<string, Part>> = {
  reproduce: ['reproduce'],
  'leader-crash': ['sweep', 'leader-crash'],
  balancers: [
    'compare',
    ...['balancers', 'balancers-zones', 'balancers-stacked'],
    ...['balancers-init', 'balancers-far-init', 'balancers-zones-init', 'balancers-stacked-init'],
  ],
  hedging: ['sweep', 'balancers-hedging', '--metrics', 'lget_latency_*,put_latency_mean,hedges_*,cpu_m*'],
  'leader-aware': ['sweep', 'balancers-leader-aware', '--metrics', 'put_latency_mean'],
  failover: [
    'sweep',
    'one-sick-member',
    '--metrics',
    'user_calls_over_1s,user_calls_unanswered,user_calls_failed,api_latency_mean,cross_zone_bytes',
  ],
  routing: {
    running: [
      'sweep',
      'balancers-routing',
      '--series',
      'client',
      '--metrics',
      'api_latency_mean,cross_zone_*,user_calls,user_calls_failed,user_calls_over_1s',
    ],
    writes: [
      'sweep',
      'balancers-routing',
      '--set',
      'workload={kind: open-loop, operations: put, rate: 30/s}',
      '--vary',
      'faults=[]',
      '--metrics',
      'put_latency_mean',
    ],
    start: ['sweep', 'balancers-routing-init', '--metrics', 'total'],
  },
  atlas: ['atlas'],
  symptoms: Object.fromEntries(INCIDENTS.map((name) => [name, ['sweep', `incidents/${name}`]])),
  forecast: {
    thesis: ['forecast', 'evaluate', '--setting', 'thesis', '--episodes', '24'],
    recorded: ['forecast', 'evaluate', '--setting', 'recorded'],
    regimes: ['forecast', 'evaluate', '--setting', 'regimes', '--windows', 'clean'],
    recording: ['forecast', 'evaluate', '--setting', 'recorded', '--data', RECORDING],
    'recording-thesis-models': ['forecast', 'evaluate', 'thesis-xgboost', 'thesis-ann', '--data', RECORDING],
    loop: ['forecast', 'value', 'forecast-loop'],
    value: ['forecast', 'value'],
  },
  detection: recordDetection,
  'leader-choice': recordLeaderChoice,
  rules: Object.fromEntries(
    Object.entries(RULE_SWEEPS).map(([scenario, metrics]) => [
      scenario,
      ['sweep', `rules/${scenario}`, '--metrics', metrics.join(',')],
    ]),
  ),
  rollouts: [
    'sweep',
    'measurements/kubernetes-1.34-running/rollout.yaml',
    '--vary',
    'network.zones.rtt=60ms,200ms,400ms',
    '--replications',
    '3',
    '--metrics',
    'rollout',
  ],
  'whole-cluster': simulateWholeClusterTrials,
  transcripts: recordTranscripts,
};

/**
 * The files that are not kept, by their paths below results/. Nothing reads them or links to them, and their command regenerates them.
 * Each sweep keeps its table and its main chart.
 */
const NOT_KEPT = [
  // The single runs of a sweep fill megabytes, and a folder's inventory would not match the reformatted JSON.
  /\/(cells\.jsonl|runs\.csv|runs\.parquet|\.etcdsim-files)$/,
  /\/(paper|ratio|ratio-paper|confusion-.*)\.svg$/,
  /^balancers\/(?!summary\.|differences\.csv|manifest\.json)/,
  /^(?!balancers\/).*\/summary\.md$/,
  // The docs read one of a sweep's two tables.
  /^(rules|symptoms)\/.*\/sweep\.csv$/,
  /^(?!rules|symptoms).*\/sweep\.json$/,
];

const isKept = (path: string): boolean => !NOT_KEPT.some((pattern) => pattern.test(path.replaceAll('\\', '/')));

/** Files that need the raw reference data (ETCDSIM_REFERENCE): without it they stay as they are and are not checked. */
const NEEDS_REFERENCE = /^raft-paper\./;
const hasReference = process.env.ETCDSIM_REFERENCE !== undefined;

/** Files that differ from machine to machine. */
const LEFT_OUT = new Set(['machine.json']);

function simulateWholeClusterTrials(folder: string): void {
  execFileSync(process.execPath, ['scripts/real-cluster/simulate-trials.ts', folder], { cwd: ROOT, stdio: 'inherit' });
}

function make(name: string, folder: string): void {
  const part = PARTS[name]!;
  if (typeof part === 'function') part(folder);
  else if (Array.isArray(part)) call([...part, '--out', folder]);
  else for (const [sub, args] of Object.entries(part)) call([...args, '--out', join(folder, sub)]);
  for (const path of filesBelow(folder)) {
    if (!isKept(join(name, relative(folder, path)))) rmSync(path);
    else if (path.endsWith('.json')) writeFileSync(path, recordPerLine(JSON.parse(readFileSync(path, 'utf8'))));
  }
}

/** Replaces the contents of a folder of results/ with the newly generated files. */
function replace(committed: string, made: string): void {
  for (const path of existsSync(committed) ? filesBelow(committed) : []) {
    if (hasReference || !NEEDS_REFERENCE.test(basename(path))) rmSync(path);
  }
  cpSync(made, committed, { recursive: true });
}

function call(args: readonly string[]): void {
  console.log(`etcdsim ${args.join(' ')}`);
  const { status } = spawnSync(process.execPath, [join(ROOT, 'dist/main.js'), ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  // Exit code 1 means that a row is outside its tolerance, which the results already report.
  if (status !== 0 && status !== 1) throw new Error(`etcdsim ended with ${status}`);
}

function filesBelow(folder: string): string[] {
  const found: string[] = [];
  for (const entry of readdirSync(folder)) {
    const path = join(folder, entry);
    if (statSync(path).isDirectory()) found.push(...filesBelow(path));
    else if (!LEFT_OUT.has(entry)) found.push(path);
  }
  return found.sort();
}

/** The differences between two folders, one line per file. */
function differences(expected: string, actual: string): string[] {
  const names = (folder: string): string[] => filesBelow(folder).map((path) => relative(folder, path));
  const [wanted, there] = [names(expected), names(actual)];
  const lines: string[] = [];
  for (const name of wanted) {
    if (there.includes(name)) continue;
    if (hasReference || !NEEDS_REFERENCE.test(name)) lines.push(`${name}: not made`);
    else console.log(`${name}: not checked, because it needs the raw reference data (ETCDSIM_REFERENCE)`);
  }
  for (const name of there) if (!wanted.includes(name)) lines.push(`${name}: not in results`);
  for (const name of wanted.filter((each) => there.includes(each))) {
    if (!readFileSync(join(expected, name)).equals(readFileSync(join(actual, name)))) lines.push(`${name}: differs`);
  }
  return lines;
}

const minutesSince = (startMs: number): string => `${((performance.now() - startMs) / 60_000).toFixed(1)} minutes`;

function main(args: readonly string[]): void {
  const check = args.includes('--check');
  const names = args.filter((arg) => arg !== '--check');
  const unknown = names.filter((name) => PARTS[name] === undefined);
  if (unknown.length > 0) {
    console.error(`error: no part ${unknown.join(', ')} of the results; there are ${Object.keys(PARTS).join(', ')}`);
    process.exit(2);
  }
  let differ = 0;
  for (const name of names.length > 0 ? names : Object.keys(PARTS)) {
    const committed = join('results', name);
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-results-'));
    const partStartMs = performance.now();
    make(name, folder);
    console.log(`results/${name} took ${minutesSince(partStartMs)}`);
    if (check) {
      const lines = differences(committed, folder);
      for (const line of lines) console.log(`results/${name}/${line}`);
      differ += lines.length;
    } else replace(committed, folder);
    rmSync(folder, { recursive: true });
  }
  if (check) {
    const pages = outdatedPages();
    for (const { page } of pages) console.log(`${page}: its tables are out of date; npm run docs writes them again`);
    differ += pages.length;
  } else {
    refresh();
    writePages();
  }
  console.log(`altogether, this took ${minutesSince(0)}`);
  if (check) console.log(differ === 0 ? 'all results are up to date' : `${differ} files differ`);
  process.exit(differ === 0 ? 0 : 1);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.chdir(ROOT);
  main(process.argv.slice(2));
}

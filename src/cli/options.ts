/*
 * The flags that several commands share. A *plug-in* is a user's file with a balancer, Raft variant, workload, fault or
 * invariant.
 */

import { Option } from '@commander-js/extra-typings';
import { type Precision, readPrecision } from '../analysis/sweep/precision.ts';
import { requestedBy } from '../scenario/on-request.ts';
import type { Setting } from '../scenario/settings.ts';
import { collectAxis, collectSetting, FORMATS, positiveCount } from './arguments.ts';
import type { PlugInFlags } from './scenario-plug-ins.ts';

/** The warning about plug-ins in the help of `--balancer` and `--variant`. */
export const PRIVILEGES_WARNING = 'all plug-ins run with your privileges';

export const setOption = () =>
  new Option(
    '--set <path=value>',
    'overrides one scenario value, given with its unit; repeatable (example: --set network.members.egress.delay=30ms, a one-way delay)',
  ).argParser(collectSetting);

export const seedOption = (defaultText = "the scenario's, else 1") =>
  new Option('--seed <seed>', `a whole number or a word; default: ${defaultText} (example: --seed 7)`);

export const balancerOption = () =>
  new Option(
    '--balancer <name|file>',
    `short for --set client.balancer=NAME, or a balancer plug-in file (${PRIVILEGES_WARNING}); default: the scenario's, else round-robin (example: --balancer pick-leader)`,
  );

export const variantOption = () =>
  new Option(
    '--variant <name|file>',
    `short for --set cluster.variant=FILE: a plug-in that changes Raft or the members (${PRIVILEGES_WARNING}); default: the scenario's, else etcd (example: --variant ./mine.js)`,
  );

const repeatable = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];

export const workloadOption = () =>
  new Option(
    '--workload <file>',
    "a workload plug-in that replaces the scenario's workload; set its options with --set workload.NAME=... (example: --workload ./burst.js)",
  );

export const faultOption = () =>
  new Option(
    '--fault <file>',
    `a fault plug-in; it is injected into the leader after 1 s, unless the scenario already lists it under faults; repeatable (example: --fault ./flapping.js)`,
  ).argParser(repeatable);

export const invariantOption = () =>
  new Option(
    '--invariant <file>',
    `an invariant plug-in, checked at every step; exit code 1 if it is violated; repeatable (example: --invariant ./order.js)`,
  ).argParser(repeatable);

/** The plug-in files that the flags name. */
export function ownFilesOf(options: {
  readonly workload?: string | undefined;
  readonly fault?: readonly string[] | undefined;
  readonly invariant?: readonly string[] | undefined;
}): PlugInFlags {
  return { workload: options.workload, faults: options.fault, invariants: options.invariant };
}

export const varyOption = () =>
  new Option(
    '--vary <path=v1,v2,...>',
    'adds a sweep axis; name the setting by its path or by the end of its path (such as delay), and give a list of values or a range (0ms..60ms,step=15ms or 1..1000,points=4,scale=log); each combination of values is a cell; repeatable (example: --vary "balancer=round-robin,pick-leader")',
  ).argParser(collectAxis);

export const whereOption = () =>
  new Option(
    '--where <condition>',
    'runs only the cells that meet this condition; repeatable (example: --where "delay < client.request-timeout")',
  ).argParser(repeatable);

export const samplesOption = () =>
  new Option(
    '--samples <n>',
    'draws this many Latin hypercube samples from the ranges that have no step (example: --samples 50 --vary network.members.egress.delay=0ms..60ms)',
  ).argParser(positiveCount);

export const untilOption = () =>
  new Option(
    '--until <metric: precision>',
    'runs each cell 15 to 200 times, until the half-width of the 95 % confidence interval for the metric\'s mean is within this precision (--replications changes the upper limit); repeatable (example: --until "total: 1%")',
  ).argParser((text: string, before: readonly Precision[] = []) => [...before, readPrecision(text)]);

export const formatOption = () =>
  new Option('--format <format>', 'output format').choices(FORMATS).default('table' as const);

export const checkFormatOption = () =>
  new Option('--format <format>', 'output format').choices(['table', 'json']).default('table' as const);

export const outOption = (what: string) =>
  new Option('--out <folder>', `writes ${what} to this folder, along with a manifest (example: --out results/mine)`);

export const jobsOption = () =>
  new Option('--jobs <n>', 'number of parallel runs; default: one per core (example: --jobs 4)').argParser(
    positiveCount,
  );

/**
 * The settings of `--set` and of its shorthand flags. Options of a balancer or variant come last, since choosing one
 * replaces its options.
 */
export function settingsOf(options: {
  readonly set?: readonly Setting[] | undefined;
  readonly seed?: string | undefined;
  readonly balancer?: string | undefined;
  readonly variant?: string | undefined;
  readonly breakdown?: boolean | undefined;
  readonly samples?: number | undefined;
  readonly metrics?: readonly string[] | undefined;
  readonly expect?: readonly string[] | undefined;
}): readonly Setting[] {
  const { set = [], seed, balancer, variant, samples, metrics = [], expect = [] } = options;
  const isChoiceOption = ({ path }: Setting) =>
    path.startsWith('client.balancer.') || path.startsWith('cluster.variant.');
  const settings = set.filter((setting) => !isChoiceOption(setting));
  if (seed !== undefined) settings.push({ path: 'seed', value: seed, flag: '--seed' });
  if (balancer !== undefined) settings.push({ path: 'client.balancer', value: balancer, flag: '--balancer' });
  if (variant !== undefined) settings.push({ path: 'cluster.variant', value: variant, flag: '--variant' });
  if (samples !== undefined) settings.push({ path: 'sweep.samples', value: String(samples), flag: '--samples' });
  // Some metrics are computed only on request. Naming one in a flag requests it.
  const measure = requestedBy([...metrics, ...expect, ...(options.breakdown ? ['breakdown'] : [])]);
  if (measure.length > 0) settings.push({ path: 'measure', value: `[${measure.join(', ')}]` });
  return [...settings, ...set.filter(isChoiceOption)];
}

export const expectOption = (example = 'put_latency_p99 < 100ms') =>
  new Option(
    '--expect <assertion>',
    `an additional assertion that every run must pass, unless it ends like "in 90% of runs"; exit code 1 if it fails; repeatable (example: --expect "${example}")`,
  ).argParser((text: string, before: readonly string[] = []): readonly string[] => [...before, text]);

export const junitOption = () =>
  new Option('--junit <file>', 'writes the assertions as a JUnit report, for CI (example: --junit assertions.xml)');

export const runPlugInsOption = () =>
  new Option(
    '--run-plug-ins',
    'allows the plug-ins of a manifest.json to run, with your privileges; default: refuses them',
  );

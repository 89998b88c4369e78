// node scripts/record-trials.ts predict LIST.yaml|FOLDER [--trials N] [--etcd FILE] [--driver FILE] [--proxy FILE] [NAME...]
// node scripts/record-trials.ts measure LIST.yaml|FOLDER [--etcd FILE] [--driver FILE] [--proxy FILE] [NAME...]
//
// Records trials that are predicted before they are measured, in LIST.json beside the list of scenarios. `predict` stores the simulated
// runs of each scenario. `measure` runs it on real etcd, and stores its score against those runs. Neither overwrites stored results, so
// after Ctrl-C the same command resumes. An inconclusive trial is only counted, and runs again next time.
//
// A FOLDER has one scenario per file, and its records go to predictions/FOLDER.json beside it. With --trials, each scenario gets that many
// records, NAME-1, NAME-2 and so on. They share one prediction, and each trial has its own random requests.

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { judgeValues, REPLICATIONS, ruleOf } from '../src/analysis/verify/agreement.ts';
import {
  type Allowance,
  NO_ALLOWANCE,
  overheadMsOf,
  slowedCallers,
  withStalls,
} from '../src/analysis/verify/allowance.ts';
import { isOfStream, type MetricValues, seenOf, valuesOf } from '../src/analysis/verify/observed.ts';
import { runAndObserve, simulatedBaseline, withoutFaults } from '../src/analysis/verify/simulated.ts';
import { isStep, judgeSteps } from '../src/analysis/verify/steps.ts';
import { writeWhole } from '../src/cli/output/whole-file.ts';
import { baselineOf } from '../src/run/impact/baseline.ts';
import { type ResolvedScenario, SHIPPED_CHOICES } from '../src/scenario/index.ts';
import { judgeTrial } from '../src/tools/verify/comparison.ts';
import { isKubernetes } from '../src/tools/verify/feasible.ts';
import { goProgramsOf, inspectMachine } from '../src/tools/verify/machine.ts';
import { feasible, fittedTo } from '../src/tools/verify/plan.ts';
import { startTrial } from '../src/tools/verify/real/start-trial.ts';
import type { Trial } from '../src/tools/verify/real/trial.ts';
import { type Prediction, parsed, rounded, type TrialRecord, type TrialScenario } from './trial-records.ts';

const { values: options, positionals } = parseArgs({
  options: {
    etcd: { type: 'string' },
    driver: { type: 'string' },
    proxy: { type: 'string' },
    trials: { type: 'string' },
  },
  allowPositionals: true,
});
const [step = '', list = '', ...names] = positionals;
const isFolder = statSync(list, { throwIfNoEntry: false })?.isDirectory() === true;
const trials = Number(options.trials ?? 1);
if (
  !['predict', 'measure'].includes(step) ||
  !(isFolder || list.endsWith('.yaml')) ||
  !Number.isInteger(trials) ||
  trials < 1
) {
  console.error(
    'usage: node scripts/record-trials.ts predict|measure LIST.yaml|FOLDER [--trials N] [--etcd FILE] [--driver FILE] [--proxy FILE] [NAME...]',
  );
  process.exit(2);
}

/** The trial's conditions are unknown in advance, so a prediction assumes these. The measured overhead is added to its latencies later. */
const ASSUMED = { overheadMs: 2, stallMs: 100 };

/** What a command knows about a scenario that it has read without options, plug-ins or further files. */
const WITHOUT_OPTIONS = {
  set: [],
  vary: [],
  where: undefined,
  plugIns: [],
  described: [],
  namedFiles: new Map(),
  choices: SHIPPED_CHOICES,
  invocation: undefined,
};

const file = isFolder ? join(list, '..', 'predictions', `${basename(list)}.json`) : list.replace(/yaml$/, 'json');
const records: TrialRecord[] = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
const isWanted = (...own: readonly string[]) => names.length === 0 || own.some((name) => names.includes(name));
const line = ({ name, scenario, ...rest }: TrialRecord) =>
  `${JSON.stringify({ name, scenario }).slice(0, -1)},${JSON.stringify(rest, rounded).slice(1)}`;
const save = () => writeWhole(file, `[\n${records.map(line).join(',\n')}\n]\n`);

const machineFor = (scenario: ResolvedScenario) =>
  inspectMachine({ ...options, hasKubernetes: isKubernetes(scenario) });

async function predict(written: TrialScenario): Promise<void> {
  const source = { path: written.name, text: JSON.stringify(written), shownAs: written.name };
  const possible = feasible(
    source,
    { ...parsed(written), ...WITHOUT_OPTIONS },
    { leavesOut: false, ...goProgramsOf(options) },
  );
  const document = fittedTo(machineFor(possible.scenario), possible).document as TrialScenario;
  const { scenario } = parsed(document, slowedCallers(document, ASSUMED));
  const allowance = { ...NO_ALLOWANCE, stallMs: ASSUMED.stallMs };
  const observed = Array.from({ length: REPLICATIONS }, (_, i) => runAndObserve(scenario, i, allowance));
  const runs = observed.map((run, i) => valuesOf(run, simulatedBaseline(scenario, i, allowance)));
  // Only the outcomes of an operator's steps are judged, so one attempt is stored for each outcome of a step.
  const attempts = observed
    .flatMap((run) => run.attempts ?? [])
    .filter(({ index }) => isStep(scenario.faults[index]!.action));
  const steps = [
    ...new Map(attempts.map(({ index, outcome }) => [`${index} ${outcome}`, { index, outcome }])).values(),
  ];
  const metrics = [...new Set(runs.flatMap(Object.keys))].filter((metric) => options.driver || !isOfStream(metric));
  const commit = execFileSync('git', ['describe', '--always', '--dirty', '--exclude=*'], { encoding: 'utf8' }).trim();
  const columns = Object.fromEntries(metrics.map((metric) => [metric, runs.map((run) => run[metric] ?? null)]));
  const predicted = { at: new Date().toISOString(), commit, runs: columns, ...(steps.length > 0 && { steps }) };
  for (let replication = 0; replication < trials; replication++) {
    const own = trials === 1 ? { name: written.name } : { name: `${written.name}-${replication + 1}`, replication };
    records.push({ ...own, scenario: document, allowedStallMs: ASSUMED.stallMs, predicted });
  }
  console.log(`${written.name}: predicted`);
  await save();
}

/** The stored runs, as the harness would have seen them. */
function runsOf({ runs }: Prediction, overhead: Allowance): MetricValues[] {
  const added = (metric: string) =>
    metric.includes('_latency_') ? overheadMsOf(overhead, metric.split('_latency_')[0]!) : 0;
  const columns = Object.entries(runs);
  return columns[0]![1].map((_, i) =>
    Object.fromEntries(
      columns.flatMap(([metric, all]) => (all[i] === null ? [] : [[metric, all[i]! + added(metric)]])),
    ),
  );
}

const interruption = new AbortController();
/** Fault-free trials, shared by scenarios with the same members, network and load. */
const quietTrials = new Map<string, Trial | undefined>();

async function measure(record: TrialRecord): Promise<void> {
  const { scenario } = parsed(record.scenario);
  const { etcd, driver, proxy, kubernetes, network, congestionControl } = machineFor(scenario);
  const { cluster, client, workload } = record.scenario;
  if (etcd.version !== `${cluster?.version}.${cluster?.patch}`) {
    return console.log(`${record.name}: skipped, since it was not predicted for etcd ${etcd.version}`);
  }
  if (driver?.version !== (client?.retry ? undefined : client?.version && `${client.version}.${client.patch}`)) {
    return console.log(`${record.name}: skipped, since it was predicted for another client`);
  }
  if ((proxy !== undefined) !== scenario.client.proxy) {
    return console.log(`${record.name}: skipped, since it was predicted ${proxy ? 'without' : 'with'} --proxy`);
  }
  const order = {
    network,
    etcd: etcd.path,
    driver: driver?.path,
    proxy,
    kubernetes: kubernetes?.programs,
    replication: record.replication ?? 0,
    keepsFiles: false,
  };
  const run = (of: ResolvedScenario) =>
    startTrial({ ...order, scenario: of }, { signal: interruption.signal, begins() {} });
  const key = JSON.stringify([{ ...cluster, raft: 0, disk: 0 }, record.scenario.network, client, workload]);
  const faultFree = withoutFaults(scenario);
  const quiet = faultFree && (quietTrials.get(key) ?? (await run(faultFree)));
  const { trial, trouble, history } = judgeTrial(await run(scenario), quiet);
  if (trial.failures.length > 0) console.log(`${record.name}: ${trial.failures.join('; ')}`);
  if (trouble !== undefined) {
    record.inconclusive = (record.inconclusive ?? 0) + 1;
    console.log(`${record.name}: inconclusive, since ${trouble}`);
    return save();
  }
  quietTrials.set(key, quiet);
  const usual = quiet && withStalls(baselineOf(seenOf(quiet)), { ...NO_ALLOWANCE, stallMs: record.allowedStallMs });
  const values = valuesOf(trial, usual);
  const verdicts = judgeValues([values], ruleOf(runsOf(record.predicted, { ...NO_ALLOWANCE, ...trial.overhead })));
  const score = verdicts.map(({ trials, min, max, trialsNeeded, ...kept }) => kept);
  const steps =
    record.predicted.steps &&
    judgeSteps(scenario, { measured: trial.attempts ?? [], simulated: record.predicted.steps });
  const machine = { cores: availableParallelism(), network, congestionControl };
  Object.assign(record, {
    measuredAt: new Date().toISOString(),
    etcd: etcd.version,
    clientv3: driver?.version,
    kubernetes: kubernetes?.version,
    values,
    history,
    conditions: { ...machine, ...trial.conditions, ...trial.overhead },
    waitedForSetUp: true,
    score,
    steps,
    timeline: steps && trial.timeline,
  });
  const misses = [...score, ...(steps ?? [])].filter(({ outcome }) => outcome === 'disagrees');
  console.log(`${record.name}: ${misses.length === 0 ? 'agrees' : 'disagrees'}${history ? `, ${history}` : ''}`);
  for (const miss of misses) console.log(`  ${JSON.stringify(miss, rounded)}`);
  await save();
}

function writtenScenarios(): readonly TrialScenario[] {
  const read = (path: string) => parse(readFileSync(path, 'utf8'), { merge: true });
  if (!isFolder) return read(list);
  const files = readdirSync(list).filter((name) => name.endsWith('.yaml'));
  return files.sort().map((name) => read(join(list, name)));
}

/** How many metrics of these trials had each result: `agrees 5, disagrees 1`. */
function countsText(scored: readonly TrialRecord[]): string {
  const byOutcome = Map.groupBy(
    scored.flatMap(({ score = [] }) => score),
    ({ outcome }) => outcome,
  );
  return [...byOutcome]
    .map(([outcome, { length }]) => `${outcome} ${length}`)
    .sort()
    .join(', ');
}

if (step === 'predict') {
  for (const written of writtenScenarios().filter(({ name }) => isWanted(name))) {
    if (!records.some(({ name, scenario }) => [name, scenario?.name].includes(written.name))) await predict(written);
  }
} else {
  process.once('SIGINT', () => interruption.abort());
  try {
    const wanted = records.filter(({ name, scenario }) => isWanted(name, scenario?.name));
    for (const record of wanted) if (record.score === undefined) await measure(record);
    const scored = wanted.filter(({ score }) => score !== undefined);
    for (const record of scored) console.log(`${record.name}: ${countsText([record])}`);
    console.log(`${scored.length} of ${wanted.length} trials are scored: ${countsText(scored) || 'no metrics'}`);
  } catch (error) {
    if (!interruption.signal.aborted) throw error;
    process.exitCode = 130;
  }
}

// node scripts/wrong-simulations.ts [--cache FOLDER]
//
// Tests the rule of `etcdsim verify` as the mutants test Raft: it judges the trials of etcd in measurements/predictions/ against
// simulations that are wrong on purpose. For the scenarios with repeated elections, further runs of the right simulation stand in for
// hundreds of trials. Writes measurements/verify/wrong-simulations.json. With --cache, an interrupted study resumes; empty that folder
// when the model changes.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { judgeValues, REPLICATIONS, rangeOf, ruleOf, valuesIn } from '../src/analysis/verify/agreement.ts';
import { NO_ALLOWANCE, overheadMsOf, slowedCallers } from '../src/analysis/verify/allowance.ts';
import { type MetricValues, unitOf } from '../src/analysis/verify/observed.ts';
import { simulatedValues } from '../src/analysis/verify/simulated.ts';
import { writeWhole } from '../src/cli/output/whole-file.ts';
import type { Document } from '../src/scenario/change.ts';
import { RAW_MEASUREMENTS } from '../src/tools/reproduce/measurements.ts';
import { recordPerLine } from './record-per-line.ts';
import { parsed, type TrialRecord, type TrialScenario, type WrittenFault } from './trial-records.ts';

const { values: options } = parseArgs({ options: { cache: { type: 'string' } } });
const STAND_INS = 40;

/** Makes a scenario wrong. */
type Distortion = (document: TrialScenario) => TrialScenario;

interface WrongSimulation {
  readonly name: string;
  readonly applies: (trial: TrialRecord) => boolean;
  readonly change: Distortion;
}

const raftOf = (document: TrialScenario) => parsed(document).scenario.cluster.members[0]!.raft;

function withRaft(document: TrialScenario, raft: Document): TrialScenario {
  return { ...document, cluster: { ...document.cluster, raft: { ...document.cluster?.raft, ...raft } } };
}

function scaledTimeout(factor: number): Distortion {
  return (document) => withRaft(document, { 'election-timeout': `${factor * raftOf(document).electionTimeoutUs}us` });
}

/** Changes each setting of the network that has this name. */
function withEach(name: string, change: (value: string) => string | undefined): Distortion {
  return (document) => ({
    ...document,
    network: JSON.parse(JSON.stringify(document.network ?? {}, (key, value) => (key === name ? change(value) : value))),
  });
}

function withoutFaults(document: TrialScenario, isRemoved: (fault: WrittenFault) => boolean): TrialScenario {
  return { ...document, faults: document.faults?.filter((fault) => !isRemoved(fault)) };
}

function hasElections({ scenario: { faults = [] } }: TrialRecord): boolean {
  return faults.some(({ every, target }) => every && target === 'leader');
}

function has(pattern: RegExp): WrongSimulation['applies'] {
  return ({ scenario }) => pattern.test(JSON.stringify([scenario.network, scenario.faults]));
}

const WRONG: readonly WrongSimulation[] = [
  { name: 'election timeout halved', applies: hasElections, change: scaledTimeout(0.5) },
  { name: 'election timeout doubled', applies: hasElections, change: scaledTimeout(2) },
  {
    name: 'PreVote flipped',
    applies: has(/"action"/),
    change: (document) => withRaft(document, { 'pre-vote': !raftOf(document).preVote }),
  },
  {
    name: 'delay a fifth longer',
    applies: has(/"delay"/),
    change: withEach('delay', (text) =>
      text.replace(/[\d.]+/, (number) => `${Number((1.2 * Number(number)).toFixed(3))}`),
    ),
  },
  {
    name: 'no loss',
    applies: has(/loss"/),
    change: (document) =>
      withoutFaults(withEach('loss', () => undefined)(document), ({ action }) => action === 'packet-loss'),
  },
  { name: 'no faults', applies: has(/"action"/), change: (document) => withoutFaults(document, () => true) },
];

type Runs = readonly MetricValues[];

/** The given replications of a scenario, as the harness would have seen them in a trial. */
async function runsOf(
  document: TrialScenario,
  trial: TrialRecord,
  { from = 0, count = REPLICATIONS } = {},
): Promise<Runs> {
  const key = createHash('sha256')
    .update(JSON.stringify([document, from, count]))
    .digest('hex');
  const file = options.cache && join(options.cache, key);
  const simulate = () => {
    const { scenario } = parsed(document, slowedCallers(document, { ...NO_ALLOWANCE, overheadMs: 2 }));
    const allowance = { ...NO_ALLOWANCE, stallMs: trial.allowedStallMs };
    return Array.from({ length: count }, (_, i) => simulatedValues(scenario, from + i, allowance));
  };
  const runs: Runs = file && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : simulate();
  if (file) await writeWhole(file, JSON.stringify(runs));
  const overhead = { ...NO_ALLOWANCE, ...trial.conditions };
  const added = (metric: string) =>
    unitOf(metric) === 'ms' ? overheadMsOf(overhead, metric.split('_latency_')[0]!) : 0;
  // A simulation without faults has no recovery metric. That alone must not reveal it as wrong.
  const recovery = trial.scenario.faults?.length ? { recovery: 0 } : {};
  return runs.map((run) => ({
    ...recovery,
    ...Object.fromEntries(Object.entries(run).map(([metric, value]) => [metric, value + added(metric)])),
  }));
}

const RULE_NAMES = ['fixed', 'verify'] as const;
type RuleName = (typeof RULE_NAMES)[number];

/** Each rule returns the metrics on which a trial disagrees with the given runs. */
const RULES: Readonly<Record<RuleName, (runs: Runs) => (values: MetricValues) => string[]>> = {
  /** For comparison: the range of 20 runs plus a fixed share or amount, without the time to a new leader. */
  fixed(runs) {
    const slack = { ms: [0.1, 1], s: [0.2, 1], count: [0.35, 10] } as const;
    const isOff = ([metric, value]: [string, number]) => {
      const simulated = valuesIn(runs.slice(0, 20), metric);
      if (metric.startsWith('time_to_leader') || simulated.length === 0) return false;
      const [{ min, max }, [share, amount]] = [rangeOf(simulated), slack[unitOf(metric)]];
      return value < min - Math.max(share * min, amount) || value > max + Math.max(share * max, amount);
    };
    return (values) => Object.entries(values).flatMap((entry) => (isOff(entry) ? entry[0] : []));
  },
  verify(runs) {
    const rule = ruleOf(runs);
    return (values) =>
      judgeValues([values], rule).flatMap(({ metric, outcome }) => (outcome === 'disagrees' ? metric : []));
  },
};

/** The stand-ins, the real trials with repeated elections, and the other real trials. */
type TrialKind = 'standIns' | 'elections' | 'others';
/** For each kind of trial: how many there are, and in how many of them each rule rejects the simulation. */
type Row = { readonly simulation: string } & Partial<Record<TrialKind, Record<'trials' | RuleName, number>>>;

/** The runs of the judged simulation. If it is a wrong one, `right` has the runs of the right one. */
interface Sides {
  readonly runs: Runs;
  readonly right?: Runs;
}

const rows = new Map<string, Row>(
  ['right', ...WRONG.map(({ name }) => name)].map((simulation) => [simulation, { simulation }]),
);

/** A wrong simulation is caught only by a metric on which the right one agrees. */
function count(simulation: string, { runs, right }: Sides, kind: TrialKind, trials: Runs): void {
  if (trials.length === 0) return;
  const row = rows.get(simulation)!;
  row[kind] ??= { trials: 0, fixed: 0, verify: 0 };
  const counts = row[kind];
  for (const name of RULE_NAMES) {
    const [misses, anyway] = [RULES[name](runs), right && RULES[name](right)];
    counts[name] += trials.filter((values) => misses(values).some((of) => !anyway?.(values).includes(of))).length;
  }
  counts.trials += trials.length;
}

if (options.cache) mkdirSync(options.cache, { recursive: true });
const folder = `${RAW_MEASUREMENTS}predictions/`;
const trials = readdirSync(folder)
  .filter((name) => name.endsWith('.json'))
  .flatMap((name): TrialRecord[] => JSON.parse(readFileSync(folder + name, 'utf8')))
  .filter(({ scenario }) => scenario !== undefined && !scenario.workload.kind.startsWith('kube'));
for (const [i, trial] of trials.entries()) {
  console.error(`${i + 1} of ${trials.length}: ${trial.name}`);
  const real = trial.values === undefined ? [] : [trial.values];
  const standIns = hasElections(trial) ? await runsOf(trial.scenario, trial, { from: 1000, count: STAND_INS }) : [];
  const countAll = (simulation: string, sides: Sides) => {
    count(simulation, sides, 'standIns', standIns);
    count(simulation, sides, hasElections(trial) ? 'elections' : 'others', real);
  };
  if (real.length + standIns.length === 0) continue;
  const right = await runsOf(trial.scenario, trial);
  countAll('right', { runs: right });
  for (const { name, applies, change } of WRONG) {
    if (applies(trial)) countAll(name, { runs: await runsOf(change(trial.scenario), trial), right });
  }
}
await writeWhole(`${RAW_MEASUREMENTS}verify/wrong-simulations.json`, recordPerLine([...rows.values()]));
console.log(recordPerLine([...rows.values()]));

// node scripts/calibrated-start-ups.ts measure SCENARIO.yaml... [--etcd FILE]
// node scripts/calibrated-start-ups.ts judge SCENARIO.yaml...
//
// Tests the CPU calibration of `etcdsim verify`; measurements/calibrated-start-ups/README.md has the method.
// `measure` runs `verify` on each scenario, and stores the real trial in SCENARIO.json. `judge` adds three judgements of that trial:
// with the calibration, without it, and with half of the delay. It then writes results.md to the folder of the first scenario.
// Neither step overwrites what is stored, so after Ctrl-C the same command resumes. Run `npm run build` first.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { judgeValues, type MetricVerdict, REPLICATIONS, ruleOf } from '../src/analysis/verify/agreement.ts';
import type { MetricValues } from '../src/analysis/verify/observed.ts';
import { simulatedValues } from '../src/analysis/verify/simulated.ts';
import { writeWhole } from '../src/cli/output/whole-file.ts';
import { changed, type Document } from '../src/scenario/change.ts';
import { inspectMachine } from '../src/tools/verify/machine.ts';
import { type CpuCalibration, planOf } from '../src/tools/verify/plan.ts';
import { rounded } from './trial-records.ts';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
/** An inconclusive trial is repeated once. */
const MAX_ATTEMPTS = 2;
const SHOWN_METRICS = ['serving', 'readyz', 'total'];

/** One real trial, as `verify` has reported it. */
interface StartUp {
  readonly machine: Readonly<Record<'etcd' | 'kubernetes' | 'network', string>>;
  readonly calibration: CpuCalibration;
  readonly measured: MetricValues;
  /** The reason; null if the trial is conclusive. */
  readonly inconclusive: string | null;
  readonly failures: readonly string[];
  readonly conditions: unknown;
  readonly scenario: Document & {
    readonly name: string;
    readonly network: { readonly members: { readonly egress: { readonly delay: string } } };
  };
}

interface Judgement {
  readonly agrees: boolean;
  /** The names of the metrics that disagree. */
  readonly disagrees: readonly string[];
  readonly metrics: Readonly<Record<string, Pick<MetricVerdict, 'simulated' | 'from' | 'to'>>>;
}

/** The `control` has half of the delay. */
type JudgedStartUp = StartUp & Readonly<Record<'calibrated' | 'uncalibrated' | 'control', Judgement>>;

const { values: options, positionals } = parseArgs({ options: { etcd: { type: 'string' } }, allowPositionals: true });
const [step = '', ...files] = positionals;
if (!['measure', 'judge'].includes(step) || files.length === 0 || !files.every((file) => file.endsWith('.yaml'))) {
  console.error('usage: node scripts/calibrated-start-ups.ts measure|judge SCENARIO.yaml... [--etcd FILE]');
  process.exit(2);
}

const recordFileOf = (file: string): string => file.replace(/yaml$/, 'json');
const readJson = <Content>(file: string): Content => JSON.parse(readFileSync(file, 'utf8'));

/** Writes one line per field. */
function save(file: string, record: object): Promise<void> {
  const lines = Object.entries(record).map(([key, value]) => `"${key}": ${JSON.stringify(value, rounded)}`);
  return writeWhole(recordFileOf(file), `{\n${lines.join(',\n')}\n}\n`);
}

/** Runs `verify` once. It needs only one simulated run, since `judge` makes the others. */
function verifyOnce(file: string): StartUp {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-start-up-'));
  try {
    const etcd = options.etcd === undefined ? [] : ['--etcd', options.etcd];
    const args = [MAIN, 'verify', file, '--replications', '1', '--out', out, ...etcd];
    const { status } = spawnSync(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit'] });
    if (status !== 0 && status !== 1) throw new Error(`etcdsim verify ${file} ended with exit code ${status}`);
    const { etcd: etcdVersion, kubernetes, network } = readJson<StartUp['machine']>(join(out, 'manifest.json'));
    type TrialFile = Pick<StartUp, 'conditions' | 'failures'> & { values: MetricValues; inconclusive?: string };
    const { values, inconclusive = null, conditions, failures } = readJson<TrialFile>(join(out, 'trial-1/trial.json'));
    return {
      machine: { etcd: etcdVersion, kubernetes, network },
      calibration: readJson(join(out, 'cpu-calibration.json')),
      measured: values,
      inconclusive,
      failures,
      conditions,
      scenario: parse(readFileSync(join(out, 'scenario.yaml'), 'utf8')),
    };
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

async function measure(file: string): Promise<void> {
  if (existsSync(recordFileOf(file))) return;
  // `verify` would run the scenario on whichever release it finds.
  const wanted: string = parse(readFileSync(file, 'utf8')).workload.version;
  const { version } = inspectMachine({ ...options, hasKubernetes: true }).kubernetes!;
  if (!version.startsWith(`${wanted}.`))
    throw new Error(`${file} needs Kubernetes ${wanted}, but the PATH has ${version}`);

  const attempts = [verifyOnce(file)];
  while (attempts.at(-1)!.inconclusive !== null && attempts.length < MAX_ATTEMPTS) attempts.push(verifyOnce(file));
  const trial = attempts.pop()!;
  const discarded = attempts.map(({ calibration, measured, inconclusive }) => ({
    calibration,
    measured,
    inconclusive,
  }));
  await save(file, { ...trial, discarded });
  const doubt = trial.inconclusive === null ? '' : `; inconclusive, since ${trial.inconclusive}`;
  console.log(`${file}: speed ${trial.calibration.speed}; ${timesText((name) => trial.measured[name]!)} s${doubt}`);
}

/** Judges a trial against the simulated runs of a changed scenario. */
function judgement({ scenario: document, measured, inconclusive, failures }: StartUp, changes: Document): Judgement {
  const { scenario } = planOf(changed(document, changes), []);
  const runs = Array.from({ length: REPLICATIONS }, (_, replication) => simulatedValues(scenario, replication));
  const verdicts = judgeValues([measured], ruleOf(runs));
  const disagrees = verdicts.filter(({ outcome }) => outcome === 'disagrees').map(({ metric }) => metric);
  const isValid = inconclusive === null && failures.length === 0;
  return {
    agrees: isValid && disagrees.length === 0 && verdicts.some(({ outcome }) => outcome === 'agrees'),
    disagrees,
    metrics: Object.fromEntries(verdicts.map(({ metric, simulated, from, to }) => [metric, { simulated, from, to }])),
  };
}

async function judge(file: string): Promise<JudgedStartUp> {
  const record = readJson<StartUp | JudgedStartUp>(recordFileOf(file));
  if ('control' in record) return record;
  const delayMs = Number.parseFloat(record.scenario.network.members.egress.delay);
  const judged = {
    ...record,
    calibrated: judgement(record, {}),
    uncalibrated: judgement(record, { 'cluster.client-cpu': undefined }),
    control: judgement(record, { 'network.members.egress.delay': `${delayMs / 2}ms` }),
  };
  await save(file, judged);
  return judged;
}

const timesText = (secondsOf: (metric: string) => number): string =>
  SHOWN_METRICS.map((name) => secondsOf(name).toFixed(1)).join(', ');

function resultsPage(records: readonly JudgedStartUp[]): string {
  const cell = ({ inconclusive }: StartUp, { agrees, disagrees, metrics }: Judgement) => {
    let result = agrees ? 'agrees' : `**disagrees** on ${disagrees.map((name) => `\`${name}\``).join(', ')}`;
    if (inconclusive !== null) result = 'inconclusive';
    return `${timesText((name) => metrics[name]!.simulated)}: ${result}`;
  };
  const rows = records.map((record) => {
    const { scenario, calibration, measured, calibrated, uncalibrated, control } = record;
    const judged = [calibrated, uncalibrated].map((each) => cell(record, each));
    const controlText = `${control.metrics['total']!.simulated.toFixed(1)}: ${control.disagrees.length > 0 ? 'rejected' : '**accepted**'}`;
    return `| ${[scenario.name, calibration.speed, timesText((name) => measured[name]!), ...judged, controlText].join(' | ')} |`;
  });
  const count = (holds: (record: JudgedStartUp) => boolean) => `${records.filter(holds).length} of ${records.length}`;
  const releases = (program: 'etcd' | 'kubernetes') =>
    [...new Set(records.map(({ machine }) => machine[program]))].join(' and ');
  return `# Results

\`scripts/calibrated-start-ups.ts\` writes this page. [The README](README.md) has the method.

The trials ran Kubernetes ${releases('kubernetes')} on etcd ${releases('etcd')}. With the calibration, ${count(({ calibrated }) => calibrated.agrees)} agree. Without it, ${count(({ uncalibrated }) => uncalibrated.agrees)} agree. Half of the delay is rejected in ${count(({ control }) => control.disagrees.length > 0)}.

Each triple is \`serving\`, \`readyz\` and \`total\`, in seconds. A simulated value is the median of ${REPLICATIONS} runs.

| start-up | speed | measured | calibrated | uncalibrated | \`total\` at half of the delay |
|---|---|---|---|---|---|
${rows.join('\n')}
`;
}

if (step === 'measure') {
  for (const file of files) await measure(file);
} else {
  const records = [];
  for (const file of files) records.push(await judge(file));
  const page = resultsPage(records);
  await writeWhole(join(dirname(files[0]!), 'results.md'), page);
  console.log(page);
}

/*
 * Audits what etcdsim prints about drawn scenarios: it checks each sentence against the single requests, the events, and reruns.
 * README.md describes the method. A *family* is one kind of output, such as verdicts.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { range } from 'd3-array';
import type { Build } from './build.ts';
import { causeRules } from './cause-rules.ts';
import { type CellEvidence, comparisonRules } from './comparison-rules.ts';
import { DELAY, type DrawnComparison, drawComparison, drawDrills, drawScenario } from './draw.ts';
import { auditDrillTable, type DrillEvidence, drillRules } from './drill-rules.ts';
import type { Evidence } from './evidence.ts';
import { FaultNames } from './fault-names.ts';
import { type Context, observedRules } from './observed-rules.ts';
import { planRules } from './plan-rules.ts';
import { type AuditedSentence, auditText } from './rules.ts';

export interface Audit {
  /** What is needed to see the output again: a scenario file, and perhaps a command. */
  readonly input: string;
  readonly sentences: readonly AuditedSentence[];
}

/** @param isPlan limits the experiments, so that the verdict goes through the faults step by step */
export function auditVerdict(build: Build, scenario: string, { isPlan = false } = {}): Audit {
  const runs = build.runsOf(scenario);
  // Testing each fault alone and all faults but one, with two seeds, takes 3 + 4 n runs.
  const budget = isPlan ? (2 + 4 * runs.allFaults.length) * runs.with(runs.allFaults).cost : Number.POSITIVE_INFINITY;
  const [observed, cause] = build.verdictOf(scenario, budget);
  const context: Context = { subject: [], slowLimit: undefined };
  const names = new FaultNames(runs);
  return {
    input: scenario,
    sentences: [
      ...auditText(observed, observedRules(runs, context)),
      ...auditText(cause, [...(isPlan ? planRules(runs, names) : []), ...causeRules(runs, names, context)]),
    ],
  };
}

const REPLICATIONS = { drill: 3, comparison: 5 };
const PINGS = { 'client.keepalive-time': '30s', 'client.keepalive-timeout': '10s' };

/** Saves a scenario in a new folder, which is deleted afterwards. */
async function withFile<Result>(
  scenario: string,
  use: (file: string, folder: string) => Promise<Result>,
): Promise<Result> {
  const folder = mkdtempSync(join(tmpdir(), 'audit-'));
  try {
    writeFileSync(join(folder, 'scenario.yaml'), scenario);
    return await use(join(folder, 'scenario.yaml'), folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A command's output without its tables, which are the paragraphs with aligned columns. */
function proseOf(output: string): string {
  const paragraphs = output.split('\n\n').filter((paragraph) => !/\S {2,}\S/.test(paragraph));
  return paragraphs.map((paragraph) => paragraph.replace(/\s+/g, ' ')).join('\n');
}

function replicate(
  build: Build,
  scenario: string,
  { set, count }: { set: Record<string, string>; count: number },
): readonly Evidence[] {
  const runs = build.runsOf(scenario, set);
  return range(count).map((replication) => runs.with(runs.allFaults, replication));
}

export function auditDrills(build: Build, scenario: string, failures: readonly string[]): Promise<Audit> {
  const options = ['--failures', failures.join(), '--replications', String(REPLICATIONS.drill)];
  return withFile(scenario, async (file, folder) => {
    const out = join(folder, 'out');
    const output = await build.print('drill', file, ...options, '--out', out);
    const [rows, manifest] = ['drill.json', 'manifest.json'].map((name) =>
      JSON.parse(readFileSync(join(out, name), 'utf8')),
    );

    // A drill counts the calls that somebody waits for.
    const runsWith = (set: Record<string, string>): readonly Evidence[] =>
      replicate(build, scenario, { set, count: REPLICATIONS.drill }).map((run) => ({
        ...run,
        requests: run.requests.filter(({ isAwaited }) => isAwaited),
      }));
    const drills = (manifest.failures as { set: { path: string; value: string }[] }[]).map(
      ({ set: all }, i): DrillEvidence => {
        // Of the drill's settings, only its faults and its length are taken over.
        const own = all.filter(({ path }) => path === 'faults' || path === 'stop.after');
        const set = Object.fromEntries(own.map(({ path, value }) => [path, value]));
        let withPings: readonly Evidence[] | undefined;
        return { ...rows[i], runs: runsWith(set), withPings: () => (withPings ??= runsWith({ ...set, ...PINGS })) };
      },
    );
    const quiet = runsWith({ 'stop.after': '20s' });
    return {
      input: `${scenario} with drill ${options.join(' ')}`,
      sentences: [
        ...auditDrillTable(output.split('\n'), drills, quiet[0]!),
        ...auditText(proseOf(output), drillRules(drills, quiet)),
      ],
    };
  });
}

export function auditComparison(build: Build, { scenario, command, axis, delays }: DrawnComparison): Promise<Audit> {
  const axes = [
    `${axis.path}=${Object.keys(axis.labels)}`,
    ...(delays.length > 0 ? [`${DELAY}=${delays.map((ms) => `${ms}ms`)}`] : []),
  ];
  const options = [...axes.flatMap((each) => ['--vary', each]), '--replications', String(REPLICATIONS.comparison)];
  return withFile(scenario, async (file) => {
    const output = await build.print(command, file, ...options);
    const cells = Object.entries(axis.labels).flatMap(([value, label]) =>
      (delays.length > 0 ? delays : [undefined]).map((ms): CellEvidence => {
        const set = { [axis.path]: value, ...(ms !== undefined && { [DELAY]: `${ms}ms` }) };
        return {
          label,
          delay: ms === undefined ? '' : `${ms} ms`,
          runs: replicate(build, scenario, { set, count: REPLICATIONS.comparison }),
        };
      }),
    );
    return {
      input: `${scenario} with ${command} ${options.join(' ')}`,
      sentences: auditText(proseOf(output), comparisonRules(cells)),
    };
  });
}

/** Each function draws the scenario with a name, and audits its output. */
export const FAMILIES = {
  verdicts: async (build, name) => auditVerdict(build, drawScenario(name, [0, 1, 1, 1, 1, 2, 2, 2, 2, 3])),
  plans: async (build, name) => auditVerdict(build, drawScenario(name, [5, 6]), { isPlan: true }),
  drills: (build, name) => auditDrills(build, ...drawDrills(name)),
  comparisons: (build, name) => auditComparison(build, drawComparison(name)),
} satisfies Readonly<Record<string, (build: Build, name: string) => Promise<Audit>>>;

export type Family = keyof typeof FAMILIES;

export function failedSentences({ sentences }: Audit): readonly AuditedSentence[] {
  return sentences.filter(({ result }) => result === 'false' || result === 'unchecked');
}

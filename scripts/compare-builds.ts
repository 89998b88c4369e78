/*
 * node scripts/compare-builds.ts OLD [NEW] [--part NAME]... [--count 300] [--pairs 60] [--sweeps 60] [--drills 40] [--seed 1]
 *     [--replications 4] [--only TRAIT]... [--metrics REGEXP] [--inputs FOLDER]... [--out FOLDER]
 *
 * Shows the side effects of a change, by doing the same work with two builds. `--part` selects among these parts:
 * - `metrics` runs random scenarios, and groups the changed exit codes, and the metrics that moved beyond the spread between seeds.
 * - `winners` compares random and fixed pairs of designs, and groups the metrics whose winner changed.
 * - `headlines` sweeps one or two axes, and groups the changes to the metric, the compared axis, the winners and the advice.
 * - `drills` drills one failure per scenario, and groups the measures that moved, and the all-clears that came or went.
 * - `twins` imports the repository's fixtures and everything below `--inputs`, and lists the changes to each twin and diagnosis.
 *
 * OLD and NEW are the folders of two built checkouts, from 2.0.0 on; NEW is this one by default.
 * `--only network=zones` keeps the scenarios with that trait, and `--out` saves the scenarios that changed.
 * Runs are cached, so a second call simulates only what is new.
 * The exit code is 1 if anything changed.
 */

import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { stringify } from 'yaml';
import type * as Assertions from '../src/analysis/judging/assertions.ts';
import type * as Comparison from '../src/analysis/judging/comparison.ts';
import type * as Judgement from '../src/analysis/judging/judgement.ts';
import { UsageError } from '../src/cli/failure.ts';
import type { RunResult } from '../src/index.ts';
import { type Build, importModules, loadBuild } from './comparing/build.ts';
import type { Case, CommandCase, WrittenScenario } from './comparing/case.ts';
import { type Change, type ComparedCase, changesBetween, type Outcome, reportLines } from './comparing/changes.ts';
import { commandLineOf } from './comparing/command-line.ts';
import { drawScenario, FIXED_SCENARIOS } from './comparing/draw.ts';
import { changedDrill, drawDrill, drillOutcomeOf, FIXED_DRILLS } from './comparing/drills.ts';
import { changedHeadline, drawOverloadedSweep, drawSweep, FIXED_SWEEPS, headlineOf } from './comparing/headlines.ts';
import { conclusionsOf, differencesBetween, fixedInputs, type Importer, inputsBelow } from './comparing/twins.ts';
import {
  changedWinners,
  type DesignPair,
  drawPair,
  FIXED_PAIRS,
  type PairRuns,
  winnersOf,
} from './comparing/winners.ts';

/** One value for each of the two builds. */
type Both<Value> = readonly [before: Value, after: Value];

/** Each part prints its report, and says whether anything changed. */
const PARTS: Readonly<Record<string, (builds: Both<Build>) => Promise<boolean>>> = {
  metrics: compareMetrics,
  winners: compareWinners,
  headlines: compareHeadlines,
  drills: compareDrills,
  twins: compareTwins,
};

/** The metrics that are compared by default. The others mostly repeat what these show; `--metrics .` compares all. */
const MAIN_METRICS = [
  'wait_(mean|p99)|errors|unanswered|operations|throughput|longest_gap|failed_(request|api_call)_share',
  'no_writes|leader_changes|peer_sent|database_m1|operation_time_.*|not_injected.*',
  'total|rollout|pod_start_.*|pods_never_started|nodes_not_ready|api_calls_failed|user_latency_(mean|p99)|user_calls_failed',
];

/** With `--only`, the maximum number of draws per requested scenario. */
const MAX_DRAWS = 2000;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string', default: '300' },
    pairs: { type: 'string', default: '60' },
    sweeps: { type: 'string', default: '60' },
    drills: { type: 'string', default: '40' },
    part: { type: 'string', multiple: true, default: Object.keys(PARTS) },
    inputs: { type: 'string', multiple: true, default: [] },
    seed: { type: 'string', default: '1' },
    replications: { type: 'string', default: '4' },
    only: { type: 'string', multiple: true, default: [] },
    metrics: { type: 'string', default: `^(${MAIN_METRICS.join('|')})$` },
    out: { type: 'string' },
  },
});

/** Does the same work for the old build, and then for the new one. */
async function withBoth<From, To>(
  [before, after]: Both<From>,
  work: (each: From) => To | Promise<To>,
): Promise<Both<To>> {
  return [await work(before), await work(after)];
}

function runsOf(
  { library }: Build,
  scenario: WrittenScenario,
  replications = Number(options.replications),
): (RunResult & { readonly replication: number })[] {
  // Omit the assertions: the library would warn that it does not check them. `outcomeOf` checks them instead.
  const parsed = library.parseScenario(stringify({ ...scenario, expect: undefined }));
  return Array.from({ length: replications }, (_, replication) => ({
    ...library.runScenario(parsed, { replication }).result,
    replication,
  }));
}

/** A build with the functions that check assertions. */
type JudgingBuild = Build & typeof Assertions & typeof Judgement;

/** The metrics of all replications, and the exit code that `etcdsim sweep` would return for them. */
function outcomeOf(build: JudgingBuild, scenario: WrittenScenario): Outcome {
  try {
    const runs = runsOf(build, scenario);
    const hasFailed = scenario.expect?.some((text) => {
      const assertion = build.readAssertion(text, { failures: [] });
      if ('expected' in assertion) throw new Error(`${text}: expected ${assertion.expected}`);
      return build.failedRuns(assertion, runs).length > 0;
    });
    const names = [...new Set(runs.flatMap(({ metrics }) => Object.keys(metrics)))].filter((name) =>
      name.match(options.metrics),
    );
    const values = Object.fromEntries(names.map((name) => [name, runs.map(({ metrics }) => metrics[name]?.value)]));
    return { exitCode: hasFailed ? 1 : 0, values };
  } catch (error) {
    return { exitCode: error instanceof build.library.InvalidScenario ? 2 : 3, values: {} };
  }
}

function isSelected({ traits }: Case): boolean {
  return options.only.every((trait) => traits.includes(trait));
}

/** The first `count` random scenarios that `--only` selects. @param extend turns a drawn scenario into a case */
function drawCases<Extended extends Case>(
  [oldBuild]: Both<Build>,
  count: number,
  extend: (drawn: Case) => Extended,
): Extended[] {
  const balancers = oldBuild.library.balancers.map(({ name }) => name);
  const cases: Extended[] = [];
  for (let number = 1; cases.length < count && number <= count * MAX_DRAWS; number++) {
    const drawn = extend(drawScenario(`drawn-${options.seed}-${number}`, balancers));
    if (isSelected(drawn)) cases.push(drawn);
  }
  return cases;
}

/**
 * Prints the grouped changes of scenarios, pairs of designs, sweeps or drills, and saves those that changed.
 *
 * @param changesOf gives the changes of one case; undefined if the case could not run
 */
async function compareCases<Compared extends Case & Partial<DesignPair & CommandCase>>(
  cases: readonly Compared[],
  noun: string,
  changesOf: (each: Compared) => Promise<Change[] | undefined>,
): Promise<boolean> {
  if (cases.length === 0)
    throw new UsageError(
      `--only: no ${noun} have ${options.only.join(' and ')}`,
      'scripts/comparing/ has the traits; see also --part',
    );
  const results: ComparedCase[] = [];
  let notRun = 0;
  for (const each of cases) {
    const { scenario, alternative, traits } = each;
    const changes = await changesOf(each);
    if (changes === undefined) notRun++;
    results.push({ name: scenario.name, traits, changes: changes ?? [] });
    if (changes !== undefined && changes.length > 0 && options.out !== undefined) {
      mkdirSync(options.out, { recursive: true });
      const designs = alternative ? [scenario, { ...alternative, name: `${scenario.name}-alternative` }] : [scenario];
      const comment = each.options === undefined ? '' : `# Options: ${each.options.join(' ')}\n`;
      for (const design of designs)
        writeFileSync(join(options.out, `${design.name}.yaml`), comment + stringify(design));
    }
    if (results.length % 25 === 0) console.error(`${results.length} of ${cases.length} ${noun}`);
  }
  if (notRun > 0) console.error(`warning: ${notRun} ${noun} ran with neither build`);
  console.log(reportLines(results, noun).join('\n'));
  return results.some(({ changes }) => changes.length > 0);
}

async function compareMetrics(builds: Both<Build>): Promise<boolean> {
  const modules = ['analysis/judging/assertions', 'analysis/judging/judgement'];
  const judging = await withBoth(builds, async (build) => ({
    ...build,
    ...(await importModules<typeof Assertions & typeof Judgement>(build, modules)),
  }));
  const scenarios = [
    ...FIXED_SCENARIOS.filter(isSelected),
    ...drawCases(builds, Number(options.count), (drawn) => drawn),
  ];
  return compareCases(scenarios, 'scenarios', async ({ scenario }) => {
    const [before, after] = await withBoth(judging, (build) => outcomeOf(build, scenario));
    return before.exitCode > 1 && before.exitCode === after.exitCode ? undefined : changesBetween(before, after);
  });
}

/** The runs of both designs; undefined if the build cannot run one of them. */
function runsOfPair(build: Build, { scenario, alternative, replications }: DesignPair): PairRuns | undefined {
  try {
    return { runs: runsOf(build, scenario, replications), alternativeRuns: runsOf(build, alternative, replications) };
  } catch {
    return undefined;
  }
}

async function compareWinners(builds: Both<Build>): Promise<boolean> {
  const rules = await withBoth(builds, (build) =>
    importModules<typeof Comparison>(build, ['analysis/judging/comparison']),
  );
  const pairs = [...FIXED_PAIRS.filter(isSelected), ...drawCases(builds, Number(options.pairs), drawPair)];
  return compareCases(pairs, 'pairs of designs', async (pair) => {
    const [before, after] = await withBoth(builds, (build) => runsOfPair(build, pair));
    if (!before && !after) return undefined;
    if (!before || !after) return [{ kind: `only the ${before ? 'old' : 'new'} build runs`, size: 1, detail: '' }];
    return changedWinners(winnersOf(rules[0], before), winnersOf(rules[1], after), options.metrics);
  });
}

interface CommandComparison<Conclusion> {
  readonly command: string;
  readonly cases: readonly CommandCase[];
  /** Gets the command's output, and a function that repeats the command with further options. */
  readonly conclude: (
    text: string,
    outputWith: (...more: string[]) => Promise<string>,
  ) => Conclusion | Promise<Conclusion>;
  readonly changesOf: (before: Conclusion, after: Conclusion) => Change[];
}

/** Compares what a command concludes with the two builds. */
async function compareCommand<Conclusion>(
  builds: Both<Build>,
  { command, cases, conclude, changesOf }: CommandComparison<Conclusion>,
): Promise<boolean> {
  const commandLines = await withBoth(builds, ({ folder }) => commandLineOf(folder));
  return compareCases(cases, `${command}s`, async ({ scenario, options: own }) => {
    const [before, after] = await withBoth(commandLines, async (etcdsim) => {
      const { exitCode, text } = await etcdsim(command, scenario, own);
      const outputWith = async (...more: string[]) => (await etcdsim(command, scenario, [...own, ...more])).text;
      return { exitCode, conclusion: exitCode > 1 ? undefined : await conclude(text, outputWith) };
    });
    if (before.exitCode !== after.exitCode)
      return [{ kind: `exit code ${before.exitCode} becomes ${after.exitCode}`, size: 1, detail: '' }];
    if (before.conclusion === undefined || after.conclusion === undefined) return undefined;
    return changesOf(before.conclusion, after.conclusion);
  });
}

function compareHeadlines(builds: Both<Build>): Promise<boolean> {
  const count = Number(options.sweeps);
  const overloaded = Array.from({ length: Math.ceil(count / 10) }, (_, i) => drawOverloadedSweep(i + 1));
  const cases = [...[...FIXED_SWEEPS, ...overloaded].filter(isSelected), ...drawCases(builds, count, drawSweep)];
  return compareCommand(builds, { command: 'sweep', cases, conclude: headlineOf, changesOf: changedHeadline });
}

function compareDrills(builds: Both<Build>): Promise<boolean> {
  const cases = [...FIXED_DRILLS.filter(isSelected), ...drawCases(builds, Number(options.drills), drawDrill)];
  return compareCommand(builds, {
    command: 'drill',
    cases,
    conclude: async (text, outputWith) => drillOutcomeOf({ text, json: await outputWith('--format', 'json') }),
    changesOf: changedDrill,
  });
}

async function compareTwins(builds: Both<Build>): Promise<boolean> {
  const modules = ['tools/import/sources/files', 'tools/import/imported', 'tools/import/explain/diagnosis'];
  const [before, after] = await withBoth(builds, (build) => importModules<Importer>(build, modules));
  const inputs = [...fixedInputs(), ...options.inputs.flatMap(inputsBelow)];
  let changed = 0;
  for (const input of inputs) {
    const differences = differencesBetween(conclusionsOf(before, input), conclusionsOf(after, input));
    if (differences.length === 0) continue;
    changed++;
    console.log([input.name, ...differences].join('\n  '));
  }
  console.log(`${changed} of ${inputs.length} imports changed`);
  return changed > 0;
}

/** @throws UsageError */
function readArguments(): Both<string> {
  const [oldFolder, newFolder = fileURLToPath(new URL('..', import.meta.url))] = positionals;
  if (oldFolder === undefined)
    throw new UsageError(
      'expected the folder of the earlier build',
      'git worktree add ../old COMMIT && npm ci --prefix ../old',
    );
  for (const name of ['count', 'pairs', 'sweeps', 'drills', 'replications'] as const) {
    if (!/^[1-9]\d*$/.test(options[name]))
      throw new UsageError(`--${name}: expected a whole number, found ${options[name]}`, `write --${name} 10`);
  }
  for (const part of options.part) {
    if (!Object.hasOwn(PARTS, part))
      throw new UsageError(
        `--part: expected one of ${Object.keys(PARTS).join(', ')}, found ${part}`,
        'write --part twins',
      );
  }
  for (const folder of options.inputs) {
    if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory())
      throw new UsageError(
        `--inputs: expected a folder, found ${folder}`,
        'each file and folder in it is imported on its own',
      );
  }
  return [oldFolder, newFolder];
}

try {
  const builds = await withBoth(readArguments(), loadBuild);
  for (const part of options.part) if (await PARTS[part]!(builds)) process.exitCode = 1;
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`error: ${error.message}\nhint: ${error.hint}`);
  process.exitCode = 2;
}

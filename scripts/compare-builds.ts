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
 * OLD and NEW are the folders of two built checkouts, from 1.1.0 on (for `winners`, from 1.2.0 on; for `headlines` and
 * `drills`, from 1.6.0 on); NEW is this one by default.
 * `--only network=zones` keeps the scenarios with that trait, and `--out` saves the scenarios that changed.
 * Runs are cached, so a second call simulates only what is new.
 * The exit code is 1 if anything changed.
 */

import { existsSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { stringify } from 'yaml';
import { changesBetween, reportLines } from './comparing/changes.ts';
import { commandLineOf } from './comparing/command-line.ts';
import { drawScenario, FIXED_SCENARIOS } from './comparing/draw.ts';
import { changedDrill, drawDrill, drillOutcomeOf, FIXED_DRILLS } from './comparing/drills.ts';
import { changedHeadline, drawOverloadedSweep, drawSweep, FIXED_SWEEPS, headlineOf } from './comparing/headlines.ts';
import { conclusionsOf, differencesBetween, fixedInputs, inputsBelow } from './comparing/twins.ts';
import { changedWinners, drawPair, FIXED_PAIRS, winnersOf } from './comparing/winners.ts';

/** Each part has the modules that it needs from a build, and a function that prints its report and says whether anything changed. */
const PARTS = {
  metrics: { modules: ['analysis/judging/assertions', 'analysis/judging/judgement'], compare: compareMetrics },
  winners: { modules: ['analysis/judging/comparison'], compare: compareWinners },
  headlines: { modules: [], compare: compareHeadlines },
  drills: { modules: [], compare: compareDrills },
  twins: {
    modules: ['tools/import/sources/files', 'tools/import/imported', 'tools/import/explain/diagnosis'],
    compare: compareTwins,
  },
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

function refuse(problem, hint) {
  console.error(`error: ${problem}\nhint: ${hint}`);
  process.exit(2);
}

/** Loads a build's library, and the modules of its command line that the selected parts need. */
async function loadBuild(folder) {
  const library = resolve(folder, 'dist/program/library.cjs');
  if (!existsSync(library)) refuse(`${folder}: expected a built checkout, found no dist/program`, 'run npm ci there');
  const build = { ...createRequire(import.meta.url)(library), folder };
  for (const part of options.part) {
    for (const name of PARTS[part].modules) {
      // Up to 1.9.0, analysis/ was part of run/.
      const file = [name, name.replace('analysis/', 'run/')]
        .map((each) => resolve(folder, `dist/${each}.js`))
        .find(existsSync);
      if (file === undefined) refuse(`${folder}: expected dist/${name}.js`, `use --part to leave out ${part}`);
      Object.assign(build, await import(pathToFileURL(file)));
    }
  }
  return build;
}

function runsOf(build, scenario, replications = Number(options.replications)) {
  // Omit the assertions: the library would warn that it does not check them. `outcomeOf` checks them instead.
  const parsed = build.parseScenario(stringify({ ...scenario, expect: undefined }));
  return Array.from({ length: replications }, (_, replication) => ({
    ...build.runScenario(parsed, { replication }).result,
    replication,
  }));
}

/** The metrics of all replications, and the exit code that `etcdsim sweep` would return for them. */
function outcomeOf(build, scenario) {
  try {
    const runs = runsOf(build, scenario);
    const hasFailed = scenario.expect.some(
      (text) => build.failedRuns(build.readAssertion(text, { failures: [] }), runs).length > 0,
    );
    const names = [...new Set(runs.flatMap(({ metrics }) => Object.keys(metrics)))].filter((name) =>
      name.match(options.metrics),
    );
    const values = Object.fromEntries(names.map((name) => [name, runs.map(({ metrics }) => metrics[name]?.value)]));
    return { exitCode: hasFailed ? 1 : 0, values };
  } catch (error) {
    return { exitCode: error instanceof build.InvalidScenario ? 2 : 3, values: {} };
  }
}

function isSelected({ traits }) {
  return options.only.every((trait) => traits.includes(trait));
}

/** The first `count` random scenarios that `--only` selects. @param extend turns a drawn scenario into a case */
function drawCases([oldBuild], count, extend = (drawn) => drawn) {
  const balancers = oldBuild.balancers.map(({ name }) => name);
  const cases = [];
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
async function compareCases(cases, noun, changesOf) {
  if (cases.length === 0)
    refuse(
      `--only: no ${noun} have ${options.only.join(' and ')}`,
      'scripts/comparing/ has the traits; see also --part',
    );
  const results = [];
  let notRun = 0;
  for (const each of cases) {
    const { scenario, alternative, traits } = each;
    const changes = await changesOf(each);
    if (changes === undefined) notRun++;
    results.push({ name: scenario.name, traits, changes: changes ?? [] });
    if (changes?.length > 0 && options.out !== undefined) {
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

function compareMetrics(builds) {
  const scenarios = [...FIXED_SCENARIOS.filter(isSelected), ...drawCases(builds, Number(options.count))];
  return compareCases(scenarios, 'scenarios', ({ scenario }) => {
    const [before, after] = builds.map((build) => outcomeOf(build, scenario));
    return before.exitCode > 1 && before.exitCode === after.exitCode ? undefined : changesBetween(before, after);
  });
}

/** The runs of both designs; undefined if the build cannot run one of them. */
function runsOfPair(build, { scenario, alternative, replications }) {
  try {
    return { runs: runsOf(build, scenario, replications), alternativeRuns: runsOf(build, alternative, replications) };
  } catch {
    return undefined;
  }
}

function compareWinners(builds) {
  const pairs = [...FIXED_PAIRS.filter(isSelected), ...drawCases(builds, Number(options.pairs), drawPair)];
  return compareCases(pairs, 'pairs of designs', (pair) => {
    const [before, after] = builds.map((build) => runsOfPair(build, pair));
    if (!before && !after) return undefined;
    if (!before || !after) return [{ kind: `only the ${before ? 'old' : 'new'} build runs`, size: 1, detail: '' }];
    return changedWinners(winnersOf(builds[0], before), winnersOf(builds[1], after), options.metrics);
  });
}

/**
 * Compares what a command concludes with the two builds.
 *
 * @param conclude gets the command's output, and a function that repeats the command with further options
 * @param changesOf compares two conclusions
 */
function compareCommand(builds, { command, cases, conclude, changesOf }) {
  const commandLines = builds.map(({ folder }) => commandLineOf(folder));
  return compareCases(cases, `${command}s`, async ({ scenario, options: own }) => {
    const outcomes = [];
    for (const etcdsim of commandLines) {
      const { exitCode, text } = await etcdsim(command, scenario, own);
      const outputWith = async (...more) => (await etcdsim(command, scenario, [...own, ...more])).text;
      outcomes.push({ exitCode, conclusion: exitCode > 1 ? undefined : await conclude(text, outputWith) });
    }
    const [before, after] = outcomes;
    if (before.exitCode !== after.exitCode)
      return [{ kind: `exit code ${before.exitCode} becomes ${after.exitCode}`, size: 1, detail: '' }];
    return before.conclusion && changesOf(before.conclusion, after.conclusion);
  });
}

function compareHeadlines(builds) {
  const count = Number(options.sweeps);
  const overloaded = Array.from({ length: Math.ceil(count / 10) }, (_, i) => drawOverloadedSweep(i + 1));
  const cases = [...[...FIXED_SWEEPS, ...overloaded].filter(isSelected), ...drawCases(builds, count, drawSweep)];
  return compareCommand(builds, { command: 'sweep', cases, conclude: headlineOf, changesOf: changedHeadline });
}

function compareDrills(builds) {
  const cases = [...FIXED_DRILLS.filter(isSelected), ...drawCases(builds, Number(options.drills), drawDrill)];
  const conclude = async (text, outputWith) => drillOutcomeOf({ text, json: await outputWith('--format', 'json') });
  return compareCommand(builds, { command: 'drill', cases, conclude, changesOf: changedDrill });
}

function compareTwins(builds) {
  const inputs = [...fixedInputs(), ...options.inputs.flatMap(inputsBelow)];
  let changed = 0;
  for (const input of inputs) {
    const differences = differencesBetween(...builds.map((build) => conclusionsOf(build, input)));
    if (differences.length === 0) continue;
    changed++;
    console.log([input.name, ...differences].join('\n  '));
  }
  console.log(`${changed} of ${inputs.length} imports changed`);
  return changed > 0;
}

const [oldFolder, newFolder = fileURLToPath(new URL('..', import.meta.url))] = positionals;
if (oldFolder === undefined)
  refuse('expected the folder of the earlier build', 'git worktree add ../old COMMIT && npm ci --prefix ../old');
for (const name of ['count', 'pairs', 'sweeps', 'drills', 'replications']) {
  if (!/^[1-9]\d*$/.test(options[name]))
    refuse(`--${name}: expected a whole number, found ${options[name]}`, `write --${name} 10`);
}
for (const part of options.part) {
  if (!Object.hasOwn(PARTS, part))
    refuse(`--part: expected one of ${Object.keys(PARTS).join(', ')}, found ${part}`, 'write --part twins');
}
for (const folder of options.inputs) {
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory())
    refuse(`--inputs: expected a folder, found ${folder}`, 'each file and folder in it is imported on its own');
}
const builds = [await loadBuild(oldFolder), await loadBuild(newFolder)];
for (const part of options.part) if (await PARTS[part].compare(builds)) process.exitCode = 1;

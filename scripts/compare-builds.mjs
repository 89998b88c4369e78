/*
 * node scripts/compare-builds.mjs OLD [NEW] [--count 300] [--seed 1] [--replications 4] [--only TRAIT]... [--metrics REGEXP] [--out FOLDER]
 *
 * Shows the side effects of a change to the model. It runs the same random scenarios with two builds, and groups
 * the changed exit codes, and the metrics that moved beyond the spread between seeds.
 *
 * OLD and NEW are the folders of two built checkouts, from 1.1.0 on; NEW is this one by default. `--only network=zones` keeps the
 * scenarios with that trait, and `--out` saves the scenarios that changed. Runs are cached, so a second call simulates only what is new.
 * The exit code is 1 if anything changed.
 */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { stringify } from 'yaml';
import { changesBetween, reportLines } from './comparing/changes.mjs';
import { drawScenario } from './comparing/draw.mjs';

/** The metrics that are compared by default. The others mostly repeat what these show; `--metrics .` compares all. */
const MAIN_METRICS = [
  'wait_(mean|p99)|errors|unanswered|operations|throughput|longest_gap|failed_(request|api_call)_share',
  'no_writes|leader_changes|peer_sent|database_m1|operation_time_.*|not_injected.*',
  'total|rollout|pod_start_.*|pods_never_started|nodes_not_ready|api_calls_failed',
];

/** With `--only`, the maximum number of draws per requested scenario. */
const MAX_DRAWS = 2000;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string', default: '300' },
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

/** Loads a build's library, and the code that its command line uses to check assertions. */
async function loadBuild(folder) {
  const library = resolve(folder, 'dist/program/library.cjs');
  if (!existsSync(library)) refuse(`${folder}: expected a built checkout, found no dist/program`, 'run npm ci there');
  const load = (name) => import(pathToFileURL(resolve(folder, `dist/run/judging/${name}.js`)));
  return { ...createRequire(import.meta.url)(library), ...(await load('assertions')), ...(await load('judgement')) };
}

/** The metrics of all replications, and the exit code that `etcdsim sweep` would return for them. */
function outcomeOf(build, scenario) {
  try {
    // Omit the assertions: the library would warn that it does not check them. This function checks them instead.
    const parsed = build.parseScenario(stringify({ ...scenario, expect: undefined }));
    const runs = Array.from(
      { length: Number(options.replications) },
      (_, replication) => build.runScenario(parsed, { replication }).result,
    );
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

const [oldFolder, newFolder = fileURLToPath(new URL('..', import.meta.url))] = positionals;
if (oldFolder === undefined)
  refuse('expected the folder of the earlier build', 'git worktree add ../old COMMIT && npm ci --prefix ../old');
for (const name of ['count', 'replications']) {
  if (!/^[1-9]\d*$/.test(options[name]))
    refuse(`--${name}: expected a whole number, found ${options[name]}`, `write --${name} 10`);
}
const count = Number(options.count);
const builds = [await loadBuild(oldFolder), await loadBuild(newFolder)];
const balancers = builds[0].balancers.map(({ name }) => name);

const cases = [];
let notRun = 0;
for (let number = 1; cases.length < count && number <= count * MAX_DRAWS; number++) {
  const { scenario, traits } = drawScenario(`drawn-${options.seed}-${number}`, balancers);
  if (!options.only.every((trait) => traits.includes(trait))) continue;
  const outcomes = builds.map((build) => outcomeOf(build, scenario));
  if (outcomes.every(({ exitCode }) => exitCode > 1)) notRun++;
  const changes = changesBetween(...outcomes);
  cases.push({ name: scenario.name, traits, changes });
  if (changes.length > 0 && options.out !== undefined) {
    mkdirSync(options.out, { recursive: true });
    writeFileSync(join(options.out, `${scenario.name}.yaml`), stringify(scenario));
  }
  if (cases.length % 25 === 0) console.error(`${cases.length} of ${count} scenarios`);
}
if (cases.length === 0)
  refuse(`--only: no scenario has ${options.only.join(' and ')}`, 'scripts/comparing/ has the traits');
if (notRun > 0) console.error(`warning: ${notRun} scenarios ran with neither build`);
console.log(reportLines(cases).join('\n'));
process.exitCode = cases.some(({ changes }) => changes.length > 0) ? 1 : 0;

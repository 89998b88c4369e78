// Compares the simulated etcd server with real members on 127.0.0.1, call by call: scripts/differential/README.md.
//
//   node scripts/differential.ts --etcd PROGRAM [--steps N] [--seed TEXT] [--themes LIST] [--mutant NAME] [--out FILE]
//
// With --out, a difference is shrunk and recorded in that file. The exit code is 0 without a difference, 1 with one, and 2 if the
// comparison could not be made.

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { mutants } from '../src/checking/mutants/index.ts';
import { isExecutable, Processes } from '../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../src/tools/verify/real/start-trial.ts';
import { describeDifference, record, replay, shrinkSequence } from './differential/comparison.ts';
import { THEMES, type Theme } from './differential/random-sequence.ts';
import { RealSide, releaseIn } from './differential/real-side.ts';
import { type SearchOptions, type SearchResult, search, unreachedParts } from './differential/search.ts';

const PROGRESS_EVERY_STEPS = 1000;

interface Comparison {
  /** The file for a difference. */
  readonly out: string | undefined;
  readonly options: SearchOptions;
}

const isTheme = (name: string): name is Theme => THEMES.some((theme) => theme === name);

function readArguments(): Comparison & { readonly etcd: string } {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    options: { etcd: text, steps: text, seed: text, themes: text, mutant: text, out: text },
  });
  const { etcd, steps = '10000', seed = '1', out } = values;
  if (etcd === undefined || !isExecutable(etcd))
    throw new Error(`--etcd: expected the path of a program\nhint: go build -C driver/server -o ../../etcd`);
  if (!/^[1-9]\d*$/.test(steps)) throw new Error(`--steps ${steps}: expected a whole number, 1 or more`);
  const themes = values.themes?.split(',');
  if (themes !== undefined && !themes.every(isTheme))
    throw new Error(`--themes ${values.themes}: expected some of ${THEMES.join()}`);
  const overrides = mutants.find(({ name }) => name === values.mutant)?.overrides;
  if (values.mutant !== undefined && overrides === undefined)
    throw new Error(`--mutant ${values.mutant}: expected a mutant of the server\nhint: src/checking/mutants/ has them`);
  return { etcd: resolve(etcd), out, options: { steps: Number(steps), seed, themes, overrides } };
}

function progressPrinter(): (soFar: SearchResult) => void {
  let printedSteps = 0;
  let printedDisturbances = 0;
  return ({ steps, disturbances }) => {
    for (const text of disturbances.slice(printedDisturbances)) console.error(`not repeated by new members: ${text}`);
    printedDisturbances = disturbances.length;
    if (steps < printedSteps + PROGRESS_EVERY_STEPS) return;
    printedSteps = steps;
    console.error(`${steps} steps compared`);
  };
}

/** @returns the exit code */
async function compare(real: RealSide, { out, options }: Comparison): Promise<number> {
  const { steps, sequences, stepsByKind, disturbances, found } = await search(real, {
    ...options,
    onProgress: progressPrinter(),
  });
  for (const kind of Object.keys(stepsByKind).sort()) console.log(`${String(stepsByKind[kind]).padStart(8)} ${kind}`);
  console.log(
    `etcd ${real.release}: ${steps} steps in ${sequences} sequences without a difference; ${disturbances.length} attempts were repeated`,
  );
  const { themes, kinds } = unreachedParts({ sequences, stepsByKind }, options.themes);
  if (kinds.length > 0) console.log(`kinds of step not reached: ${kinds.join(', ')}`);
  if (themes.length > 0)
    console.log(`themes not reached: ${themes.join(', ')}; run again with --themes ${themes.join()}`);
  if (found === undefined) return 0;

  console.log(`The next sequence differs in ${describeDifference(found.difference)}`);
  if (out === undefined) return 1;
  const recording = await record(await shrinkSequence(found.sequence, real, options), real, options);
  writeFileSync(out, `${JSON.stringify(recording, undefined, 2)}\n`);
  const { difference } = await replay(recording, options);
  console.log(
    `${out} has ${recording.steps.length} steps, and ${difference ? `differs in ${describeDifference(difference)}` : 'no difference'}`,
  );
  return 1;
}

let real: RealSide | undefined;
/** Set by a signal. Resolves when the members have exited. */
let interruption: Promise<never> | undefined;

function newProcesses(): Processes {
  // Otherwise the search would treat the killed members as a disturbance and start new ones.
  if (interruption !== undefined) throw new Error('interrupted');
  return new Processes(temporaryFolder());
}

try {
  const { etcd, ...request } = readArguments();
  const release = releaseIn(execFileSync(etcd, ['--version'], { encoding: 'utf8', timeout: 60_000 }));
  real = new RealSide({ etcd, release, newProcesses });
  const interrupt = () => {
    interruption ??= real!.close().then(() => process.exit(130));
  };
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  process.exitCode = await compare(real, request);
} catch (error) {
  console.error(`error: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 2;
}
await (interruption ?? real?.close());
process.exit();

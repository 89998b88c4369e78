import { randomInt } from 'node:crypto';
import { mutants } from '../../checking/mutants/index.js';
import { checkedProperties, type Properties } from '../../checking/properties.js';
import { EXIT, UsageError } from '../../cli/failure.js';
import { print, printText, say, wantsColor } from '../../cli/output.js';
import { version } from '../../cli/package-info.js';
import type { ReportFile } from '../../cli/report-file.js';
import type { Session } from '../../cli/session.js';
import { steered } from '../../cli/steering.js';
import { nearest } from '../../engine/index.js';
import { toJson } from '../../report/json.js';
import { colors } from '../../report/table.js';
import { describePlugIns } from '../../run/plug-ins/index.js';
import { inWorker } from './check-in-worker.js';
import { coverageText, killTable, noViolationText } from './check-text.js';
import { counterexampleText, writeCounterexample } from './counterexample-files.js';
import {
  type Counterexample,
  type MutantVerdict,
  newCounterexample,
  replaySchedule,
  type SearchOrder,
} from './index.js';

import { mutantReport, noViolationReport, violationReport } from './report.js';
import { type SearchInput, type SearchSpace, searchSpace } from './search-space.js';
import { variantFile } from './variant-file.js';

interface CoreCheckOptions extends SearchInput {
  readonly runs: number | undefined;
  readonly seed: string | undefined;
  readonly format: 'table' | 'json';
  /** The folder for counterexamples. */
  readonly out: string;
  readonly report: ReportFile | undefined;
}

const DEFAULT_RUNS = 500;

/** Runs random schedules on etcd, or on a variant of it. */
export async function checkCore(session: Session, options: CoreCheckOptions): Promise<void> {
  const space = await searchSpace(options);
  const { universe, plugIns } = space;
  const variant = space.variant && (await variantFile(space.variant.file));
  const { runs: wanted = DEFAULT_RUNS, seed = String(randomInt(1_000_000_000)), format, out, report } = options;
  const order: SearchOrder = { runs: wanted, seed, universe, plugIns, variant, version: version() };
  const { found, runs, coverage, operations, events } = await steered(session, 'runs', ({ memory }) => {
    say(`seed ${seed}`);
    return inWorker({ kind: 'search', order, steering: memory }, plugIns);
  });
  if (runs < wanted && found === undefined) say(`interrupted after ${runs} of ${wanted} runs`);
  const properties = await propertiesOf(space);
  let text = '';
  if (found !== undefined) {
    session.setExitCode(EXIT.checkFailed);
    const { counterexample, replayed } = found;
    const path = await writeCounterexample(out, `seed-${seed}-run-${runs}`, counterexample, replayed);
    text = counterexampleText(counterexample, path);
  }
  if (report !== undefined) {
    const subject = space.variant === undefined ? 'Raft and etcd' : `the variant ${space.variant.name}`;
    await report.write(
      found === undefined ? noViolationReport(coverage, properties, subject) : violationReport(found.counterexample),
    );
    if (report.isPrinted) return;
  }
  if (format === 'json') {
    const counterexample = found && { counterexample: found.counterexample };
    await print(
      toJson({
        seed,
        ...(universe.settings?.variant && { variant: universe.settings.variant }),
        runs,
        operations,
        events,
        coverage,
        properties: Object.values(properties).flat(),
        ...counterexample,
      }),
    );
    if (text !== '') say(text.trimEnd());
    return;
  }
  // A violation comes last, since it ends with the command that replays it.
  const color = colors(wantsColor());
  await printText(`${coverageText(coverage, color)}\n${text === '' ? noViolationText(runs, properties, color) : text}`);
}

async function propertiesOf({ plugIns, variant }: SearchSpace): Promise<Properties> {
  const own = (await describePlugIns(plugIns)).filter(({ kind }) => kind === 'invariant').map(({ name }) => name);
  return { ...checkedProperties(variant?.decisions), ...(own.length > 0 && { 'your invariants': own }) };
}

/** Checks whether the search finds a mutant, or every mutant if `which` is `all`. */
export async function checkMutants(session: Session, which: string, options: CoreCheckOptions): Promise<void> {
  const chosen = which === 'all' ? mutants : mutants.filter(({ name }) => name === which);
  if (chosen.length === 0) {
    const names = mutants.map(({ name }) => name);
    const close = nearest(which, names);
    const hint = close === undefined ? '"etcdsim list mutants" shows them' : `did you mean ${close}?`;
    throw new UsageError(`--mutant ${which}: no such mutant`, hint);
  }
  const { seed = '1', runs, format, out, report } = options;
  const { universe, variant } = await searchSpace(options);
  if (variant !== undefined) {
    throw new UsageError(`--mutant: expected no variant beside it, found ${variant.name}`, 'add --variant etcd');
  }
  const counterexamples = new Map<string, Counterexample>();
  const verdicts = await steered(session, 'mutants', async (steering) => {
    const finished: (MutantVerdict & { readonly seconds: number })[] = [];
    for (const mutant of chosen) {
      const { name, equivalent = false } = mutant;
      const startedMs = Date.now();
      const order = { name, seed, runs, universe };
      const verdict = await inWorker({ kind: 'mutant', order, steering: steering.memory });
      const { killed, schedule, violation } = verdict;
      // After an interrupt, a mutant that was not found is inconclusive.
      if (steering.stopped && !killed) break;
      finished.push({ ...verdict, seconds: (Date.now() - startedMs) / 1000 });
      steering.reached(finished.length, chosen.length);
      if (killed === equivalent) session.setExitCode(EXIT.checkFailed);
      say(`${name}: ${killed ? `${violation!.property} in run ${verdict.runs}` : 'nothing found'}`);
      if (schedule !== undefined) {
        const replayed = replaySchedule(schedule, { mutant });
        const counterexample = newCounterexample(schedule, violation!, { version: version(), mutant });
        counterexamples.set(name, counterexample);
        const path = await writeCounterexample(out, name, counterexample, replayed);
        if (which !== 'all') say(counterexampleText(counterexample, path).trimEnd());
      }
      if (steering.stopped) break;
    }
    return finished;
  });
  if (report !== undefined) {
    const [only] = counterexamples.values();
    const found = verdicts.map(({ name }) => ({ name, counterexample: counterexamples.get(name) }));
    await report.write(found.length === 1 && only !== undefined ? violationReport(only) : mutantReport(found));
    if (report.isPrinted) return;
  }
  if (format === 'json') {
    await print(toJson(verdicts.map(({ schedule, violation, events, ...row }) => ({ ...row, events }))));
    return;
  }
  await printText(killTable(verdicts, colors(wantsColor())));
}

/*
 * `etcdsim check --mutant NAME`: tests the search itself. A *mutant* is a bug that is built in and can be switched on. The search is the
 * same as in check-cluster.ts, and it has *killed* the mutant if it finds a violation.
 *
 * Some mutants are *equivalent*: they change the code, but break no property. The exit code is 1 if the search misses a real bug, or
 * reports an equivalent change.
 */

import { type Mutant, mutants } from '../../checking/mutants/index.ts';
import { EXIT, UsageError } from '../../cli/failure.ts';
import { print, printStderr, printText, styleOf } from '../../cli/output/output.ts';
import { interruption, type Session } from '../../cli/session.ts';
import { nearest } from '../../engine/index.ts';
import { toJson } from '../../report/json.ts';
import { omissions } from '../../search/left-out.ts';
import { LEVEL_NAMES } from '../../search/levels.ts';
import type { SearchResult, Shrunk } from '../../search/search.ts';
import { type ClusterCheckOptions, planOf, refuseEmptyPass } from './check-cluster.ts';
import { searchInThreads } from './check-in-worker.ts';
import { killTable, killText, type MutantVerdict, slowText } from './check-text.ts';
import {
  type CounterexamplePaths,
  counterexampleText,
  printingIfUnsaved,
  writeCounterexample,
} from './counterexample-files.ts';
import { failIfSlowCommand } from './fail-if-slow.ts';
import { mutantReport, violationReport } from './report.ts';
import { type SearchSpace, searchSpace } from './search-space.ts';

/** The result of the search for one mutant. */
interface MutantResult {
  readonly verdict: MutantVerdict;
  /** The notice about slow recoveries; empty if there were none. */
  readonly slowNotes: readonly string[];
  /** Undefined if the search found nothing. */
  readonly stored: (Shrunk & { readonly paths: CounterexamplePaths }) | undefined;
}

/** @param which the name of a mutant, or `all` */
export async function checkMutants(session: Session, which: string, options: ClusterCheckOptions): Promise<void> {
  const { format, report } = options;
  const chosen = mutantsNamed(which);
  const space = await searchSpace(options);
  if (space.variant !== undefined) {
    throw new UsageError(
      `--mutant cannot be combined with a variant, found ${space.variant.name}`,
      'add --variant etcd',
    );
  }

  const signal = interruption(session);
  const results: MutantResult[] = [];
  for await (const result of searchEach(chosen, space, { ...options, signal })) {
    results.push(result);
    if (result.verdict.killed === result.verdict.equivalent) session.setExitCode(EXIT.checkFailed);
  }
  if (signal.aborted) session.setExitCode(EXIT.interrupted);

  const only = results.length === 1 ? results[0]!.stored : undefined;
  if (report !== undefined) {
    const found = results.map(({ verdict, stored }) => ({
      name: verdict.name,
      counterexample: stored?.counterexample,
    }));
    const notes = results.flatMap(({ slowNotes }) => slowNotes);
    const writing = report.write(
      only === undefined ? mutantReport(found, notes) : violationReport(only.counterexample, only.replayed),
    );
    await printingIfUnsaved(writing, only?.counterexample);
    if (report.isPrinted) return;
  }

  const verdicts = results.map(({ verdict }) => verdict);
  const steps = only === undefined || which === 'all' ? '' : counterexampleText(only.counterexample, only.paths);
  if (format === 'json') {
    await print(toJson(verdicts));
    if (steps !== '') printStderr(steps.trimEnd());
  } else {
    const color = styleOf();
    await printText(steps === '' ? killTable(verdicts, color) : `${steps}\n${killText(verdicts[0]!, color)}\n`);
  }
}

/** @throws UsageError for an unknown name */
function mutantsNamed(which: string): readonly Mutant[] {
  const chosen = which === 'all' ? mutants : mutants.filter(({ name }) => name === which);
  if (chosen.length > 0) return chosen;
  const names = mutants.map(({ name }) => name);
  const close = nearest(which, names);
  const hint = close === undefined ? '"etcdsim list mutants" shows them' : `did you mean ${close}?`;
  throw new UsageError(`--mutant ${which}: no such mutant`, hint);
}

/** Searches for one mutant after another, until the user interrupts. If there are several, stderr shows each result as it comes. */
async function* searchEach(
  chosen: readonly Mutant[],
  space: SearchSpace,
  options: ClusterCheckOptions & { readonly signal: AbortSignal },
): AsyncGenerator<MutantResult> {
  const { seed = '1', out, jobs, signal } = options;
  for (const mutant of chosen) {
    const { name } = mutant;
    const startedMs = Date.now();
    const explored = await searchInThreads({ ...planOf(space, options), seed, mutant: name }, { signal, jobs });
    const { found, shrunk, runs } = explored;
    // An interrupted search has not missed its mutant, so it gets no verdict.
    if (signal.aborted && found === undefined) return;
    refuseEmptyPass(explored, space);

    // Every search leaves out the same parts, so they are named once.
    if (mutant === chosen[0]) {
      for (const part of omissions(explored, space.constraints, space.described)) printStderr(`left out: ${part}`);
    }
    const verdict = verdictOf(mutant, explored, (Date.now() - startedMs) / 1000);
    const finding = found && `${found.violation.property} in run ${runs} of the ${LEVEL_NAMES[found.level]}`;
    if (chosen.length > 1) printStderr(`${name}: ${finding ?? 'nothing found'}`);
    const [notice, ...hints] = slowText(explored, failIfSlowCommand(options, { seed, mutant: name }));
    const slowNotes = notice === undefined ? [] : [`${name}: ${notice}`, ...hints];
    for (const note of slowNotes) printStderr(note);

    const stored = shrunk && {
      ...shrunk,
      paths: await printingIfUnsaved(
        writeCounterexample({ folder: out, name }, shrunk.counterexample, shrunk.replayed),
        shrunk.counterexample,
      ),
    };
    yield { verdict, slowNotes, stored };
    if (signal.aborted) return;
  }
}

function verdictOf(
  { name, source, property, equivalent = false }: Mutant,
  { found, shrunk, runs, slowRecoveries }: SearchResult,
  seconds: number,
): MutantVerdict {
  return {
    name,
    source,
    property,
    equivalent,
    killed: found !== undefined,
    level: found?.level,
    violated: found?.violation.property,
    runs,
    seconds,
    events: shrunk?.counterexample.steps.length ?? 0,
    ...(slowRecoveries && { slowRecoveries }),
  };
}

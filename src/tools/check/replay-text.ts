/* What `etcdsim replay` says below a run: how the run compares with the recorded counterexample, and what a pass covers. */

import { isAboutLiveness, RECOVERS_IN_TIME } from '../../checking/properties.ts';
import { version } from '../../cli/package-info.ts';
import { type Counterexample, counterexampleLines } from '../../search/counterexample.ts';
import { LEVELS, levelOf } from '../../search/levels.ts';
import { type FixReport, NO_WIDE_SEARCH, REPLAYED_SEEDS, shortSearchText } from '../../search/regression.ts';
import { shellWord } from '../../words/shell.ts';
import type { ConfirmedRun } from './confirm.ts';
import type { LibraryOptions } from './core-only.ts';

/** Says whether the run's violation is the recorded one. If it is not, the recorded one is shown, since the run does not show it. */
export function comparisonLines(
  run: ConfirmedRun,
  recorded: Counterexample,
  { raft, safetyOnly, testsFix }: LibraryOptions & { readonly testsFix: boolean },
): string[] {
  // The text does not count, since a later release may explain the same violation better.
  const { property, atUs, member } = recorded.violation;
  const found = run.violation;
  const isSameProperty = found?.property === property;
  if (isSameProperty && found.atUs === atUs && found.member === member && run.otherSeed === undefined)
    return ['the same as recorded'];

  const mismatch = isSameProperty ? 'the same property is violated, but not as recorded' : 'not the same as recorded';
  // A corrected variant is meant to differ.
  if (testsFix && found === undefined)
    return [run.slowWait === undefined ? mismatch : `${mismatch}${whyDifferent(run, recorded, { safetyOnly })}`];
  const lines = [`etcdsim ${recorded.version} recorded:`, ...counterexampleLines(recorded).map((line) => `  ${line}`)];
  if (found === undefined && raft === undefined)
    lines.push(`the recorded steps violate nothing now, with any of ${REPLAYED_SEEDS} seeds`);
  lines.push(`${mismatch}${whyDifferent(run, recorded, { safetyOnly })}`);

  // A file whose own mutant or variant no longer fails proves nothing, so `--fixed` would refuse it.
  const hasBug = (recorded.mutant ?? recorded.variant) !== undefined;
  if (found === undefined && run.unjudged === undefined && !hasBug && !recorded.isDrivenByLibrary)
    lines.push('hint: with --fixed, this passes as a regression test');
  return lines;
}

/** Versions simulate differently, and the library words its panics differently from the port. The bug may still be there. */
function whyDifferent(
  { slowWait, violation: found }: ConfirmedRun,
  { version: written, mutant, isDrivenByLibrary, violation }: Counterexample,
  { safetyOnly }: LibraryOptions,
): string {
  if (slowWait !== undefined && isAboutLiveness(violation.property)) return ': a slow recovery is not a violation';
  if (found?.property === RECOVERS_IN_TIME && found.property !== violation.property)
    return ': the run recovers, but slowly';
  if (safetyOnly && !isDrivenByLibrary) return ": it was recorded on etcdsim's port";
  if (written === version()) {
    return `: it was written by etcdsim ${written}, but by another build, or the file or a plug-in has changed`;
  }
  const search = mutant === undefined ? 'etcdsim check' : `etcdsim check --mutant ${mutant}`;
  const again = violation.property === RECOVERS_IN_TIME ? `${search} --fail-if-slow` : search;
  return (
    `: it was written by etcdsim ${written}, and this build simulates differently\n` +
    `hint: use version ${written} to see exactly that run, or "${again}" to look for a new one`
  );
}

/** Says what a fix has passed. @param report undefined with `--raft`, where the recorded steps run only once */
export function passLines(
  report: FixReport | undefined,
  { schedule, mutant, variant }: Counterexample,
  { raft, safetyOnly }: LibraryOptions,
): string[] {
  if (report === undefined) {
    const search = `etcdsim check --raft ${shellWord(raft!)}${safetyOnly ? ' --safety-only' : ''}`;
    return [
      'passed: one run of the recorded steps; with --raft, replay tries no other seed and does not search',
      `hint: other steps may still show the bug; run "${search}"`,
    ];
  }
  const lines = [`passed: the recorded steps with ${report.seeds} seeds`];
  const { searchRuns, wideSearchRuns, wideCoreRuns } = report;
  if (searchRuns > 0) {
    lines.push(`passed: ${searchRuns - wideSearchRuns} ${shortSearchText(levelOf(schedule), 'narrow')}`);
    const wideRuns = { core: wideCoreRuns, members: wideSearchRuns - wideCoreRuns };
    for (const level of LEVELS)
      if (wideRuns[level] > 0) lines.push(`passed: ${wideRuns[level]} ${shortSearchText(level, 'wide')}`);
    if (wideSearchRuns === 0) lines.push(NO_WIDE_SEARCH);
  }
  const bug = mutant === undefined ? `the recorded variant ${variant?.file}` : `the mutant ${mutant}`;
  const unchecked = 'not checked: whether those steps still fail with the bug, since its code is not at hand';
  return [...lines, report.isBugReproduced ? `the recorded steps still fail with ${bug}` : unchecked];
}

/** Lists the steps whose messages the real library did not send. */
export function staleStepLines({ staleSteps = [], violation }: ConfirmedRun): string[] {
  if (staleSteps.length === 0) return [];
  const count = staleSteps.length === 1 ? '1 step no longer applies' : `${staleSteps.length} steps no longer apply`;
  const lines = [`${count}, since the library did not send the message:`, ...staleSteps.map((step) => `  ${step}`)];
  if (violation === undefined)
    lines.push('hint: a fix can cause this, but so can any other change; search again with "etcdsim check"');
  return lines;
}

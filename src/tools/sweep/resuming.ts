/*
 * Decides whether a sweep may resume from an existing *journal* (the file of finished runs), or may overwrite it.
 * A sweep's *identity* is everything that determines its results (identity.ts).
 */

import { join } from 'node:path';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { UsageError } from '../../cli/failure.ts';
import { InvalidScenario } from '../../scenario/error.ts';
import { counted } from '../../words/number.ts';
import { shellWord } from '../../words/shell.ts';
import { buildText, differences, isSameBuild, relabelled, type SweepIdentity, sweepId } from './identity.ts';
import { JOURNAL } from './journal.ts';
import { otherBuildOf } from './other-build.ts';
import { type JournalContent, readJournal } from './read-journal.ts';

export interface ResumedSweep {
  readonly identity: SweepIdentity;
  /** Whether these are all runs of the sweep. */
  readonly isComplete: (completed: readonly CellResult[]) => boolean;
}

/** Whether a journal has runs of a sweep that can still be finished, which a new sweep must not overwrite. */
function isInTheWay(existing: JournalContent, identity: SweepIdentity): boolean {
  if (existing.finished || existing.completed.length === 0) return false;
  // Once the user has corrected what made a sweep fail, it is another sweep.
  return !existing.hasFailed || sweepId(existing.identity) === sweepId(identity);
}

/** @throws UsageError if a new sweep would overwrite the runs of one that can still be finished */
export function checkNothingUnfinished(folder: string, existing: JournalContent, identity: SweepIdentity): void {
  if (!isInTheWay(existing, identity)) return;
  if (!isSameBuild(existing.identity, identity)) throw otherBuildError(folder, existing, identity);
  throw new UsageError(
    `${join(folder, JOURNAL)}: holds an interrupted sweep, with ${counted(existing.completed.length, 'finished run')}`,
    'continue with --resume, choose another --out, or delete that file',
  );
}

/**
 * The finished runs that a resumed sweep reuses.
 *
 * @throws UsageError if they belong to another sweep, or if another build has made them and some are missing
 */
export function resumableRuns(
  folder: string,
  existing: JournalContent,
  { identity, isComplete }: ResumedSweep,
): readonly CellResult[] {
  // The first release kept no fingerprints of files.
  const { shard, files = identity.files } = existing.identity;
  const differing = differences({ ...existing.identity, files }, identity);
  if (shard !== identity.shard) differing.push(`shard: ${shard ?? 'all'}, not ${identity.shard ?? 'all'}`);
  if (differing.length > 0) {
    // A new sweep refuses to overwrite the runs of an unfinished one.
    const elsewhere = isInTheWay(existing, identity) ? ', and with another --out,' : '';
    throw new UsageError(
      `--resume: ${join(folder, JOURNAL)} belongs to another sweep:\n${differing.map((line) => `  ${line}`).join('\n')}`,
      [
        'to resume it, use the same options and files as before',
        `the same command without --resume${elsewhere} starts a new sweep, which reuses the cached runs unless you pass --no-cache`,
      ].join('\n'),
    );
  }
  const completed = relabelled(existing.completed, existing.identity, identity);
  if (completed.length === 0 || isSameBuild(existing.identity, identity)) return completed;
  if (existing.finished && isComplete(completed)) return completed;
  throw otherBuildError(folder, existing, identity);
}

/** Runs of two builds must not be mixed, since the model may have changed between them. */
function otherBuildError(folder: string, { identity, completed }: JournalContent, now: SweepIdentity): UsageError {
  return new UsageError(
    [
      `${folder}: holds ${counted(completed.length, 'run')} of an unfinished sweep, from another build`,
      `  it began with etcdsim ${buildText(identity)}`,
      `  this is etcdsim ${buildText(now)}, which may simulate differently`,
    ].join('\n'),
    [
      'finish it with that build, or start again with another --out. This shows the finished runs:',
      `  etcdsim merge ${shellWord(folder)} --partial`,
    ].join('\n'),
  );
}

/** This release may refuse a sweep that another build has run. If `folder` has such runs, adds to the error how to open them. */
export async function withMergeHint(error: unknown, folder: string): Promise<unknown> {
  if (!(error instanceof InvalidScenario)) return error;
  const existing = await readJournal(join(folder, JOURNAL)).catch(() => undefined);
  const otherBuild = existing && otherBuildOf(existing.identity);
  if (existing === undefined || otherBuild === undefined) return error;
  return new InvalidScenario([
    ...error.errors,
    {
      place: { kind: 'flag', flag: '--resume' },
      path: '',
      message: `cannot resume the sweep in ${folder}, which is from etcdsim ${otherBuild}`,
      hint: 'its files are unchanged. This shows its finished runs:',
      examples: [`etcdsim merge ${shellWord(folder)}${existing.finished ? '' : ' --partial'}`],
    },
  ]);
}

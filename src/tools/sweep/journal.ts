import { type FileHandle, open as openFile, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { UsageError } from '../../cli/failure.js';
import { lockFolder } from '../../cli/folder-lock.js';
import { withFormat } from '../../cli/manifest.js';
import { makeFolder } from '../../cli/out-files.js';
import { naming, removeFile, writeWhole } from '../../cli/whole-file.js';
import type { CellResult } from '../../run/index.js';
import { counted } from '../../words/number.js';
import { shellWord } from '../../words/shell.js';
import { buildText, differences, isSameBuild, relabelled, type SweepIdentity, sweepId } from './identity.js';
import { type JournalContent, readJournal } from './read-journal.js';
import type { ScenarioCopy } from './scenario-copy.js';

/** The file's name in the folder of a sweep. */
export const JOURNAL = 'cells.jsonl';

interface JournalOptions {
  readonly identity: SweepIdentity;
  readonly source: ScenarioCopy;
  /** Resumes from the finished runs in the folder. */
  readonly resume?: boolean;
  /** With `resume`: whether these are all runs of the sweep. */
  readonly isComplete?: (completed: readonly CellResult[]) => boolean;
  /** Finished cells from elsewhere. An interrupted sweep in the folder may be replaced if they include all of its cells. */
  readonly given?: readonly CellResult[];
  /** Names of result files, which are deleted because they may belong to an earlier sweep. */
  readonly results: readonly string[];
}

interface Opened extends Pick<SweepJournal, 'completed' | 'ofOtherBuild'> {
  readonly file: FileHandle;
  readonly unlock: () => Promise<void>;
}

/**
 * The finished cells of a sweep in an append-only file. The first line describes the sweep, and each further line is a result.
 *
 * Every line has the sweep's id. If the process dies, the last line may be incomplete; it is dropped when the sweep is
 * resumed. While a sweep runs, no other can write to its folder.
 */
export class SweepJournal {
  readonly completed: readonly CellResult[];
  /** The identity of a finished sweep that another build has made. Its files have to stay as they are. */
  readonly ofOtherBuild: SweepIdentity | undefined;
  private readonly path: string;
  private readonly options: JournalOptions;
  private readonly id: string;
  private readonly unlock: () => Promise<void>;
  private readonly file: FileHandle;
  private pendingLines: string[] = [];
  private lastWrite: Promise<void> = Promise.resolve();

  private constructor(path: string, options: JournalOptions, { completed, ofOtherBuild, file, unlock }: Opened) {
    this.path = path;
    this.options = options;
    this.ofOtherBuild = ofOtherBuild;
    this.id = sweepId(options.identity);
    this.completed = completed;
    this.file = file;
    this.unlock = unlock;
  }

  /** @throws UsageError if another sweep runs there, if `resume` finds another's cells, or if unfinished work would be lost */
  static async open(folder: string, options: JournalOptions): Promise<SweepJournal> {
    const { identity, resume = false, given = [], results } = options;
    await makeFolder(folder);
    const unlock = await lockFolder(folder);
    try {
      const path = join(folder, JOURNAL);
      const existing = await readJournal(path);
      if (!resume && existing !== undefined && existing.completed.length > 0 && !existing.finished) {
        const isGiven = sweepId(existing.identity) === sweepId(identity) && includesAll(given, existing.completed);
        if (!isGiven) throw unfinishedSweepError(folder, existing, identity);
      }
      const resumedRuns = resume && existing ? resumableRuns(folder, existing, options) : [];
      const ofOtherBuild =
        resumedRuns.length > 0 && !isSameBuild(existing!.identity, identity) ? existing!.identity : undefined;
      const completed = resume ? resumedRuns : given;
      if (ofOtherBuild === undefined) {
        for (const name of results) await removeFile(join(folder, name));
        await writeWhole(path, journalText(options, completed));
      }
      return new SweepJournal(path, options, { completed, ofOtherBuild, file: await openFile(path, 'a'), unlock });
    } catch (error) {
      await unlock();
      throw error;
    }
  }

  /** Appends in the order of the calls. @throws the file system's error, with the path */
  add(result: CellResult): Promise<void> {
    // What comes while a write is in flight is written together afterwards.
    this.pendingLines.push(journalLine(this.id, result));
    if (this.pendingLines.length === 1) this.lastWrite = this.lastWrite.then(() => this.write());
    return this.lastWrite;
  }

  private async write(): Promise<void> {
    const lines = this.pendingLines;
    this.pendingLines = [];
    await naming(this.path, this.file.appendFile(lines.join('')));
  }

  /** Waits until all results are on disk, then releases the folder. */
  async close(): Promise<void> {
    await this.lastWrite.catch(() => {});
    await this.file.close();
    await this.unlock();
  }

  /** Deletes the journal of a sweep that cannot run, and its folder if that is empty. */
  async discard(): Promise<void> {
    await this.close();
    const folder = dirname(this.path);
    for (const name of [JOURNAL, ...this.options.results]) await removeFile(join(folder, name));
    await rmdir(folder).catch(() => {});
  }

  /**
   * Sorts the cells, which were added as they finished, and marks the sweep as complete.
   *
   * @param isWhole false if runs are missing: the mark is left out, so that the sweep can still be resumed
   */
  async finish(cells: readonly CellResult[], { isWhole = true } = {}): Promise<void> {
    await this.lastWrite;
    await writeWhole(this.path, journalText(this.options, cells, isWhole));
  }
}

function* journalText({ identity, source }: JournalOptions, cells: readonly CellResult[], isWhole = false) {
  const sweep = sweepId(identity);
  yield `${JSON.stringify(withFormat('sweep', { sweep, ...identity, source }))}\n`;
  for (const cell of cells) yield journalLine(sweep, cell);
  if (isWhole) yield `${JSON.stringify({ sweep, finished: true })}\n`;
}

function journalLine(sweep: string, result: CellResult): string {
  return `${JSON.stringify({ sweep, ...result })}\n`;
}

function includesAll(cells: readonly CellResult[], others: readonly CellResult[]): boolean {
  const indexes = new Set(cells.map(({ index }) => index));
  return others.every(({ index }) => indexes.has(index));
}

function unfinishedSweepError(folder: string, existing: JournalContent, identity: SweepIdentity): UsageError {
  if (!isSameBuild(existing.identity, identity)) return otherBuildError(folder, existing, identity);
  return new UsageError(
    `${join(folder, JOURNAL)}: holds an interrupted sweep, with ${counted(existing.completed.length, 'finished run')}`,
    'continue with --resume, or choose another --out',
  );
}

/**
 * The runs that a sweep goes on from.
 *
 * @throws UsageError if they belong to another sweep, or if another build has made them and some are missing
 */
function resumableRuns(
  folder: string,
  existing: JournalContent,
  { identity, isComplete }: JournalOptions,
): readonly CellResult[] {
  // The first release kept no fingerprints of files.
  const { shard, files = identity.files } = existing.identity;
  const differing = differences({ ...existing.identity, files }, identity);
  if (shard !== identity.shard) differing.push(`shard: ${shard ?? 'all'}, not ${identity.shard ?? 'all'}`);
  if (differing.length > 0) {
    throw new UsageError(
      `--resume: ${join(folder, JOURNAL)} belongs to another sweep:\n${differing.map((line) => `  ${line}`).join('\n')}`,
      'run it with the same options and files as before, or choose another --out',
    );
  }
  const completed = relabelled(existing.completed, existing.identity, identity);
  if (completed.length === 0 || isSameBuild(existing.identity, identity)) return completed;
  if (existing.finished && isComplete?.(completed)) return completed;
  throw otherBuildError(folder, existing, identity);
}

/** The runs of two builds do not go together, since the model changes. */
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

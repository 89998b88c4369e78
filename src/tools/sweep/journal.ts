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
import { differences, type SweepIdentity, sweepId } from './identity.js';
import { type JournalContent, readJournal } from './read-journal.js';
import type { ScenarioCopy } from './scenario-copy.js';

/** The file's name in the folder of a sweep. */
export const JOURNAL = 'cells.jsonl';

interface JournalOptions {
  readonly identity: SweepIdentity;
  readonly source: ScenarioCopy;
  /** Goes on from the finished cells that lie there. */
  readonly resume?: boolean;
  /** Finished cells from elsewhere. An interrupted sweep in the folder may be replaced if they include all of its cells. */
  readonly given?: readonly CellResult[];
  /** Names of result files, which are deleted because they may belong to an earlier sweep. */
  readonly results: readonly string[];
}

/**
 * The finished cells of a sweep in an append-only file. The first line describes the sweep, and each further line is a result.
 *
 * Every line has the sweep's id. If the process dies, the last line may be incomplete; it is dropped when the sweep is
 * resumed. While a sweep runs, no other can write to its folder.
 */
export class SweepJournal {
  readonly completed: readonly CellResult[];
  /** Of a finished sweep that an earlier version made, with that version. */
  readonly identity: SweepIdentity;
  private readonly path: string;
  private readonly options: JournalOptions;
  private readonly id: string;
  private readonly unlock: () => Promise<void>;
  private readonly file: FileHandle;
  private waiting: string[] = [];
  private written: Promise<void> = Promise.resolve();

  private constructor(
    path: string,
    options: JournalOptions,
    { completed, file, unlock }: Pick<SweepJournal, 'completed'> & { file: FileHandle; unlock: () => Promise<void> },
  ) {
    this.path = path;
    this.options = options;
    this.identity = options.identity;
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
      const before = await readJournal(path);
      if (!resume && before !== undefined && before.completed.length > 0 && !before.finished) {
        const isGiven = sweepId(before.identity) === sweepId(identity) && includesAll(given, before.completed);
        if (!isGiven) throw wouldBeLost(folder, before, identity);
      }
      const own = resume && before ? { ...options, identity: resumed(folder, before, identity) } : options;
      for (const name of results) await removeFile(join(folder, name));
      const completed = resume ? (before?.completed ?? []) : given;
      await writeWhole(path, journalText(own, completed));
      return new SweepJournal(path, own, { completed, file: await openFile(path, 'a'), unlock });
    } catch (error) {
      await unlock();
      throw error;
    }
  }

  /** Appends in the order of the calls. @throws the file system's error, with the path */
  add(result: CellResult): Promise<void> {
    // What comes while a write is under way is written together afterwards.
    if (this.waiting.push(journalLine(this.id, result)) === 1) this.written = this.written.then(() => this.write());
    return this.written;
  }

  private async write(): Promise<void> {
    const lines = this.waiting;
    this.waiting = [];
    await naming(this.path, this.file.appendFile(lines.join('')));
  }

  /** Waits until all results are on disk, then releases the folder. */
  async close(): Promise<void> {
    await this.written.catch(() => {});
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
   * @param isWhole whether it is; otherwise it can still be resumed
   */
  async finish(cells: readonly CellResult[], { isWhole = true } = {}): Promise<void> {
    await this.written;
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

function wouldBeLost(folder: string, before: JournalContent, identity: SweepIdentity): UsageError {
  if (before.identity.version !== identity.version) return ofAnotherVersion(folder, before, identity);
  return new UsageError(
    `${join(folder, JOURNAL)}: an interrupted sweep lies here, with ${counted(before.completed.length, 'finished run')}`,
    'go on with --resume, or choose another --out',
  );
}

/** @returns the identity under which a sweep goes on. A finished one keeps the version that made it. */
function resumed(folder: string, before: JournalContent, identity: SweepIdentity): SweepIdentity {
  // The first release kept no fingerprints of files.
  const { version, shard, files = identity.files } = before.identity;
  const differing = differences({ ...before.identity, files }, { ...identity, version });
  if (shard !== identity.shard) differing.push(`shard: ${shard ?? 'all'}, not ${identity.shard ?? 'all'}`);
  if (differing.length > 0) {
    throw new UsageError(
      `--resume: ${join(folder, JOURNAL)} belongs to another sweep:\n${differing.map((line) => `  ${line}`).join('\n')}`,
      'run it as it was, or choose another --out',
    );
  }
  if (version !== identity.version && !before.finished) throw ofAnotherVersion(folder, before, identity);
  return { ...identity, version };
}

/** The runs of two versions do not go together, since the model changes. */
function ofAnotherVersion(folder: string, { identity, completed }: JournalContent, now: SweepIdentity): UsageError {
  return new UsageError(
    `${folder}: an interrupted sweep of etcdsim ${identity.version} lies here, with ${counted(completed.length, 'finished run')}; version ${now.version} simulates differently, so it cannot go on with them`,
    `go on with version ${identity.version}, or choose another --out and begin anew; "etcdsim merge ${shellWord(folder)} --partial" shows the finished runs`,
  );
}

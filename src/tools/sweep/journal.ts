/*
 * Writes the *journal* of a sweep: an append-only file with its finished runs, which `--resume` and `merge` read (read-journal.ts).
 *
 * The first line describes the sweep, and each further line is the result of a run. Every line has the sweep's id. If the process
 * dies, the last line may be incomplete; it is dropped when the sweep is resumed.
 */

import { type FileHandle, open as openFile } from 'node:fs/promises';
import { basename } from 'node:path';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { withFormat } from '../../cli/output/manifest.ts';
import { withPathInError, writeWhole } from '../../cli/output/whole-file.ts';
import { type SweepIdentity, sweepId } from './identity.ts';
import { type ScenarioCopy, withPlugInPaths } from './scenario-copy.ts';

/** The file's name in the folder of a sweep. */
export const JOURNAL = 'cells.jsonl';
/** The subfolder for the journal of a running sweep, if its folder holds a finished one. */
export const UNFINISHED = 'unfinished-sweep';

/** What the first line says. */
export interface JournalHeader {
  readonly identity: SweepIdentity;
  readonly source: ScenarioCopy;
}

/** The journal of a sweep that is running. */
export class SweepJournal {
  private readonly path: string;
  private readonly id: string;
  private readonly file: FileHandle;
  private pendingLines: string[] = [];
  private lastWrite: Promise<void> = Promise.resolve();

  private constructor(path: string, id: string, file: FileHandle) {
    this.path = path;
    this.id = id;
    this.file = file;
  }

  /** Starts the file, with the runs that are finished already. */
  static async create(path: string, header: JournalHeader, completed: readonly CellResult[]): Promise<SweepJournal> {
    await writeWhole(path, journalText(header, completed, { isWhole: false }));
    return new SweepJournal(path, sweepId(header.identity), await openFile(path, 'a'));
  }

  /** Appends a result, or the mark of a sweep that ended in an error. @throws the file system's error, with the path */
  add(entry: CellResult | { readonly failed: true }): Promise<void> {
    // What comes while a write is in flight is written together afterwards.
    this.pendingLines.push(journalLine(this.id, entry));
    if (this.pendingLines.length === 1) this.lastWrite = this.lastWrite.then(() => this.write());
    return this.lastWrite;
  }

  private async write(): Promise<void> {
    const lines = this.pendingLines;
    this.pendingLines = [];
    await withPathInError(this.path, this.file.appendFile(lines.join('')));
  }

  /** Waits until all results are on disk. It may be called again. */
  async close(): Promise<void> {
    await this.lastWrite.catch(() => {});
    await this.file.close();
  }
}

/** @param isWhole whether no run is missing. The last line then marks the sweep as finished */
export function* journalText(
  { identity, source }: JournalHeader,
  cells: readonly CellResult[],
  { isWhole }: { readonly isWhole: boolean },
): Iterable<string> {
  const sweep = sweepId(identity);
  const names = source.plugIns.map(({ file }) => basename(file));
  const copy = names.length === 0 ? source : withPlugInPaths(source, names);
  yield `${JSON.stringify(withFormat('sweep', { sweep, ...identity, source: copy }))}\n`;
  for (const cell of cells) yield journalLine(sweep, cell);
  if (isWhole) yield journalLine(sweep, { finished: true });
}

function journalLine(sweep: string, entry: object): string {
  return `${JSON.stringify({ sweep, ...entry })}\n`;
}

/*
 * The folder of `sweep --out` and `merge --out`. It is locked while either command writes to it.
 *
 * A running sweep adds each run to its journal (journal.ts). That journal and a `machine.json` with the command are its *drafts*.
 * They lie in the folder itself, unless the folder holds a finished sweep. Then they lie in the subfolder `unfinished-sweep`, so
 * that the earlier results stay whole until the new ones replace them all at once.
 */

import { existsSync } from 'node:fs';
import { readFile, realpath, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { lockFolder } from '../../cli/output/folder-lock.ts';
import { machineJson } from '../../cli/output/manifest.ts';
import { makeFolder } from '../../cli/output/out-files.ts';
import { type ResultFiles, replaceResults } from '../../cli/output/out-folder/replace-results.ts';
import type { OutFolder } from '../../cli/output/results.ts';
import { writeWhole } from '../../cli/output/whole-file.ts';
import type { Invocation } from '../../cli/scenario-file.ts';
import { isSameBuild, type SweepIdentity, sweepId } from './identity.ts';
import { JOURNAL, type JournalHeader, journalText, SweepJournal, UNFINISHED } from './journal.ts';
import type { Part } from './parts.ts';
import { readJournal } from './read-journal.ts';
import { checkNothingUnfinished, type ResumedSweep, resumableRuns } from './resuming.ts';

const MACHINE = 'machine.json';

/** The journal's header, and how the user named the scenario. That depends on the machine, so it goes into `machine.json`. */
interface FolderHeader extends JournalHeader {
  readonly invocation?: Invocation | undefined;
}

interface Start extends Pick<ResumedSweep, 'isComplete'> {
  readonly resume: boolean;
  /** Called with the identity of the journal that is to be resumed, before it is compared with this sweep's. */
  readonly onResume: (stored: SweepIdentity) => void;
}

export class SweepFolder {
  /** The finished runs that `start` has resumed from an existing journal. */
  completed: readonly CellResult[] = [];
  /** Set by `start` if another build has finished this sweep. Its files stay as they are, and there is no journal to add to. */
  otherBuildIdentity: SweepIdentity | undefined = undefined;
  journal: SweepJournal | undefined = undefined;
  readonly path: string;
  private readonly out: OutFolder;
  private readonly header: FolderHeader;
  private readonly unlock: () => Promise<void>;
  /** The paths of the drafts, relative to the folder. */
  private drafts: readonly string[] = [];

  private constructor(out: OutFolder, header: FolderHeader, unlock: () => Promise<void>) {
    this.path = out.folder!;
    this.out = out;
    this.header = header;
    this.unlock = unlock;
  }

  /** @throws UsageError if another sweep writes there */
  static async lock(out: OutFolder, header: FolderHeader): Promise<SweepFolder> {
    const folder = out.folder!;
    const isNew = !existsSync(folder);
    await makeFolder(folder);
    // This removes only an empty folder, which a sweep leaves if it cannot run.
    const removeIfNew = async (): Promise<void> => {
      if (isNew) await rmdir(folder).catch(() => {});
    };
    const unlock = await lockFolder(folder).catch(async (error: unknown) => {
      await removeIfNew();
      throw error;
    });
    return new SweepFolder(out, header, () => unlock().then(removeIfNew));
  }

  /**
   * Starts the journal, or continues the latest one.
   *
   * @throws UsageError if `resume` finds another sweep's runs, or if unfinished work would be lost
   */
  async start({ resume, isComplete, onResume }: Start): Promise<void> {
    const { identity, invocation } = this.header;
    const inFolder = await readJournal(join(this.path, JOURNAL));
    const inSubfolder = await readJournal(join(this.path, UNFINISHED, JOURNAL));
    const latest = inSubfolder ?? inFolder;
    if (latest !== undefined) {
      const folder = inSubfolder ? join(this.path, UNFINISHED) : this.path;
      if (resume) onResume(latest.identity);
      if (resume) this.completed = resumableRuns(folder, latest, { identity, isComplete });
      else checkNothingUnfinished(folder, latest, identity);
      if (this.completed.length > 0 && !isSameBuild(latest.identity, identity)) {
        this.otherBuildIdentity = latest.identity;
        return;
      }
    }

    const subfolder = inSubfolder || inFolder?.finished ? UNFINISHED : '';
    const folder = join(this.path, subfolder);
    await makeFolder(folder);
    this.drafts = await draftsIn(this.path, subfolder);
    this.journal = await SweepJournal.create(join(folder, JOURNAL), this.header, this.completed);
    if (this.drafts.includes(join(subfolder, MACHINE))) {
      await writeWhole(join(folder, MACHINE), machineJson(Date.now(), { durationSec: undefined, invocation }));
    }
  }

  /** Replaces the earlier results by those of the sweep that `start` began. */
  async finish(files: ResultFiles, cells: readonly CellResult[]): Promise<void> {
    const { identity, invocation } = this.header;
    const owner = ownerOf(identity);
    if (this.otherBuildIdentity !== undefined) {
      // Keep the other build's files, and add only those that are missing.
      const all = Object.entries({ ...files, [MACHINE]: machineJson(Date.now()) });
      const lacking = all.filter(([name]) => !existsSync(join(this.path, name)));
      if (lacking.length > 0)
        await replaceResults(this.path, Object.fromEntries(lacking), { owner, accumulates: true });
      return;
    }
    await this.journal?.close();
    const journal = journalText(this.header, cells, { isWhole: true });
    await this.out.write({ ...files, [JOURNAL]: journal }, { owner, drafts: this.drafts }, { invocation });
    // Drafts in the folder itself have been overwritten by the results.
    if (!this.drafts.includes(JOURNAL)) await this.discardDrafts();
  }

  /**
   * Replaces the earlier results by those that were merged from `parts`.
   *
   * @throws UsageError if the folder holds an interrupted sweep whose runs are not among `cells`
   */
  async finishMerge(files: ResultFiles, { cells, parts, isWhole }: MergedRuns): Promise<void> {
    const { identity, invocation } = this.header;

    // Merging a folder into itself only rewrites the outputs, and keeps the journal.
    if (parts.length === 1 && (await realpath(parts[0]!.folder)) === (await realpath(this.path))) {
      const drafts = await draftsIn(this.path, '');
      const own = parts[0]!.identity;
      const isPartial = !isWhole && own.shard === undefined;
      await this.out.write(files, { owner: ownerOf(own), isPartial, drafts, retained: [JOURNAL] }, { invocation });
      return;
    }
    const existing = await readJournal(join(this.path, JOURNAL));
    const indexes = new Set(cells.map(({ index }) => index));
    const hasOtherRuns =
      existing !== undefined &&
      (sweepId(existing.identity) !== sweepId(identity) || existing.completed.some(({ index }) => !indexes.has(index)));
    if (hasOtherRuns) checkNothingUnfinished(this.path, existing, identity);
    const journal = journalText(this.header, cells, { isWhole });
    const inputs = parts.map(({ folder }) => folder);
    await this.out.write({ ...files, [JOURNAL]: journal }, { inputs, isPartial: !isWhole }, { invocation });
  }

  async discardDrafts(): Promise<void> {
    await this.journal?.close();
    for (const name of this.drafts) await rm(join(this.path, name), { force: true });
    await rmdir(join(this.path, UNFINISHED)).catch(() => {});
  }

  /** Waits until all runs are on disk, then releases the folder. */
  async close(): Promise<void> {
    await this.journal?.close();
    await this.unlock();
  }
}

interface MergedRuns {
  readonly cells: readonly CellResult[];
  readonly parts: readonly Part[];
  /** Whether no run is missing. */
  readonly isWhole: boolean;
}

/**
 * The *owner* under which results are written. Each shard has its own, so it replaces neither another shard nor the whole
 * sweep.
 */
function ownerOf({ shard }: SweepIdentity): string {
  return shard === undefined ? 'sweep' : `shard-${shard.replace('/', '-of-')}`;
}

/** The drafts that a sweep may write. `machine.json` is not among them if it belongs to a finished command, or to the user. */
async function draftsIn(folder: string, subfolder: string): Promise<readonly string[]> {
  const text = await readFile(join(folder, subfolder, MACHINE), 'utf8').catch(() => undefined);
  const isDraft = text === undefined || (text.includes('"startedAt"') && !text.includes('"durationSec"'));
  return (isDraft ? [JOURNAL, MACHINE] : [JOURNAL]).map((name) => join(subfolder, name));
}

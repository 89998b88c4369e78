/*
 * Finds the *parts* that `merge` puts together: the journals of a sweep's shards, or that of a whole sweep. A *journal* is the
 * file of finished runs. Its *identity* is everything that determines their results, and is shared by the shards of one sweep.
 *
 * A folder may hold more than one sweep, such as the result of an earlier merge beside new shards. Only the user knows which is meant,
 * so that is an error which names both.
 */

import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { UsageError } from '../../cli/failure.ts';
import { KEPT_FOLDER_PREFIX } from '../../cli/output/out-folder/replace-results.ts';
import type { Invocation } from '../../cli/scenario-file.ts';
import { list, object, text } from '../../engine/shape.ts';
import { shellWord } from '../../words/shell.ts';
import { buildText, differences, isSameBuild, relabelled, sweepId } from './identity.ts';
import { JOURNAL, UNFINISHED } from './journal.ts';
import { type JournalContent, readJournal } from './read-journal.ts';

/** The folder of a sweep, or of one shard of it. */
export interface Part extends JournalContent {
  readonly folder: string;
  /** The command-line arguments that produced the part, starting with `sweep`; undefined if they are not known. */
  readonly command: readonly string[] | undefined;
  /** How that command named the scenario and its plug-ins; undefined if it is not known. */
  readonly invocation?: Invocation | undefined;
}

/**
 * Reads the parts of a sweep.
 *
 * @param folders each is a part's folder, a folder of such folders, or the path of a single journal
 * @param except a subfolder to skip: the output folder of the merge
 * @returns the parts, and a message for each folder without any: a task that was killed early may have left nothing
 * @throws UsageError if none is a part, or if they do not belong together
 */
export async function readParts(
  folders: readonly string[],
  except: string | undefined,
): Promise<{ readonly parts: readonly Part[]; readonly folderProblems: readonly string[] }> {
  const parts: Part[] = [];
  const folderProblems: string[] = [];
  for (const folder of new Set(folders)) {
    const inside = await partsAt(folder, except);
    if (inside.length === 0) folderProblems.push(await whyNoPart(folder));
    parts.push(...inside);
  }
  if (parts.length === 0) {
    throw new UsageError(
      folderProblems.join('\nerror: '),
      'name the folders that etcdsim sweep --shard wrote with --out',
    );
  }
  checkSameSweep(parts);
  return { parts, folderProblems };
}

/** The parts that one argument stands for. */
async function partsAt(path: string, except: string | undefined): Promise<readonly Part[]> {
  const isJournal = basename(path) === JOURNAL;
  const own = await partIn(isJournal ? dirname(path) : path);
  if (isJournal) return own === undefined ? [] : [own];
  const outer = own === undefined ? await partsInside(path, except) : [own];
  const parts: Part[] = [];
  for (const part of outer) parts.push(part, ...(await furtherParts(part, except)));
  return parts;
}

async function partIn(folder: string): Promise<Part | undefined> {
  const journal = await readJournal(join(folder, JOURNAL)).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOTDIR') return undefined;
    throw error;
  });
  return journal && { ...journal, folder, ...(await machineIn(folder)) };
}

async function pathsInside(folder: string, except: string | undefined): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.map((name) => join(folder, name)).filter((path) => resolve(path) !== (except && resolve(except)));
}

async function partsInside(folder: string, except: string | undefined): Promise<readonly Part[]> {
  const parts = await Promise.all((await pathsInside(folder, except)).map(partIn));
  return parts.filter((part) => part !== undefined);
}

/** The shards two levels down, such as `FOLDER/parts/1`. */
async function groupedShards(folder: string, except: string | undefined): Promise<readonly Part[]> {
  const parts = await Promise.all((await pathsInside(folder, except)).map((group) => partsInside(group, except)));
  return parts.flat().filter(({ identity }) => identity.shard !== undefined);
}

/**
 * The parts in the subfolders of a part: shards, and a later sweep that has not finished.
 *
 * @throws UsageError if one of them belongs to another sweep
 */
async function furtherParts(own: Part, except: string | undefined): Promise<readonly Part[]> {
  const isOfSameSweep = ({ identity }: Part): boolean => sweepId(identity) === sweepId(own.identity);
  const inside = (await partsInside(own.folder, except)).filter(
    ({ folder, identity }) => identity.shard !== undefined || basename(folder) === UNFINISHED,
  );
  inside.push(...(await groupedShards(own.folder, except)));

  // A shard that is written over another moves the older one into a `kept-` folder. Such a folder is never the newer sweep.
  const rivals = inside.filter((part) => !isOfSameSweep(part) && !basename(part.folder).startsWith(KEPT_FOLDER_PREFIX));
  if (rivals.length > 0) throw twoSweepsError(own, rivals);

  return inside.filter(isOfSameSweep);
}

function twoSweepsError(own: Part, rivals: readonly Part[]): UsageError {
  const journal = join(own.folder, JOURNAL);
  const [rival] = rivals as [Part];
  const partial = rivals.every(({ finished }) => finished) ? '' : ' --partial';
  return new UsageError(
    `${own.folder} holds two sweeps, in ${journal} and in ${rival.folder}. The second has:${differenceLines(rival, own)}`,
    [
      'specify which one to merge:',
      `  etcdsim merge ${shellWord(journal)}`,
      `  etcdsim merge ${rivals.map(({ folder }) => shellWord(folder)).join(' ')}${partial}`,
    ].join('\n'),
  );
}

/** What differs between the sweeps of two parts, each on a new, indented line. */
function differenceLines({ identity }: Part, { identity: reference }: Part): string {
  const lines = differences(identity, reference);
  if (!isSameBuild(identity, reference))
    lines.unshift(`version: ${buildText(identity)},\n    not ${buildText(reference)}`);
  return lines.map((line) => `\n  ${line}`).join('');
}

async function whyNoPart(folder: string): Promise<string> {
  const found = await stat(folder).catch(() => undefined);
  if (found === undefined) return `${folder}: no such folder`;
  return found.isDirectory()
    ? `${folder}: has no ${JOURNAL}, so no sweep ran there`
    : `${folder}: is a file, not a folder`;
}

/** The assertions that the parts' commands had as `--expect`. */
export function givenAssertions(parts: readonly Part[]): readonly string[] {
  const texts = parts.flatMap(({ command = [] }) =>
    command.flatMap((arg, i) => (command[i - 1] === '--expect' ? arg : (/^--expect=(.*)/.exec(arg)?.[1] ?? []))),
  );
  return [...new Set(texts)];
}

const invocationShape = object({
  scenario: text,
  set: list(object({ path: text, value: text })),
  own: object({ 'workload?': text, 'faults?': list(text), 'invariants?': list(text) }),
  'plugIns?': list(text),
  axisValues: list(list(text)),
});

/** What the folder's `machine.json` says about the command that made it. */
async function machineIn(folder: string): Promise<Pick<Part, 'command' | 'invocation'>> {
  try {
    const { command, invocation } = JSON.parse(await readFile(join(folder, 'machine.json'), 'utf8'));
    const args: unknown = Array.isArray(command) ? command.slice(1) : undefined;
    const isSweep = Array.isArray(args) && args[0] === 'sweep' && args.every((arg) => typeof arg === 'string');
    const isReadable = invocationShape(invocation, 'invocation').length === 0;
    return { command: isSweep ? args : undefined, invocation: isReadable ? invocation : undefined };
  } catch {
    return { command: undefined };
  }
}

/** Compares all parts with the sweep to which most of them belong. */
function checkSameSweep(parts: readonly Part[]): void {
  const ids = parts.map(({ identity }) => sweepId(identity));
  const count = (id: string): number => ids.filter((each) => each === id).length;
  const reference = parts[ids.indexOf(ids.reduce((commonest, id) => (count(id) > count(commonest) ? id : commonest)))]!;
  const others = parts.filter((_, i) => ids[i] !== sweepId(reference.identity));
  if (others.length === 0) return;
  const lines = others.map(
    (part) =>
      `${part.folder} belongs to a different sweep than ${reference.folder}:${differenceLines(part, reference)}`,
  );
  throw new UsageError(
    lines.join('\nerror: '),
    'leave it out, or run it again with the same build, options and files as the others',
  );
}

/**
 * The results of all parts, by index.
 *
 * @throws UsageError if two parts disagree about a run that both have
 */
export function mergeResults(parts: readonly Part[]): ReadonlyMap<number, CellResult> {
  const results = new Map<number, CellResult>();
  const owners = new Map<number, Part>();
  for (const part of parts) {
    for (const result of relabelled(part.completed, part.identity, parts[0]!.identity)) {
      const before = results.get(result.index);
      if (before === undefined) {
        results.set(result.index, result);
        owners.set(result.index, part);
      } else if (withoutExtras(before) !== withoutExtras(result)) {
        throw disagreement(owners.get(result.index)!.folder, before, part.folder, result);
      } else results.set(result.index, { ...before, ...result });
    }
  }
  return results;
}

/** A run is the same whether or not `--cdf` has kept its latencies, and `--x time` its outcomes. */
function withoutExtras(result: CellResult): string {
  return JSON.stringify({ ...result, latencies: undefined, outcomes: undefined });
}

function disagreement(folder: string, first: CellResult, otherFolder: string, second: CellResult): UsageError {
  const names = new Set([...Object.keys(first.metrics), ...Object.keys(second.metrics)]);
  const metric = [...names].find((name) => first.metrics[name]?.value !== second.metrics[name]?.value);
  const values = metric && `: ${metric} is ${first.metrics[metric]?.value} and ${second.metrics[metric]?.value}`;
  const cell = Object.entries(first.cell).map(([path, value]) => `${path}=${value}, `);
  return new UsageError(
    `${folder} and ${otherFolder} disagree about the same run (${cell.join('')}replication ${first.replication})${values ?? ''}`,
    'the same version always gives the same results, so one of the two was modified: rerun it',
  );
}

/*
 * Finds the runs that `etcdsim merge` lacks, and builds the commands that would produce them.
 *
 * A sweep can be split into *shards*: `--shard 2/8` is `{ index: 2, of: 8 }`. A *part* is the output folder of one shard.
 */

import { basename, dirname, join } from 'node:path';
import type { CellResult } from '../../analysis/judging/cell.ts';
import type { PlannedRun } from '../../analysis/sweep/planned-runs.ts';
import { countedInDigits } from '../../words/number.ts';
import { shellWord } from '../../words/shell.ts';
import type { Part } from './parts.ts';

/** A shard of a sweep that lacks runs. */
interface IncompleteShard {
  /** 1-based. */
  readonly index: number;
  readonly missing: number;
  readonly runs: number;
}

export interface MissingRuns {
  readonly missing: number;
  readonly total: number;
  /** The number of shards into which the sweep was divided. */
  readonly of: number;
  readonly incomplete: readonly IncompleteShard[];
}

/** Returns the planned runs of a shard, or of the whole sweep. */
type RunsOf = (shard?: { readonly index: number; readonly of: number }) => readonly PlannedRun[];

/** Looks for runs without results, and for the shards to which they belong. @param parts the shards' folders that were found */
export function missingRuns(runsOf: RunsOf, results: ReadonlyMap<number, CellResult>, parts: readonly Part[]) {
  const missingIn = (runs: readonly PlannedRun[]): number => runs.filter(({ index }) => !results.has(index)).length;
  const all = runsOf();
  const missing = missingIn(all);
  // If the number of shards has changed, the largest one applies.
  const of = Math.max(...parts.map((part) => shardOf(part)?.of ?? 1));
  const incomplete =
    missing === 0
      ? []
      : Array.from({ length: of }, (_, i): IncompleteShard => {
          const runs = runsOf({ index: i + 1, of });
          return { index: i + 1, missing: missingIn(runs), runs: runs.length };
        }).filter((part) => part.missing > 0);
  return { missing, total: all.length, of, incomplete } satisfies MissingRuns;
}

function shardOf({ identity }: Part): { readonly index: number; readonly of: number } | undefined {
  if (identity.shard === undefined) return undefined;
  const [index, of] = identity.shard.split('/').map(Number);
  return { index: index!, of: of! };
}

/** Longer lists of commands are cut; the numbers of the shards suffice for a job array. */
const MAX_COMMANDS = 10;

/** What is missing, and the commands that make it. */
export function missingText({ missing, total, of, incomplete }: MissingRuns, parts: readonly Part[]) {
  const numbers = ranges(incomplete.map(({ index }) => index));
  const where = of === 1 ? '' : `, in ${incomplete.length === 1 ? 'shard' : 'shards'} ${numbers} of ${of}`;
  const commands = incomplete.slice(0, MAX_COMMANDS).map((part) => {
    const what = of === 1 ? '' : `  shard ${part.index}, ${part.missing} of ${countedInDigits(part.runs, 'run')}:\n`;
    return `${what}    ${commandFor({ index: part.index, of }, parts)}\n`;
  });
  const rest = incomplete.length - commands.length;
  return {
    problem: `${missing} of ${total} runs are missing${where}`,
    commands: `${commands.join('')}${rest > 0 ? `  and so on for the other ${rest === 1 ? 'shard' : `${rest} shards`}\n` : ''}`,
  };
}

/** `2,5,7-19`, as job arrays take it. */
function ranges(numbers: readonly number[]): string {
  const found: [number, number][] = [];
  for (const number of numbers) {
    const last = found.at(-1);
    if (last !== undefined && last[1] === number - 1) last[1] = number;
    else found.push([number, number]);
  }
  return found.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`)).join(',');
}

/** Options of the typed command that are replaced, and whether a value follows. */
const REPLACED: Readonly<Record<string, boolean>> = { '--shard': true, '--out': true, '--resume': false };

/** The command that runs a shard, or what is missing of it. */
function commandFor(shard: { readonly index: number; readonly of: number }, parts: readonly Part[]): string {
  const own = parts.find((part) => part.identity.shard === shardText(shard));
  const originalArgs = own?.command ?? parts.find(({ command }) => command !== undefined)?.command ?? ['sweep', '...'];
  const kept: string[] = [];
  for (let i = 0; i < originalArgs.length; i++) {
    const [name] = originalArgs[i]!.split('=', 1);
    if (!Object.hasOwn(REPLACED, name!)) kept.push(originalArgs[i]!);
    else if (REPLACED[name!] && originalArgs[i] === name) i++;
  }
  const part = shard.of === 1 ? [] : ['--shard', shardText(shard)!];
  const args = [...kept, ...part, '--out', own?.folder ?? folderFor(shard.index, parts), '--resume'];
  return ['etcdsim', ...args.map(shellWord)].join(' ');
}

function shardText({ index, of }: { readonly index: number; readonly of: number }): string | undefined {
  return of === 1 ? undefined : `${index}/${of}`;
}

/** Names a shard's folder after the existing ones, whose numbers (`out/part-3`) may count from 1 or from 0. */
function folderFor(index: number, parts: readonly Part[]): string {
  for (const part of parts) {
    const name = basename(part.folder);
    const number = /\d+(?=\D*$)/.exec(name)?.[0];
    const offset = Number(number) - (shardOf(part)?.index ?? Number.NaN);
    if (offset === 0 || offset === -1) {
      const own = `${index + offset}`.padStart(number!.length, '0');
      return join(dirname(part.folder), name.replace(/\d+(?=\D*$)/, own));
    }
  }
  return join(dirname(parts[0]!.folder), `part-${index}`);
}

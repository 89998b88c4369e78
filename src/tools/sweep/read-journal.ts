import { createReadStream } from 'node:fs';
import { count, fitting, isObject, list, object, text } from '../../checking/history/shape.js';
import { UsageError } from '../../cli/failure.js';
import { isLater } from '../../cli/manifest.js';
import { fromFirstFormat } from '../../compat/journal.js';
import type { CellResult } from '../../run/index.js';
import { type SweepIdentity, sweepId } from './identity.js';
import type { ScenarioCopy } from './scenario-copy.js';

/** What the journal of a sweep, or of a part of it, contains. */
export interface JournalContent {
  readonly identity: SweepIdentity;
  readonly source: ScenarioCopy;
  readonly completed: readonly CellResult[];
  /** The numbers of lines that were left out. */
  readonly damaged: readonly number[];
  /** Whether all runs are there; otherwise the sweep was interrupted, or is still running. */
  readonly finished: boolean;
}

type Line = Readonly<Record<string, unknown>>;

/**
 * Reads a journal. Lines that are damaged are left out, as a full disk or a machine without power may leave them; their runs
 * have to be repeated.
 *
 * @returns undefined if there is no such file
 * @throws UsageError if it is something else, or has lines of several sweeps
 */
export async function readJournal(path: string): Promise<JournalContent | undefined> {
  let first: Line | undefined;
  const rest: Line[] = [];
  const damaged: number[] = [];
  let number = 0;
  try {
    for await (const line of linesIn(path)) {
      number++;
      const read = parsed(line);
      if (first === undefined) {
        if (read?.['scenario'] === undefined) break;
        first = read;
      } else if (read !== undefined && isValid(read)) rest.push(read);
      else damaged.push(number);
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  if (first === undefined) {
    throw new UsageError(`${path}:1: expected the journal of a sweep, found something else`, 'choose another --out');
  }
  if (isLater('sweep', first['format'])) {
    throw new UsageError(`${path}: written by etcdsim ${first['version']}, a later version`, 'use that version');
  }
  const [problem] = (first['sweep'] === undefined ? identityShape : headShape)(first, 'sweep');
  if (problem !== undefined) throw new UsageError(`${path}:1: ${problem}`, 'was it changed by hand?');
  if (first['sweep'] === undefined) return { ...fromFirstFormat(first, rest), damaged };
  const { sweep, format: _, source, ...identity } = first;
  if (sweep !== sweepId(identity as unknown as SweepIdentity) || rest.some((line) => line['sweep'] !== sweep)) {
    throw new UsageError(`${path} holds lines of more than one sweep`, 'choose another --out and start again');
  }
  return {
    identity: identity as unknown as SweepIdentity,
    source: source as ScenarioCopy,
    completed: rest
      .filter(({ index }) => index !== undefined)
      .map(({ sweep: _, ...result }) => result as unknown as CellResult),
    damaged,
    finished: rest.some(({ finished }) => finished === true),
  };
}

const anObject = fitting<object>('an object', isObject);
const axes = list(object({ path: text, values: list(text) }));
const identityFields = { version: text, seed: text, replications: count, axes, scenario: anObject };
const identityShape = object(identityFields);
const plugIn = object({ kind: text, file: text, name: text, options: anObject });
const settings = list(object({ path: text, value: text }));
const source = object({ text, set: settings, vary: axes, plugIns: list(plugIn), files: anObject });
const origin = object({ build: text, inputs: list(object({ name: text, fingerprint: text })), unknown: list(text) });
const headShape = object({ ...identityFields, source, 'origin?': origin });

/** Whether a line is whole: a result, or the end of the sweep. */
function isValid({ index, cell, replication, metrics }: Line): boolean {
  if (index === undefined) return true;
  const isFigure = (figure: unknown): boolean =>
    isObject(figure) && typeof figure['unit'] === 'string' && Number.isFinite(figure['value']);
  return (
    Number.isSafeInteger(index) &&
    Number.isSafeInteger(replication) &&
    isObject(cell) &&
    isObject(metrics) &&
    Object.values(metrics).every(isFigure)
  );
}

/** Of a journal, the first line is the longest: it holds the scenario and the files that this names. */
const MAX_LINE = 400e6;

/** One by one, since a large sweep's journal is longer than the longest text. The last line may be half a one. */
async function* linesIn(path: string): AsyncGenerator<string> {
  let begun = '';
  for await (const piece of createReadStream(path, { encoding: 'utf8' })) {
    const [first, ...lines] = (piece as string).split('\n');
    begun += first;
    for (const line of lines) {
      yield begun;
      begun = line;
    }
    if (begun.length > MAX_LINE) return;
  }
  // An editor may have removed the last newline. Half an object is never JSON.
  if (begun !== '') yield begun;
}

function parsed(line: string): Line | undefined {
  try {
    return Object(JSON.parse(line));
  } catch {
    return undefined;
  }
}

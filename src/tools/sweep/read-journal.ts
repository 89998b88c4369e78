/*
 * Reads and validates the *journal* of a sweep or shard. It is a JSON Lines file: a header with the sweep's *identity*
 * (everything that determines its results) and a copy of its scenario, and then one line per finished run. A line with
 * `finished` or `failed` marks the end.
 */

import { createReadStream } from 'node:fs';
import type { CellResult } from '../../analysis/judging/cell.ts';
import { UsageError } from '../../cli/failure.ts';
import { isNewerFormat } from '../../cli/output/manifest.ts';
import { commandShape } from '../../cli/repeating/recorded-command.ts';
import { count, fitting, isObject, list, object, text } from '../../engine/shape.ts';
import { fromFirstFormat, withStoredVerdict } from '../../migrations/journal.ts';
import { areStartConditions } from '../../run/start-conditions.ts';
import { withoutScenarioSecrets, withoutSecretsInData } from '../../scenario/secrets.ts';
import { type SweepIdentity, sweepId } from './identity.ts';
import type { ScenarioCopy } from './scenario-copy.ts';

export interface JournalContent {
  readonly identity: SweepIdentity;
  readonly source: ScenarioCopy;
  readonly completed: readonly CellResult[];
  /** The line numbers of corrupt lines, which were skipped. */
  readonly damaged: readonly number[];
  /** Whether all runs are there; otherwise the sweep was interrupted, or is still running. */
  readonly finished: boolean;
  /** Whether the sweep ended in an error, such as that of a plug-in. */
  readonly hasFailed?: boolean;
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
  let header: Line | undefined;
  const entries: Line[] = [];
  const damaged: number[] = [];
  let lineNumber = 0;
  try {
    for await (const line of linesIn(path)) {
      lineNumber++;
      const read = parsed(line);
      if (header === undefined) {
        if (read?.['scenario'] === undefined) break;
        header = read;
      } else if (read !== undefined && isValid(read)) entries.push(read);
      else damaged.push(lineNumber);
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  if (header === undefined) {
    throw new UsageError(`${path}:1: expected the journal of a sweep, found something else`, 'choose another --out');
  }
  if (isNewerFormat('sweep', header['format'])) {
    throw new UsageError(`${path}: written by etcdsim ${header['version']}, a later version`, 'use that version');
  }
  // `sweep` is the sweep's id, which the first format of journals did not have.
  const [problem] = (header['sweep'] === undefined ? identityShape : headerShape)(header, 'sweep');
  if (problem !== undefined) throw new UsageError(`${path}:1: ${problem}`, 'was it changed by hand?');
  if (header['sweep'] === undefined) return { ...fromFirstFormat(header, entries), damaged };
  const { sweep, format: _, source, ...identity } = header;
  if (sweep !== sweepId(identity as unknown as SweepIdentity) || entries.some((line) => line['sweep'] !== sweep)) {
    throw new UsageError(`${path} holds lines of more than one sweep`, 'choose another --out and start again');
  }
  return {
    identity: { ...identity, scenario: withoutSecretsInData(identity['scenario']) } as unknown as SweepIdentity,
    source: withoutSecrets(source as ScenarioCopy),
    completed: entries
      .filter(({ index }) => index !== undefined)
      .map(({ sweep: _, ...result }) => withStoredVerdict(result as unknown as CellResult)),
    damaged,
    finished: entries.some(({ finished }) => finished === true),
    hasFailed: entries.some(({ failed }) => failed === true),
  };
}

/** Up to 2.2.0, a journal could have secrets in the text of its scenario. */
function withoutSecrets({ command, ...copy }: ScenarioCopy): ScenarioCopy {
  const cleaned = <Of extends { readonly text: string }>(of: Of): Of => ({
    ...of,
    text: withoutScenarioSecrets(of.text),
  });
  return { ...cleaned(copy), command: command && { ...command, scenarios: command.scenarios.map(cleaned) } };
}

// Validators for the header. Each returns a list of problems. A key that ends in `?` is optional.
const anObject = fitting<object>('an object', isObject);
const axes = list(object({ path: text, values: list(text) }));
const identityFields = { version: text, seed: text, replications: count, axes, scenario: anObject };
const identityShape = object(identityFields);
const plugIn = object({ kind: text, file: text, name: text, options: anObject });
const settings = list(object({ path: text, value: text }));
const source = object({
  text,
  set: settings,
  vary: axes,
  plugIns: list(plugIn),
  files: anObject,
  'command?': commandShape,
});
const origin = object({ build: text, inputs: list(object({ name: text, fingerprint: text })), unknown: list(text) });
const headerShape = object({ ...identityFields, source, 'origin?': origin });

/** Whether a line is whole: a result, or the end of the sweep. */
function isValid({ index, cell, replication, metrics, conditions, latencies, outcomes }: Line): boolean {
  if (index === undefined) return true;
  const isMetricValue = (metric: unknown): boolean =>
    isObject(metric) && typeof metric['unit'] === 'string' && Number.isFinite(metric['value']);
  return (
    Number.isSafeInteger(index) &&
    Number.isSafeInteger(replication) &&
    isObject(cell) &&
    isObject(metrics) &&
    Object.values(metrics).every(isMetricValue) &&
    (conditions === undefined || areStartConditions(conditions)) &&
    (outcomes === undefined || areOutcomes(outcomes)) &&
    (latencies === undefined || (isObject(latencies) && [latencies['reads'], latencies['writes']].every(isHistogram)))
  );
}

/** Validates a run's `outcomes`: its metrics as time series, and the times of its faults. */
function areOutcomes(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { stepSec, endSec, series, faults } = value;
  const isSeries = (values: unknown): boolean =>
    Array.isArray(values) && values.every((each) => each === null || Number.isFinite(each));
  const isFault = (fault: unknown): boolean =>
    isObject(fault) && typeof fault['name'] === 'string' && [fault['fromSec'], fault['toSec']].every(Number.isFinite);
  return (
    [stepSec, endSec].every(Number.isFinite) &&
    isObject(series) &&
    Object.values(series).every(isSeries) &&
    Array.isArray(faults) &&
    faults.every(isFault)
  );
}

function isHistogram(value: unknown): boolean {
  const isPair = (pair: unknown): boolean => Array.isArray(pair) && pair.length === 2 && pair.every(Number.isFinite);
  return Array.isArray(value) && value.every(isPair);
}

/** In characters. The header can be very long, since it embeds the scenario and the files that the scenario names. */
const MAX_LINE_LENGTH = 400e6;

/** Streams the lines, since a large journal exceeds the maximum string length. The last line may be truncated. */
async function* linesIn(path: string): AsyncGenerator<string> {
  let partialLine = '';
  for await (const chunk of createReadStream(path, { encoding: 'utf8' })) {
    const [first, ...lines] = (chunk as string).split('\n');
    partialLine += first;
    for (const line of lines) {
      yield partialLine;
      partialLine = line;
    }
    if (partialLine.length > MAX_LINE_LENGTH) return;
  }
  // An editor may have removed the last newline. A truncated line is safe to yield, since it cannot parse as JSON.
  if (partialLine !== '') yield partialLine;
}

function parsed(line: string): Line | undefined {
  try {
    return Object(JSON.parse(line));
  } catch {
    return undefined;
  }
}

import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { TraceRecord } from '../../model/workload/index.ts';
import { BadTrace, traceRecords, withRecording } from '../../run/trace-records.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { listed } from '../../words/list.ts';
import { fileInput, type Input } from './identity.ts';
import { readTextFile, UnreadableFile } from './text-file.ts';

export { BadTrace };

/**
 * Loads the trace, a recording of real requests, that a scenario's workload replays; a scenario without one comes back as it is.
 *
 * @param folder that a relative path starts from; default the current one
 * @throws BadTrace
 */
export function withTrace(scenario: ResolvedScenario, folder: string | undefined): ResolvedScenario {
  return withTraceInput(scenario, folder).scenario;
}

/** Like `withTrace`, but also returns the fingerprint of the file that was read, if any. */
export function withTraceInput(
  given: ResolvedScenario,
  folder = '.',
): { readonly scenario: ResolvedScenario; readonly inputs: readonly Input[] } {
  const inputs: Input[] = [];
  const scenario = withRecording(given, (file) => {
    const path = resolve(folder, file);
    const text = traceText(path);
    inputs.push(fileInput(file, text));
    return traceRecords(text, path);
  });
  return { scenario, inputs };
}

/**
 * Describes what is wrong with a recording that a scenario names; undefined if it can be read.
 *
 * @param folder where a relative path starts; default: the current folder
 * @param warn called with what a replay will leave out, if there is something
 */
export function recordingProblem(file: string, folder = '.', warn?: (text: string) => void): string | undefined {
  const path = resolve(folder, file);
  const leftOut: string[] = [];
  try {
    traceRecords(traceText(path), path, (line, { m: method }) =>
      leftOut.push(`${method || 'no method'} in line ${line}`),
    );
    if (leftOut.length > 0) {
      const more = leftOut.length > MAX_LISTED ? [`${leftOut.length - MAX_LISTED} more`] : [];
      const requests = listed([...leftOut.slice(0, MAX_LISTED), ...more]);
      warn?.(`${file}: the replay skips requests that are unsupported or have no key: ${requests}`);
    }
    return undefined;
  } catch (error) {
    if (error instanceof BadTrace) return `${error.problem}: "${file}"`;
    throw error;
  }
}

const MAX_LISTED = 5;

/** @param path JSON lines, which may be gzipped */
export function readTrace(path: string): TraceRecord[] {
  return traceRecords(traceText(path), path);
}

/** The text of a recording, unzipped. */
export function traceText(path: string): string {
  try {
    // A recording is read more than once, which a pipe does not allow.
    const status = statSync(path, { throwIfNoEntry: false });
    if (status !== undefined && !status.isFile() && !status.isDirectory()) throw new BadTrace(path, 'a device or pipe');
    return readTextFile(path, { expected: 'a recording' });
  } catch (error) {
    throw error instanceof UnreadableFile ? new BadTrace(path, error.found) : error;
  }
}

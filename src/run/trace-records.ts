/*
 * Parses and validates a *recording*, also called a trace: real requests to etcd that a workload replays, one JSON object per
 * line.
 *
 * Example: `{"t0": 1.5, "t1": 1.52, "c": 3, "m": "Range", "key": "/registry/pods/"}` is a Range by client 3, from 1.5 to 1.52 s.
 */

import type { TraceRecord } from '../model/workload/index.ts';
import { isUnknownRequest } from '../model/workload/trace-replay/recorded-request.ts';
import { builtInWorkload } from '../scenario/built-ins.ts';
import type { ResolvedScenario } from '../scenario/config.ts';
import { jsonProblem } from '../words/json-problem.ts';

/** A recording that cannot be read. */
export class BadTrace extends Error {
  override readonly name = 'BadTrace';
  /** The message without the path. */
  readonly problem: string;

  /** @param found `a folder`, `a line 3 that is not a JSON object` */
  constructor(path: string, found: string) {
    const problem = `expected a recording (JSON lines, which may be gzipped), found ${found}`;
    super(`${path}: ${problem}`);
    this.problem = problem;
  }
}

/** Adds the recording that the options of a scenario's workload name; a scenario without one comes back as it is. */
export function withRecording(
  scenario: ResolvedScenario,
  read: (file: string) => readonly TraceRecord[],
): ResolvedScenario {
  const { workload } = scenario;
  const declared = builtInWorkload(workload)?.options ?? {};
  const fileOption = Object.entries(declared).find(
    ([, option]) => option.type === 'file' && option.holds === 'recording',
  );
  if (fileOption === undefined || workload.recording !== undefined) return scenario;
  return { ...scenario, workload: { ...workload, recording: read(String(workload.options[fileOption[0]])) } };
}

/** The format that a recording may declare in an optional first line. */
const FORMAT = 'etcdsim-recording-2';

/**
 * Parses the text of a recording.
 *
 * @param path for error messages
 * @param leftOut called for each request that a replay will leave out
 */
export function traceRecords(
  text: string,
  path: string,
  leftOut?: (line: number, record: TraceRecord) => void,
): TraceRecord[] {
  const records: TraceRecord[] = [];
  text.split('\n').forEach((line, i) => {
    if (line.trim() === '' || (records.length === 0 && isFormatHeader(line))) return;
    const record = recordOf(line);
    if (typeof record === 'string') throw new BadTrace(path, `a line ${i + 1} ${record}`);
    if (leftOut !== undefined && isUnknownRequest(record)) leftOut(i + 1, record);
    records.push(record);
  });
  if (records.length === 0) throw new BadTrace(path, 'an empty file');
  return records;
}

function isFormatHeader(line: string): boolean {
  return new RegExp(`^\\s*\\{\\s*"format"\\s*:\\s*"${FORMAT}"\\s*\\}\\s*$`).test(line);
}

const OPTIONAL_STRING_FIELDS = ['key', 'ops', 'user', 'path'] as const;
const OPTIONAL_NUMBER_FIELDS = ['lim', 'n', 'rb', 'pb'] as const;

/** @returns the record, or what is wrong with it */
function recordOf(line: string): TraceRecord | string {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    const { column, text } = jsonProblem(line);
    return `that is not JSON: column ${column}: ${text}`;
  }
  const record = value as Partial<TraceRecord> | null;
  if (typeof record !== 'object' || record === null || Array.isArray(record)) return 'that is not a JSON object';
  if ('format' in record) return `in a format other than ${FORMAT}`;
  if (!Number.isFinite(record.t0) || !Number.isFinite(record.t1)) return 'without t0 and t1, seconds';
  if (!Number.isInteger(record.c)) return "without c, a client's number";
  if (typeof record.m !== 'string') return 'without m, a method';
  const wrong =
    OPTIONAL_STRING_FIELDS.find((key) => !['string', 'undefined'].includes(typeof record[key])) ??
    OPTIONAL_NUMBER_FIELDS.find((key) => !['number', 'undefined'].includes(typeof record[key]));
  return wrong === undefined ? (record as TraceRecord) : `with a wrong ${wrong}`;
}

/*
 * The result of a linearizability check of a history, and the text that explains a violation.
 */
import { COLUMNS } from '../../words/lines.ts';
import { milliseconds } from '../invariants/index.ts';

/** One operation of an explanation, in words. Times are in the unit of the history. */
export interface ExplainedOperation {
  readonly client: string;
  /** Such as `write 3` or `put a = "x"`. */
  readonly asked: string;
  /** Such as `ok`, `read 2` or `revision 7`. */
  readonly answer: string;
  readonly invoked: number;
  readonly returned: number;
}

/** Why a history fails the check. */
export interface Contradiction {
  readonly property: string;
  /** In one sentence, why these operations contradict each other. */
  readonly reason: string;
  readonly operations: readonly ExplainedOperation[];
}

export interface HistoryVerdict {
  readonly verdict: 'linearizable' | 'not-linearizable' | 'undecided';
  /** The number of operations in the history. */
  readonly operations: number;
  /** The number of objects that were judged separately. */
  readonly partitions: number;
  /** Present if the verdict is `not-linearizable`. */
  readonly explanation: Contradiction | undefined;
  /** What the history does not tell enough about, and what etcd does not guarantee, in words. */
  readonly notJudged?: readonly string[];
  /** What is legal only because etcd is known to behave so, in words. */
  readonly excused?: readonly string[];
}

/** The unit in which a history counts its time. */
export type HistoryTime = 'line' | 'us';

/** `12403.517 ms` or `line 57`. */
function describeTime(time: number, unit: HistoryTime): string {
  return unit === 'line' ? `line ${time}` : milliseconds(time);
}

const INDENT = '  ';
/** Jepsen reuses a few values, so a proof may need every earlier write of one. The operations that ended last show the contradiction. */
const MAX_OPERATIONS = 10;

/** An explanation as several lines: with aligned columns, or with two lines for each operation if these would be too wide. */
export function explanationText(
  { property, reason, operations }: Contradiction,
  unit: HistoryTime,
  columns = COLUMNS,
): string {
  const last = operations.reduce((latest, { returned }) => Math.max(latest, returned), 0);
  const latest = new Set(operations.toSorted((a, b) => a.returned - b.returned).slice(-MAX_OPERATIONS));
  const shown = operations.filter((operation) => latest.has(operation));
  const rows = shown.map(({ client, asked, answer, invoked, returned }) => {
    const from = describeTime(invoked, unit);
    return [
      `client ${client}`,
      asked,
      `-> ${answer}`,
      invoked === returned ? from : `${from} to ${describeTime(returned, unit)}`,
    ];
  });
  const widths = [0, 1, 2].map((column) => Math.max(0, ...rows.map((row) => row[column]!.length)));
  let lines = rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  '));
  if (lines.some(({ length }) => INDENT.length + length > columns)) {
    lines = rows.flatMap(([client, asked, answer, time]) => [`${client}, ${time}: ${asked}`, `  ${answer}`]);
  }
  if (shown.length < operations.length) lines.unshift(`these are the last ${shown.length}; --format json has all`);
  return [`violated: ${property} at ${describeTime(last, unit)}`, reason, ...lines].join(`\n${INDENT}`);
}

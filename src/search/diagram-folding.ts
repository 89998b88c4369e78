/*
 * Selects which rows of a counterexample's sequence diagram to show, since a whole run has too many.
 *
 * A row of rank `key` is a *key event*: a fault, or an event that a quiet cluster does not have, such as an election. A row of
 * rank `call` is something that a client or the test's schedule does or sees.
 */

import type { DiagramRow } from './diagram-rows.ts';
import { runTimeText } from './narrative.ts';

/** The number of rows that fit on a laptop's screen below the heading. */
const OVERVIEW_ROWS = 28;
/** How many rows before the violation the overview always has. */
const LAST_ROWS = 4;
/** How many rows are kept at each end of an idle stretch. */
const CONTEXT_ROWS = 15;
const MAX_ROWS = 400;
const MAX_KEY_EVENTS = 16;

/** One screen of a counterexample's sequence diagram: the last rows, the key events, and as many of the latest calls and steps as fit. */
export function overviewOf(trace: readonly DiagramRow[]): DiagramRow[] {
  // Sends are omitted, since the row in which a message arrives has the same text.
  const newestFirst = trace.filter(({ kind }) => kind !== 'send').reverse();
  const byPriority = new Set([
    ...newestFirst.slice(0, LAST_ROWS),
    ...selectKeyEvents(trace),
    ...newestFirst.filter(({ rank }) => rank === 'call'),
    ...newestFirst.filter(({ kind }) => kind === 'step'),
  ]);
  return [...byPriority].slice(0, OVERVIEW_ROWS).sort((a, b) => a.number - b.number);
}

/** The rows that are near a call, a key event or the end of the run, limited to the last `MAX_ROWS`. */
export function withoutIdleStretches(trace: readonly DiagramRow[]): DiagramRow[] {
  const isNear = (i: number): boolean =>
    i >= trace.length - 2 * CONTEXT_ROWS ||
    trace.slice(Math.max(0, i - CONTEXT_ROWS), i + CONTEXT_ROWS).some(({ rank }) => rank !== undefined);
  return trace.filter((_, i) => isNear(i)).slice(-MAX_ROWS);
}

/** The key events in words and in time order, such as `1203.4 ms m2 installs a snapshot at 9/2` (index/term). */
export function keyEventTexts(trace: readonly DiagramRow[]): string[] {
  const selected = new Set(selectKeyEvents(trace));
  const texts: string[] = [];
  let omitted = 0;
  for (const row of trace.filter(({ rank }) => rank === 'key')) {
    if (!selected.has(row)) {
      omitted++;
      continue;
    }
    if (omitted > 0) texts.push(`and ${omitted} more`);
    omitted = 0;
    const subject = row.namesMember || row.member === '' ? '' : `${row.member} `;
    texts.push(`${runTimeText(row.atUs)} ${subject}${row.text}`);
  }
  return texts;
}

/** The key events to show, the most important first. Faults have their own limit, so that a series of elections cannot displace them. */
function selectKeyEvents(trace: readonly DiagramRow[]): DiagramRow[] {
  const all = trace.filter(({ rank }) => rank === 'key');
  return [
    ...all.filter(({ isDecisive }) => isDecisive),
    ...bothEndsOf(all.filter(({ kind }) => kind === 'fault')),
    ...bothEndsOf(all.filter(({ kind, isDecisive }) => kind !== 'fault' && !isDecisive)).reverse(),
  ];
}

/** Drops rows from the middle, so that at most `MAX_KEY_EVENTS` remain. */
function bothEndsOf(rows: readonly DiagramRow[]): DiagramRow[] {
  return rows.toSpliced(MAX_KEY_EVENTS / 2, Math.max(0, rows.length - MAX_KEY_EVENTS));
}

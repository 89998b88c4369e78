/*
 * Selects which rows of a counterexample's sequence diagram to show, since a whole run has too many.
 *
 * A row of rank `key` is a *key event*: a fault, or an event that a quiet cluster does not have, such as an election. A row of
 * rank `call` is something that a client or the test's schedule does or sees.
 */

import type { DiagramRow } from './diagram-rows.js';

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
    ...bothEndsOf(trace.filter(({ rank }) => rank === 'key')),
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

/** The members' key events in words, such as `1203.4 ms m2 installs a snapshot at 9/2` (index/term). */
export function keyEventTexts(trace: readonly DiagramRow[]): string[] {
  const all = trace.filter(({ rank, kind }) => rank === 'key' && kind === 'step');
  const texts = bothEndsOf(all).map(
    ({ atUs, member, text }) => `${Number((atUs / 1000).toFixed(1))} ms ${member} ${text}`,
  );
  return all.length > texts.length
    ? texts.toSpliced(MAX_KEY_EVENTS / 2, 0, `and ${all.length - texts.length} more`)
    : texts;
}

/** Drops rows from the middle, so that at most `MAX_KEY_EVENTS` remain. */
function bothEndsOf(rows: readonly DiagramRow[]): DiagramRow[] {
  return rows.toSpliced(MAX_KEY_EVENTS / 2, Math.max(0, rows.length - MAX_KEY_EVENTS));
}

import type { DiagramRow } from './diagram-rows.js';

/** With the heading, so many rows fit on a laptop's screen. */
const OVERVIEW_ROWS = 28;
/** How many rows before the violation the overview always has. */
const LAST_ROWS = 4;
/** How many rows are kept at each end of an idle stretch. */
const CONTEXT_ROWS = 15;
const MAX_ROWS = 400;
const MAX_KEY_EVENTS = 16;

/** One screen of a counterexample's sequence diagram: the last rows, the key events, and as many of the latest calls and steps as fit. */
export function overviewOf(trace: readonly DiagramRow[]): DiagramRow[] {
  // The row in which a message arrives has its text too.
  const newestFirst = trace.filter(({ kind }) => kind !== 'send').reverse();
  const byPriority = new Set([
    ...newestFirst.slice(0, LAST_ROWS),
    ...bothEndsOf(trace.filter(({ rank }) => rank === 'key')),
    ...newestFirst.filter(({ rank }) => rank === 'call'),
    ...newestFirst.filter(({ kind }) => kind === 'step'),
  ]);
  return [...byPriority].slice(0, OVERVIEW_ROWS).sort((a, b) => a.number - b.number);
}

/** The rows that are near a call, a key event or the end. Of a long run, only the last ones. */
export function withoutIdleStretches(trace: readonly DiagramRow[]): DiagramRow[] {
  const isNear = (i: number): boolean =>
    i >= trace.length - 2 * CONTEXT_ROWS ||
    trace.slice(Math.max(0, i - CONTEXT_ROWS), i + CONTEXT_ROWS).some(({ rank }) => rank !== undefined);
  return trace.filter((_, i) => isNear(i)).slice(-MAX_ROWS);
}

/** What the steps of a schedule have set off, such as `1203.4 ms m2 installs a snapshot at 9/2`. */
export function keyEventTexts(trace: readonly DiagramRow[]): string[] {
  const all = trace.filter(({ rank, kind }) => rank === 'key' && kind === 'step');
  const texts = bothEndsOf(all).map(
    ({ atUs, member, text }) => `${Number((atUs / 1000).toFixed(1))} ms ${member} ${text}`,
  );
  return all.length > texts.length
    ? texts.toSpliced(MAX_KEY_EVENTS / 2, 0, `and ${all.length - texts.length} more`)
    : texts;
}

function bothEndsOf(rows: readonly DiagramRow[]): DiagramRow[] {
  return rows.toSpliced(MAX_KEY_EVENTS / 2, Math.max(0, rows.length - MAX_KEY_EVENTS));
}

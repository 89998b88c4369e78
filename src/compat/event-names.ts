/*
 * An *invariant* is a user's plug-in that checks the events of a run. This file detects which event names it was written for: the
 * *original* ones of the first release, such as `restart`, or the *current* ones, such as `started`.
 *
 * An invariant can say so itself, with `eventNames`. Otherwise only its code can tell, and only where it compares an event's `kind`
 * with a name. Comments never count. A name in any other string proves nothing, so that case ends in a warning and not in a guess.
 *
 *     event.kind === 'restart'                  original
 *     event.kind === 'applied'  // 'restart'    current
 *     const WANTED = 'restart'                  unclear
 */

import type { Invariant, InvariantEvent } from '../checking/invariants/invariant.js';

/** What the first release called its events, by their current names. Events that are not listed kept their names, or did not exist. */
export const ORIGINAL_NAMES: Readonly<Partial<Record<InvariantEvent['kind'], string>>> = {
  started: 'restart',
  crashed: 'crash',
  'vote-stored': 'vote-persisted',
  'entries-stored': 'log-append',
  committed: 'commit-advanced',
  configured: 'config-applied',
  hashed: 'kv-hash',
  'snapshot-stored': 'snapshot-installed',
};

/** Events that the first release did not have. */
export const LATER_EVENTS: readonly InvariantEvent['kind'][] = [
  'campaigned',
  'leader-changed',
  'database-full',
  'out-of-memory',
  'snapshot-applied',
  'message-sent',
  'message-received',
  'message-dropped',
  'lease-renewed',
  'leases-expired-in-pause',
  'expired-leases-restarted',
];

/** What an invariant's code expects of events. */
export interface Expectation {
  readonly names: 'original' | 'current';
  /** With current names: original ones that the code may be waiting for. It gets these events under both names. */
  readonly alsoAs: readonly string[];
  /** Whether the code reads `digest`, `isUp` or `snapshotIndex`, which only the first release had. */
  readonly readsOriginalFields: boolean;
  readonly warning: string | undefined;
}

const CURRENT: Expectation = { names: 'current', alsoAs: [], readsOriginalFields: false, warning: undefined };
const ORIGINAL: Expectation = { ...CURRENT, names: 'original', readsOriginalFields: true };

/** @param source the text of the invariant's module, or of its functions */
export function expectationOf({ eventNames, events }: Invariant, source: string): Expectation {
  if (eventNames === 'original') return ORIGINAL;
  // `events` came later than the original names, and accepts none of them.
  if (eventNames === 'current' || events !== undefined) return CURRENT;

  const code = withoutProse(source);
  const originalNames = Object.values(ORIGINAL_NAMES);
  const comparedOriginal = originalNames.filter((name) => isComparedWithKind(name, code));
  const comparesCurrent = [...Object.keys(ORIGINAL_NAMES), ...LATER_EVENTS].some((name) =>
    isComparedWithKind(name, code),
  );
  const current = { ...CURRENT, readsOriginalFields: /\b(?:digest|isUp|snapshotIndex)\b/.test(code) };

  if (comparedOriginal.length > 0 && !comparesCurrent) return ORIGINAL;
  if (comparedOriginal.length > 0) {
    const [name] = comparedOriginal;
    return { ...current, warning: warningText(`waits for "${name}" beside events of today, and never gets it`) };
  }
  const alsoAs = comparesCurrent ? [] : originalNames.filter((name) => code.includes(`"${name}"`));
  if (alsoAs.length === 0) return current;
  return { ...current, alsoAs, warning: warningText(`may be waiting for "${alsoAs[0]}", so it gets both names`) };
}

function warningText(finding: string): string {
  return (
    `cannot tell whether it was written for the event names of etcdsim 0.1.0: it ${finding}\n` +
    "hint: add eventNames: 'current' to the invariant, or eventNames: 'original' if it is that old"
  );
}

const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//;
const STRING = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\[\s\S]|[^`\\])*`/;
/** A slash begins a regular expression where an operand is due. */
const REGULAR_EXPRESSION = /(?<=(?:[(,=:[!&|?{;]|\breturn)\s{0,9})\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n])+\//;
const PROSE = new RegExp([COMMENT, STRING, REGULAR_EXPRESSION].map(({ source }) => source).join('|'), 'g');

/** Removes comments and regular expressions, and empties every string that is more than one name. Strings get double quotes. */
function withoutProse(source: string): string {
  return source.replace(PROSE, (found) => {
    if (found.startsWith('/')) return ' ';
    const content = found.slice(1, -1);
    return /^[a-z-]+$/.test(content) ? `"${content}"` : '""';
  });
}

/** `kind` or `event.kind`. */
const KIND = String.raw`(?:[\w$]+\??\.)*\bkind\b`;

/** Whether code compares a `kind` with this name: directly, in a switch, in a list, or as a key of a table of handlers. */
function isComparedWithKind(name: string, code: string): boolean {
  const has = (pattern: string): boolean => new RegExp(pattern).test(code);
  return (
    has(String.raw`\bkind\s*[!=]==?\s*"${name}"|"${name}"\s*[!=]==?\s*${KIND}`) ||
    (has(String.raw`switch\s*\(\s*${KIND}\s*\)`) && has(String.raw`case\s*"${name}"`)) ||
    has(String.raw`"${name}"[^[\]]*\]\s*\)?\s*\.(?:includes|has)\(\s*${KIND}`) ||
    (has(String.raw`\[\s*${KIND}\s*\]`) && has(String.raw`[{,]\s*"?${name}"?\s*[:(]`))
  );
}

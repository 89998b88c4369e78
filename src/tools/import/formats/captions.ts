/*
 * Finds out from the texts around a table of delays in which unit its numbers are, and whether they are RTTs or one-way delays.
 * Such a text is a *caption*: a heading, a title, a comment or a remark.
 *
 * No rule understands every sentence. So a table has RTTs in milliseconds unless a caption clearly says otherwise, and a caption
 * that may contradict the result causes a warning.
 *
 * Example: the title "RTT in µs" sets the unit, "RTT between our US sites" does not, and "Latency (US)" causes a warning.
 */

import { greatest } from 'd3-array';
import { SHORT_UNIT, type TimeUnit, unitCalled } from './times.ts';

export interface Caption {
  /**
   * A heading is that of the column of times, or the corner of a matrix. Titles and comments are above the numbers. A remark is
   * between or below them, and can only cause a warning.
   */
  readonly kind: 'heading' | 'title' | 'comment' | 'remark';
  readonly text: string;
  readonly line: number;
  /** Whether a short unit such as `ms` or `us` counts wherever it stands alone. */
  readonly takesLoneUnit: boolean;
}

/** A warning about one line of a table. */
export interface LineWarning {
  readonly line: number;
  readonly text: string;
}

/** What the captions say about a table's numbers; undefined where they say nothing that counts. */
interface Stated<Value> {
  readonly value: Value | undefined;
  readonly warnings: readonly LineWarning[];
}

/** If captions disagree, the one with the higher rank counts. */
const RANKS: Readonly<Record<Caption['kind'], number>> = { heading: 3, title: 2, comment: 1, remark: 0 };

/** Spells a column's name as words: `oneWay_us` becomes `one Way us`. */
const asWords = (text: string): string => text.replaceAll('_', ' ').replace(/([a-z])([A-Z][a-z]|US\b)/g, '$1 $2');

/** A caption's text in quotes, shortened for a message. */
export const quoted = ({ text }: Caption): string => `"${text.length > 60 ? `${text.slice(0, 57)}...` : text}"`;

/** A word in a caption that may be the table's unit. */
interface UnitMention {
  readonly unit: TimeUnit;
  readonly caption: Caption;
  /** `clear` sets the unit. `weak` sets it with a warning, unless another mention is clear. `possible` only causes a warning. */
  readonly evidence: 'clear' | 'weak' | 'possible';
}

export interface StatedUnit extends Stated<TimeUnit> {
  /** The caption that names the unit. */
  readonly caption: Caption | undefined;
}

/** The unit of the numbers that have none of their own. */
export function unitStatedIn(captions: readonly Caption[]): StatedUnit {
  const mentions = captions.flatMap(unitMentionsIn);
  const counting = mentions.filter(({ evidence }) => evidence !== 'possible');
  // Of equal mentions, the first one in the lowest line counts.
  const best = greatest(counting, (a, b) => rankOf(a) - rankOf(b) || a.caption.line - b.caption.line);
  const unit = best?.unit ?? 'ms';
  const stated = { value: best?.unit, caption: best?.caption };
  const advice = 'to change that, name the unit in the heading, as in rtt_us';

  if (best?.evidence === 'weak' && unit !== 'ms') {
    const text = `the numbers are read in ${unit} because of ${quoted(best.caption)}; ${advice}`;
    return { ...stated, warnings: [{ line: best.caption.line, text }] };
  }
  const other = mentions.find((each) => each.unit !== unit && each.evidence !== 'weak');
  if (other === undefined) return { ...stated, warnings: [] };
  const ending = best?.caption.kind === 'heading' ? `, as the heading ${quoted(best.caption)} says` : `; ${advice}`;
  const text = `${quoted(other.caption)} mentions ${other.unit}, but the numbers are read in ${unit}${ending}`;
  return { ...stated, warnings: [{ line: other.caption.line, text }] };
}

const rankOf = ({ evidence, caption }: UnitMention): number => (evidence === 'clear' ? RANKS[caption.kind] : 0);

const UNIT_WORD =
  /(?<![\p{L}\d])(?:[nmuµμ\ufffd]?s(?:ecs?)?|seconds|(?:nano|micro|milli)(?:s|[-_ ]?sec(?:ond)?s?))(?![\p{L}\d])/giu;

/** In a column's name, a capital letter may begin the unit, as in `rttUs`. In `mSec`, it only follows the unit's prefix. */
const CAMEL_CASE_UNIT = /(?<=[a-z\d]|RTT)(?=[MNU](?:[Ss]ec|s\b)|Nano|Micro|Milli|(?<!m|(?:^|[^A-Za-z]|RTT)[un])Sec)/g;

function unitMentionsIn(caption: Caption): readonly UnitMention[] {
  const text = caption.text.replace(CAMEL_CASE_UNIT, '_');
  const mentions = [...text.matchAll(UNIT_WORD)].flatMap(({ 0: word, index }): UnitMention[] => {
    const evidence = evidenceOf(
      { before: text.slice(0, index), word, after: text.slice(index + word.length) },
      caption,
    );
    return evidence === undefined ? [] : [{ unit: unitCalled(word), caption, evidence }];
  });

  // A text such as "RTT in seconds, converted to ms" does not say which unit the table has.
  const units = new Set(mentions.filter(({ evidence }) => evidence !== 'weak').map(({ unit }) => unit));
  const isConversion = units.size > 1 || /\bconver|[*×/x] ?(?:1,?000|1e[369])/i.test(text);
  const counts = caption.kind !== 'remark' && (caption.takesLoneUnit || !isConversion);
  return counts ? mentions : mentions.map((each) => ({ ...each, evidence: 'possible' }));
}

const TIME_WORD = 'rtts?|trips?|latenc(?:y|ies)|delays?|times?|pings?|one.?way|owd|values?|numbers|units?';
const STATISTIC = String.raw`avg|average|mean|median|min|max|p\d+`;
/** Such as "RTT in", "latency:" or `rtt_`. */
const AFTER_TIME_WORD = new RegExp(
  String.raw`(?<![a-z])(?:${TIME_WORD}|${STATISTIC})(?: (?:are|is|given|measured|matrix|table))*[-\s:=,;_.]+(?:in[ _])?$`,
  'i',
);
/** Such as "over 60", "30-", "every" or "not". The 50 in `p50` is no number. */
const AFTER_NUMBER_OR_NEGATION =
  /(?<![\w.])(?:\d(?:[\d.,]*\d)?|two|three|five|ten|thirty|sixty|few|several|per|every|not(?: in)?)(?:\s+|-)$/i;
/** The beginning of a rate such as "1 probe/sec". In `RTT/s` and `duration/s`, the slash introduces the unit. */
const AFTER_COUNTED_THING =
  /(?:(?<![\w.])\d[\d.]* ?[a-z]*|(?:probe|ping|packet|request|req|op|sample)s|probe|packet|req|sample)\/$/i;
const BEFORE_PRECISION = /^[- ](?:precision|resolution|accuracy|granularity)/i;
/** Another time that a caption may describe, as in "interval in seconds". */
const AFTER_OTHER_TIME =
  /(?<![a-z])(?:interval|duration|length|timeout|period|window|uptime|elapsed|timestamps?|jitter)[\s:=_([]*(?:in )?$/i;
/** What may follow the unit `us`, `ns` or `s`. In `us-east-1`, "us regions" and "us, eu" it is none. */
const ENDS_UNIT = new RegExp(
  String.raw`^(?:\s*$|\s*[()[\];]|\.(?!\w)|:\s*$|,(?! ?(?:eu|ap|asia|europe)\b)|[ _](?:between|from|per|as|for|measured|by|of|at|over|with|via|${STATISTIC})(?![a-z]))`,
  'i',
);
/** A comment such as `# from,to,rtt_us`, which names the columns. */
const COLUMN_NAMES = /(?<![a-z])(?:from|source|src)[\s,;|]+(?:to|target|destination|dest|dst)[\s,;|]+/i;

interface WordInText {
  readonly before: string;
  readonly word: string;
  readonly after: string;
}

/** How surely a word that is spelled like a unit is the table's unit; undefined if it is not. */
function evidenceOf(found: WordInText, caption: Caption): UnitMention['evidence'] | undefined {
  const { before, word, after } = found;
  const isRate = unitCalled(word) === 'seconds' && AFTER_COUNTED_THING.test(before);
  if (isRate || AFTER_NUMBER_OR_NEGATION.test(before)) return undefined;
  const standsAlone = /(?:^|[\s([_,/])$/.test(before) && /^(?:$|[\s)\],;.:])/.test(after);
  const isLone = caption.takesLoneUnit && SHORT_UNIT.test(word) && standsAlone;
  if (BEFORE_PRECISION.test(after)) return isLone ? 'weak' : undefined;
  const isPlaced = isInPlaceOfUnit(found, caption, isLone);

  // `US` is the country, unless everything is in capitals or it ends a name such as `rtt_US`.
  if (word === 'US' && !before.endsWith('_')) {
    if (isLone && !/[a-z]/.test(before + after)) return 'weak';
    return isPlaced ? 'possible' : undefined;
  }
  if (caption.kind !== 'heading' && AFTER_OTHER_TIME.test(before)) return isLone ? 'weak' : undefined;
  const mayBeRegion = word === 'us' && /(?:region|zone|site)s? ?[([]$/i.test(before);
  if (mayBeRegion && isPlaced) return isLone ? 'weak' : 'possible';
  if (isPlaced && isOfOtherSubject(found, caption)) return 'possible';
  if (isPlaced) return 'clear';
  if (AMBIGUOUS_UNIT.test(word)) return isLone ? 'weak' : undefined;
  return isLone ? 'clear' : 'possible';
}

const NAMES_THE_NUMBERS = /(?<![a-z])(?:rtt|trip|latenc|delay|ping|times|one.?way|owd|value|number|unit)/i;

/** In a comment that does not speak of the table's numbers, seconds are mostly those of a clock, and `us` is a region. */
function isOfOtherSubject({ word }: WordInText, { kind, text }: Caption): boolean {
  const isCommonWord = unitCalled(word) === 'seconds' || word === 'us';
  return kind === 'comment' && isCommonWord && !NAMES_THE_NUMBERS.test(text) && !COLUMN_NAMES.test(text);
}

/** These spellings are also a pronoun or a region, a namespace, and a plural ending. */
const AMBIGUOUS_UNIT = /^[un]?s$/i;

/** Whether a word is where people write units: alone in brackets, in a column's name, or after words such as "RTT in". */
function isInPlaceOfUnit({ before, word, after }: WordInText, { kind }: Caption, isLone: boolean): boolean {
  const isInColumnName = kind === 'heading' || COLUMN_NAMES.test(before);
  // Elsewhere, `..._time_seconds` is the name of the metric that the numbers were computed from.
  const isInMetricName = before.endsWith('_') && !isInColumnName && !/^[#\s]*\w+$/.test(before);
  const isIntroduced = AFTER_TIME_WORD.test(before) && !isInMetricName;
  // Such as "(seconds)" or "(p50, in seconds)", but not "(taken seconds later)".
  const isItemInBrackets = /[([](?:[^)\]]*[,;])? ?(?:in )?$/i.test(before) && /^ ?[)\],;]/.test(after);
  if (!AMBIGUOUS_UNIT.test(word)) return isIntroduced || isInColumnName || isItemInBrackets;

  const isPlural = word === 's' && /[a-z]\($/i.test(before);
  if (isPlural || !ENDS_UNIT.test(after)) return false;
  const isInBrackets = /[([](?:in )?$/i.test(before) && /^[)\]]/.test(after);
  const endsColumnName = /(?:^|[\s,;|])$/.test(before) && !/\p{L}/u.test(after);
  return isIntroduced || isInBrackets || (isInColumnName && (endsColumnName || isLone));
}

export type Direction = 'round-trip' | 'one-way';

/** Whether the numbers are RTTs or one-way delays. */
export function directionStatedIn(captions: readonly Caption[]): Stated<Direction> {
  const mentions = captions.map((caption) => ({ caption, ...directionsIn(caption) }));
  const counting = mentions.filter(
    ({ caption, named }) => named === 'round-trip' || (named === 'one-way' && RANKS[caption.kind] >= RANKS.title),
  );
  const best = greatest(counting, ({ caption: a }, { caption: b }) => RANKS[a.kind] - RANKS[b.kind] || a.line - b.line);

  // A title that mentions both directions does not contradict a heading that names one of them.
  const direction = best?.named ?? 'round-trip';
  const other = mentions.find(
    ({ mentioned }) => mentioned.some((each) => each !== direction) && !(best && mentioned.includes(direction)),
  );
  if (other === undefined) return { value: best?.named, warnings: [] };
  const text =
    direction === 'one-way'
      ? `${quoted(other.caption)} mentions RTTs, but the numbers are read as one-way delays; to change that, use the heading "RTT"`
      : `${quoted(other.caption)} may mean one-way delays, but the numbers are read as RTTs; to change that, use the heading "one-way delay"`;
  return { value: best?.named, warnings: [{ line: other.caption.line, text }] };
}

const ROUND_TRIP = String.raw`(?:\b(?:rtt|ping)s?\b|round.?trips?|two.?way)`;
const ONE_WAY = String.raw`(?:\b(?:one|1).?way\b|\bowd\b|unidirectional)`;
const DELAY = '(?:delays?|latenc(?:y|ies)|times?)';
const HALF_OF_RTT = new RegExp(`half[- ](?:of )?(?:the |an? )?${ROUND_TRIP}|${ROUND_TRIP} ?/ ?2`, 'gi');
/** A direction that the numbers do not have: "not one-way", "twice the one-way delay", "halve them for the one-way delay". */
const DENIED = new RegExp(
  String.raw`(?:\b(?:not|no|than|instead of|twice|double|2 ?[x×*]|sums? of(?: both| two)?)|\b(?:halve|divide|double|multiply)\b[^;.]*? (?:for|to get|to obtain)) ?(?:the |an? )?(?:${ROUND_TRIP}|${ONE_WAY})`,
  'gi',
);
/** "One-way delay", "one-way network latency", "latency (one way)" or "latency in ms, one way". Not "measured one way". */
const ONE_WAY_DELAY = new RegExp(
  String.raw`${ONE_WAY}[- ](?:(?!only)[\w-]+ )?${DELAY}\b|${DELAY}(?: in \S+| ?[([]\S+?)?[-\s:,([]+${ONE_WAY}(?! only)|\bowd\b`,
  'i',
);
/** Arithmetic on the one-way delays. */
const COMPUTED = /\b(?:doubled|summed|added|times two|half)\b|[x×*] ?2\b/i;
/** A one-way delay that was a condition of the measurement, as in "with 15 ms one-way delay". */
const INJECTED = /\b(?:inject|adding|applying|setting\b)|(?<![\w.])\d[\d.,]* ?(?:[nmuµμ]?s(?:ecs?)?\b|milli|micro)/i;

/** The directions that a caption mentions, and the one that it clearly names as the table's. */
function directionsIn({ kind, text }: Caption): {
  readonly named?: Direction;
  readonly mentioned: readonly Direction[];
} {
  const withoutDenied = asWords(text).replace(DENIED, '');
  const words = withoutDenied.replace(HALF_OF_RTT, '');
  const hasRoundTrip = new RegExp(ROUND_TRIP, 'i').test(words);
  const hasOneWay = new RegExp(ONE_WAY, 'i').test(words);
  if (!hasOneWay && words === withoutDenied)
    return hasRoundTrip ? { named: 'round-trip', mentioned: ['round-trip'] } : { mentioned: [] };
  if (hasRoundTrip) return { mentioned: ['round-trip', 'one-way'] };

  // A heading needs no noun, as in `one_way_ms`.
  const isNamed = kind === 'heading' ? hasOneWay : ONE_WAY_DELAY.test(words);
  return isNamed && !COMPUTED.test(words) && !INJECTED.test(words)
    ? { named: 'one-way', mentioned: ['one-way'] }
    : { mentioned: ['one-way'] };
}

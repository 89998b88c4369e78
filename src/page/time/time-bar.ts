/*
 * The data and geometry of the *time bar*, the player's timeline of a run. It has *marks* (events such as a fault or a new
 * leader), *phases* (named segments of the bar), and the periods in which requests failed. The *view* is the time range
 * that is visible after zooming and panning.
 */
import { sum } from 'd3-array';
import type { JudgedRun } from '../../explain/verdict/verdict.ts';
import { momentMark } from '../../explain/words/moment-text.ts';
import { faults } from '../../model/faults/index.ts';
import { countedIn } from '../../run/recording/counted.ts';
import type { Moment, Recording } from '../../run/recording/recording.ts';

/** An event that the time bar names. */
export interface TimeMark {
  readonly atUs: number;
  readonly text: string;
  /** Index of the member whose colour it has; undefined for a fault. */
  readonly member: number | undefined;
  /** Marks of a higher rank get their label first. */
  readonly rank: number;
}

/** Label priorities: the start of a fault outranks its end. */
const RANKS: Readonly<Partial<Record<Moment['kind'], number>>> = {
  'program-panicked': 4,
  'fault-struck': 4,
  'component-lost-lease': 4,
  'component-stopped': 4,
  'became-leader': 3,
  'fault-ended': 1,
};
/** The rank of faults and crashes, which are not drawn in a member's colour. */
const FAULT_RANK = 4;
/** From this rank on, a mark should not go without its label. */
export const IMPORTANT_RANK = 3;
/** The rank of a planned action of an operator: just below a fault's, so that it is not drawn as a fault. */
const OPERATION_RANK = 3.5;
const OPERATIONS: ReadonlySet<string> = new Set(
  faults.filter(({ isOperation }) => isOperation).map(({ name }) => name),
);

/** Faults, new leaders and crashed programs, in chronological order. */
export function marksOf({ moments, members, startUs }: Recording): readonly TimeMark[] {
  return moments.flatMap((moment): TimeMark[] => {
    const text = momentMark(moment);
    if (moment.atUs < startUs || text === undefined) return [];
    const isOperation = moment.kind === 'fault-struck' && OPERATIONS.has(moment.fault);
    const rank = isOperation ? OPERATION_RANK : (RANKS[moment.kind] ?? 2);
    const member = rank === FAULT_RANK || !('member' in moment) ? undefined : members.indexOf(moment.member);
    return [{ atUs: moment.atUs, text, member, rank }];
  });
}

/** A mark with its position in pixels. `label` is undefined if there is no room for it. */
export interface PlacedMark {
  readonly mark: TimeMark;
  readonly x: number;
  readonly label: { readonly x: number; readonly anchor: 'start' | 'end'; readonly row: number } | undefined;
}

const CHAR_WIDTH_PX = 6.9;
const GAP = 10;
const MAX_JOINED = 3;

/** Places marks and their labels so that no label covers another. */
export function placeMarks(
  marks: readonly TimeMark[],
  { x, width, rows }: { readonly x: (atUs: number) => number; readonly width: number; readonly rows: number },
): readonly PlacedMark[] {
  const taken: { readonly row: number; readonly left: number; readonly right: number }[] = [];
  const labels = new Map<TimeMark, PlacedMark['label']>();
  const shown = marks.filter(({ atUs }) => x(atUs) >= 0 && x(atUs) <= width);
  // Merge marks of the same colour that fall into the same 3 px.
  const seen = new Map<string, TimeMark[]>();
  for (const mark of shown) {
    const key = `${Math.round(x(mark.atUs) / 3)} ${mark.member}`;
    if (seen.has(key)) seen.get(key)!.push(mark);
    else seen.set(key, [mark]);
  }
  const visible = [...seen.values()].map(joined);

  // In order of rank, give each label the first free position: row by row, on either side of its mark.
  for (const mark of visible.toSorted((a, b) => b.rank - a.rank || a.atUs - b.atUs)) {
    const at = x(mark.atUs);
    const length = mark.text.length * CHAR_WIDTH_PX;
    search: for (let row = 0; row < rows; row++) {
      for (const anchor of mark.rank === FAULT_RANK ? (['end', 'start'] as const) : (['start', 'end'] as const)) {
        const left = anchor === 'start' ? at - 5 : at + 5 - length;
        const right = left + length;
        if (left < 0 || right > width) continue;
        if (taken.some((other) => other.row === row && left < other.right + GAP && right > other.left - GAP)) continue;
        taken.push({ row, left, right });
        labels.set(mark, { x: anchor === 'start' ? left : right, anchor, row });
        break search;
      }
    }
  }
  return visible.map((mark) => ({ mark, x: x(mark.atUs), label: labels.get(mark) }));
}

/** One mark for several at the same place. It names those that matter most: `m2 killed, m1 killed`. */
function joined(marks: readonly TimeMark[]): TimeMark {
  const rank = marks.reduce((highest, mark) => Math.max(highest, mark.rank), 0);
  const topRanked = marks.filter((mark) => mark.rank === rank);
  const texts = [...new Set(topRanked.map(({ text }) => text))];
  const named = texts.length > MAX_JOINED ? [texts[0], `${texts.length - 1} more`] : texts;
  return { ...topRanked[0]!, text: named.join(', ') };
}

/** Requests that failed, and the stretches of time in which at least one of them was in flight. */
export interface Failures {
  readonly count: number;
  /** Chronological and without overlaps. */
  readonly stretches: readonly TimeView[];
}

/** The requests to etcd that had failed by `byUs`. Each covers the time from when it was issued until its error. */
export function failuresOf(recording: Recording, byUs: number): Failures {
  const { issuedUs, endedUs, error } = recording.requests.columns;
  const isCounted = countedIn(recording);
  const stretches: { fromUs: number; toUs: number }[] = [];
  let count = 0;
  // The rows are in the order in which the requests were sent.
  for (let row = 0; row < error.length; row++) {
    const [fromUs, toUs] = [issuedUs[row]!, endedUs[row]!];
    const hasFailed = error[row]! >= 0 && toUs <= byUs;
    if (!hasFailed || !isCounted(row)) continue;
    count++;
    const last = stretches.at(-1);
    if (last !== undefined && fromUs <= last.toUs) last.toUs = Math.max(last.toUs, toUs);
    else stretches.push({ fromUs, toUs });
  }
  return { count, stretches };
}

/** The Kubernetes API calls that have failed, and the slices of the run in which they were sent. */
export function failedCallsOf({ recording: { startUs }, summary: { slices, sliceUs } }: JudgedRun): Failures {
  const failing = slices.filter(({ failed }) => failed > 0);
  return {
    count: sum(failing, ({ failed }) => failed),
    stretches: failing.map(({ atUs }) => ({ fromUs: startUs + atUs, toUs: startUs + atUs + sliceUs })),
  };
}

/** A stretch of a run with a name. */
export interface Phase {
  readonly fromUs: number;
  readonly toUs: number;
  readonly text: string;
}

/** The name of the start-up phase that ends at each milestone. */
const PHASE_BEFORE: Readonly<Record<string, string>> = {
  serving: 'the API server starts',
  readyz: 'the API server creates its default objects',
  'controllers started': 'controllers start',
  'caches synced': 'caches fill',
};

/** The phases of a control plane's start; for other workloads, who leads. */
export function phasesOf(recording: Recording): readonly Phase[] {
  const { moments, startUs, endUs } = recording;
  const phases: Phase[] = [];
  let fromUs = startUs;
  for (const moment of moments) {
    if (moment.kind !== 'milestone-reached') continue;
    const text = PHASE_BEFORE[moment.text];
    if (text === undefined || phases.some((phase) => phase.text === text)) continue;
    phases.push({ fromUs, toUs: moment.atUs, text });
    fromUs = moment.atUs;
  }
  if (phases.length === 0) return leaderPhases(recording);
  if (endUs - fromUs > 0.005 * (endUs - startUs)) phases.push({ fromUs, toUs: endUs, text: 'it runs' });
  return phases;
}

/** One phase for each leader, and for each period without one. */
function leaderPhases({ moments, startUs, endUs }: Recording): readonly Phase[] {
  const phases: { fromUs: number; toUs: number; text: string }[] = [{ fromUs: startUs, toUs: endUs, text: '' }];
  let leader: string | undefined;
  for (const moment of moments) {
    const before = leader;
    if (moment.kind === 'became-leader') leader = moment.member;
    else if ((moment.kind === 'crashed' || moment.kind === 'stepped-down') && moment.member === leader)
      leader = undefined;
    if (leader === before) continue;
    const text = leader === undefined ? 'no leader' : `${leader} leads`;
    const last = phases.at(-1)!;
    if (moment.atUs <= startUs) last.text = text;
    else {
      last.toUs = moment.atUs;
      phases.push({ fromUs: moment.atUs, toUs: endUs, text });
    }
  }
  return phases;
}

/** A stretch of time. */
export interface TimeView {
  readonly fromUs: number;
  readonly toUs: number;
}

/** The length of the view at maximum zoom. */
const MIN_VIEW_US = 2000;

/** The view made longer or shorter by a factor, around a moment that keeps its place. */
export function zoomView(
  view: TimeView,
  whole: TimeView,
  { factor, atUs }: { factor: number; atUs: number },
): TimeView {
  const length = view.toUs - view.fromUs;
  const wanted = Math.min(whole.toUs - whole.fromUs, Math.max(MIN_VIEW_US, length * factor));
  const share = (atUs - view.fromUs) / length;
  return panView({ fromUs: atUs - share * wanted, toUs: atUs + (1 - share) * wanted }, whole, 0);
}

/** The view moved along, but not beyond the run. */
export function panView({ fromUs, toUs }: TimeView, whole: TimeView, byUs: number): TimeView {
  const by = Math.min(whole.toUs - toUs, Math.max(whole.fromUs - fromUs, byUs));
  return { fromUs: Math.max(whole.fromUs, fromUs + by), toUs: Math.min(whole.toUs, toUs + by) };
}

/** The view moved so that it contains a moment; the same view if it does already. */
export function panToInclude(view: TimeView, whole: TimeView, atUs: number): TimeView {
  if (atUs >= view.fromUs && atUs <= view.toUs) return view;
  const length = view.toUs - view.fromUs;
  // Put the moment 10 % from the left edge, which leaves room to play on.
  return panView(view, whole, atUs - view.fromUs - 0.1 * length);
}

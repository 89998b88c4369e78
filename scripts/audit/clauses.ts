/*
 * Reads the clauses in which a verdict quotes other runs, such as `14 requests fail instead of three`, and the nouns for what a fault
 * caused, such as `the outage from 5 to 7 s`. Both name a *quantity*, which the auditor can measure in any run.
 */

import { max, mean, sum } from 'd3-array';
import {
  absencesOf,
  type Evidence,
  eventsOf,
  failedOf,
  largestOf,
  latencyOf,
  longestOutage,
  meanWait,
  measuredOf,
  openSlowOf,
  type Request,
  ROUNDING,
  type Span,
  sentIn,
  slowOf,
  spanIn,
  totalOf,
  unansweredOf,
  WHOLE_RUN,
  waitsIn,
  widened,
} from './evidence.ts';
import {
  type Bounds,
  COUNT,
  countIn,
  DURATION,
  type Grade,
  isCount,
  isDuration,
  REQUESTS,
  SPAN,
  secondsIn,
} from './grades.ts';

export interface Quantity {
  readonly name: string;
  /** A count adds up over spans. Otherwise it is a time, of which the longest counts. */
  readonly isCount: boolean;
  in(run: Evidence, span: Span): Bounds;
}

/** A printed span is rounded, so requests at its edges may or may not belong to it. */
function ofRequests(name: string, select: (run: Evidence) => readonly Request[]): Quantity {
  const countIn = (run: Evidence, [from, to]: Span): number =>
    sentIn(select(run), [from <= ROUNDING ? -1e9 : from, to]).length;
  return {
    name,
    isCount: true,
    in: (run, span) => [countIn(run, widened(span, -2 * ROUNDING)), countIn(run, widened(span, 2 * ROUNDING))],
  };
}

function exact(name: string, isCount: boolean, measure: (run: Evidence, span: Span) => number): Quantity {
  return { name, isCount, in: (run, span) => [measure(run, span), measure(run, span)] };
}

export const FAILED = ofRequests('failed', failedOf);
export const UNANSWERED = ofRequests('unanswered', unansweredOf);
export const OUTAGE: Quantity = {
  name: 'outage',
  isCount: false,
  in: (run, span) => [longestOutage(run, widened(span, -ROUNDING))[0], longestOutage(run, widened(span))[1]],
};
export const LOST_LEASES = exact('lost leases', true, (run) => totalOf(run, /^leases_lost/));
/** Open requests count too, unless they have waited long enough to be unanswered. */
function slow(limit: number): Quantity {
  const withOpen = (maxWait: number): Quantity =>
    ofRequests('slow', (run) => [
      ...slowOf(run, limit),
      ...openSlowOf(run, limit).filter(({ sent }) => run.end - sent < maxWait),
    ]);
  const [certain, possible] = [withOpen(1), withOpen(Number.POSITIVE_INFINITY)];
  return { ...certain, in: (run, span) => [certain.in(run, span)[0], possible.in(run, span)[1]] };
}
const OVERDUE_LEASES = exact('overdue leases', true, (run) => totalOf(run, /^leases_overdue_/));
const LATE_EVENTS = exact('late events', true, (run) => totalOf(run, /^watch_events_(?:late|missing)_/));
const ELECTIONS = exact('elections', true, (run, span) => eventsOf(run, 'elected', widened(span, 2)).length);
const NOT_READY = exact('not ready', true, (run) => totalOf(run, /^nodes_not_ready$/));
const LATE_PODS = exact('late pods', false, (run) => run.metrics['pod_start_max'] ?? 0);
const ABSENCE = exact('absence', false, (run, [from, to]) =>
  Math.max(0, max(absencesOf(run), (each) => Math.min(each[1], to) - Math.max(each[0], from)) ?? 0),
);
const LEADERLESS = exact('leaderless', false, (run) =>
  eventsOf(run, 'became-leader', [-1e9, run.end]).at(-1)!.at < run.end
    ? longestOutage(run, [run.end - 0.3, run.end])[1]
    : 0,
);

/** The mean changes by a step with each request that a rounded span gains or loses. */
function meanLatency(when: string): Quantity {
  const span = when === '' ? WHOLE_RUN : spanIn(when);
  return {
    name: 'latency',
    isCount: false,
    in(run) {
      const shifts = [-0.1, -0.05, 0, 0.05, 0.1];
      const means = shifts
        .flatMap((early) => shifts.map((late) => meanWait(run, [span[0] + early, span[1] + late])))
        .filter(Number.isFinite);
      return [Math.min(...means), Math.max(...means)];
    },
  };
}

/** One figure of a sentence. */
export interface Clause {
  readonly quantity: Quantity;
  /** The figure as printed, and the figure after `instead of`, which may be empty. */
  readonly printed: string;
  readonly insteadOf: string;
}

/** Each pattern's last group is the figure. Without that group, the clause says that there is no such damage. */
const CLAUSES: readonly (readonly [pattern: string, quantityOf: (...groups: string[]) => Quantity])[] = [
  [`(${COUNT}) ${REQUESTS} fails?`, () => FAILED],
  [`(${COUNT}) ${REQUESTS} stays? unanswered`, () => UNANSWERED],
  [
    `(?=${COUNT} ${REQUESTS} takes? over (${DURATION}))(${COUNT}) ${REQUESTS} takes? over ${DURATION}`,
    (limit) => slow(secondsIn(limit)),
  ],
  [`writes do not stall|writes stall (?:repeatedly )?for (?:over |up to )?(${DURATION})`, () => OUTAGE],
  [`the mean latency(?: including the warm-up| (${SPAN}))? is (${DURATION})`, meanLatency],
  [
    `the mean (?:request|API call|API) latency is (${DURATION})`,
    () => exact('latency', false, (run) => mean(measuredOf(run), latencyOf)!),
  ],
  [
    `the mean (write|read|put|linearizable read) latency is (${DURATION})`,
    (noun) =>
      exact(
        'latency',
        false,
        (run) =>
          mean(
            measuredOf(run).filter(({ isOk, isWrite }) => isOk && isWrite === !noun.endsWith('read')),
            latencyOf,
          )!,
      ),
  ],
  [
    `the mean ([a-z -]+?) of "([\\w-]+)" is (${DURATION})`,
    (title, stream) =>
      exact(
        'latency',
        false,
        (run) =>
          largestOf(run, new RegExp(`^${title.includes('watch') ? 'watch_event_' : ''}latency_${stream}_mean$`)) / 1000,
      ),
  ],
  [
    `the mean pod start(?:-up)? (?:time|latency) is (${DURATION})`,
    () => exact('pod start', false, (run) => run.metrics['pod_start_mean']!),
  ],
  [
    `the longest wait(?: including the warm-up)? is (${DURATION})`,
    () => exact('longest wait', false, (run) => max(waitsIn(run, WHOLE_RUN))!),
  ],
  [`a controller is missing (?:repeatedly )?for (?:over |up to )?(${DURATION})`, () => ABSENCE],
  // Kubernetes' components use the same words for their leases.
  [
    `(${COUNT}) leases? (?:is|are) lost`,
    () => exact('lost leases', true, (run, span) => LOST_LEASES.in(run, span)[0] + Math.sign(ABSENCE.in(run, span)[0])),
  ],
  [`(${COUNT}) leases? outlives? (?:its|their) TTL`, () => OVERDUE_LEASES],
  [`(${COUNT}) watch events? (?:is|are) late`, () => LATE_EVENTS],
  [`(${COUNT}) nodes? (?:is|are) NotReady`, () => NOT_READY],
  [`there (?:is|are) (${COUNT}) elections?`, () => ELECTIONS],
  [`pods start within (${DURATION})`, () => LATE_PODS],
];

/** @returns undefined if a part of the text is no known clause */
export function clausesIn(text: string): readonly Clause[] | undefined {
  const clauses: Clause[] = [];
  let rest = text;
  while (rest !== '') {
    const found = CLAUSES.flatMap(([pattern, quantityOf]) => {
      const match = new RegExp(`^(?:${pattern})(?: instead of (${DURATION}|${COUNT}))?(?:, and |, | and |$)`).exec(
        rest,
      );
      return match === null ? [] : { match, quantityOf };
    })[0];
    if (found === undefined) return undefined;
    const groups = found.match.slice(1).map((group) => group ?? '');
    clauses.push({ quantity: found.quantityOf(...groups), printed: groups.at(-2) || '0 s', insteadOf: groups.at(-1)! });
    rest = rest.slice(found.match[0].length);
  }
  return clauses;
}

export function figureOf(quantity: Quantity, printed: string): number {
  return quantity.isCount ? countIn(printed) : secondsIn(printed);
}

export function amountIn(quantity: Quantity, run: Evidence, spans: readonly Span[] = [WHOLE_RUN]): Bounds {
  const amounts = spans.map((span) => quantity.in(run, span));
  const combine = (side: 0 | 1): number =>
    quantity.isCount ? sum(amounts, (amount) => amount[side]) : max(amounts, (amount) => amount[side])!;
  return [combine(0), combine(1)];
}

export function isAmount(quantity: Quantity, printed: string, found: Bounds): Grade {
  return quantity.isCount ? isCount(printed, found) : isDuration(printed, found);
}

/** A damage that a sentence names. */
export interface NamedDamage {
  readonly quantity: Quantity;
  /** Empty if the sentence means all such damage of the run. */
  readonly spans: readonly Span[];
}

/** Reads `the outage from 5 to 7 s and the failures`. @returns undefined if a part is no known noun */
export function damagesIn(text: string, slowLimit: number | undefined): readonly NamedDamage[] | undefined {
  const nouns: Readonly<Record<string, Quantity | undefined>> = {
    'the outage': OUTAGE,
    'the failure': FAILED,
    'the missing response': UNANSWERED,
    'the slow response': slowLimit === undefined ? undefined : slow(slowLimit),
    'the lost lease': LOST_LEASES,
    'the overdue lease': OVERDUE_LEASES,
    'the late event': LATE_EVENTS,
    'the late pod': LATE_PODS,
    'the election': ELECTIONS,
    'the NotReady node': NOT_READY,
    'the time without controller': ABSENCE,
    'the lack of a leader': LEADERLESS,
    'a higher latency': meanLatency(''),
  };
  const damages: NamedDamage[] = [];
  for (const part of text.split(/(?:, | and )(?=the |a )/)) {
    const [noun, quantity] = Object.entries(nouns).find(([noun]) => part.startsWith(noun)) ?? [];
    if (quantity === undefined) return undefined;
    const onwards = /episodes from ([\d.]+) s on/.exec(part)?.[1];
    const spans = part.slice(noun!.length).match(new RegExp(SPAN, 'g')) ?? [];
    damages.push({ quantity, spans: onwards ? [[Number(onwards), Number.POSITIVE_INFINITY]] : spans.map(spanIn) });
  }
  return damages;
}

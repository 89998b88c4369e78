/* The rules for the first paragraph of a verdict, which says what was observed in one run. */

import { max, mean, min, quantile, sum } from 'd3-array';
import type { Runs } from './build.ts';
import {
  absencesOf,
  type Evidence,
  endedOf,
  eventsOf,
  failedOf,
  isCertainOutage,
  largestOf,
  latencyOf,
  longestOutage,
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
  widened,
  writeGapsOf,
} from './evidence.ts';
import {
  type Bounds,
  best,
  COUNT,
  countIn,
  DURATION,
  type Grade,
  holds,
  isCount,
  isDuration,
  isNear,
  REQUESTS,
  rounded,
  SPAN,
  secondsIn,
  TRUE,
  worst,
} from './grades.ts';
import type { Rule } from './rules.ts';

/** What earlier sentences of a verdict have said, to which later ones refer. */
export interface Context {
  /** The requests that `They` stands for. */
  subject: readonly Request[];
  /** The latency above which this verdict calls a request slow. */
  slowLimit: number | undefined;
}

export function observedRules(runs: Runs, context: Context): readonly Rule[] {
  const run = runs.with(runs.allFaults);
  return [
    ...requestRules(runs, context),
    ...outageRules(run),
    ...latencyRules(run),
    ...eventRules(runs),
    ...streamRules(run),
  ];
}

function requestRules(runs: Runs, context: Context): readonly Rule[] {
  const run = runs.with(runs.allFaults);
  const about = (requests: readonly Request[]): number => {
    context.subject = requests;
    return requests.length;
  };
  return [
    [`No ${REQUESTS} failed`, () => isCount('0', failedOf(run).length)],
    [
      `(m\\d+) received (${COUNT}) requests in a retry storm`,
      (member, count) =>
        worst(
          isCount(count, run.received[member]!),
          holds(run.received[member]! > 2 * run.toEtcd.length, `the clients issued ${run.toEtcd.length} requests`),
        ),
    ],
    [
      `(All )?(${COUNT})(?: of (${COUNT}))? ${REQUESTS} failed`,
      (all, count, of) =>
        worst(isCount(count, about(failedOf(run))), all || of ? isCount(of || count, endedOf(run).length) : TRUE),
    ],
    [
      `(${COUNT}) ${REQUESTS} took over (${DURATION})`,
      (count, limit) => {
        context.slowLimit = secondsIn(limit);
        const [ended, open] = [slowOf(run, context.slowLimit), openSlowOf(run, context.slowLimit)];
        const young = open.filter(({ sent }) => run.end - sent < 1);
        // The unanswered requests are the oldest ones.
        const openCount = Math.max(young.length, countIn(count) - ended.length);
        return isCount(count, about([...ended, ...open.slice(Math.max(0, open.length - openCount))]));
      },
    ],
    [
      `When the run ended, (${COUNT}) (?:was|were) still open, and (?:it|the oldest) had waited for (${DURATION})`,
      (count, waited) => {
        const open = context.subject.filter(({ ended }) => ended > run.end);
        return worst(isCount(count, open.length), isDuration(waited, run.end - min(open, ({ sent }) => sent)!));
      },
    ],
    [
      `One ${REQUESTS} took (${DURATION})`,
      (took) => {
        const slowest = max(slowOf(run, 0), latencyOf)!;
        context.slowLimit = slowest - 1e-6;
        about(slowOf(run, context.slowLimit));
        return isDuration(took, slowest);
      },
    ],
    [
      `(?:They|It|(${COUNT}) of them) (?:were|was) sent (?:in ${COUNT} episodes |on and off )?(${SPAN})(?:, (?:all )?to (m\\d+))?(?: and took up to (${DURATION}))?`,
      (some, when, member, upTo) => {
        const span = widened(spanIn(when));
        const inside = sentIn(
          context.subject.map((each) => ({ ...each, sent: Math.max(0, each.sent) })),
          span,
        );
        const [first, last] = [min, max].map((pick) => pick(inside, ({ sent }) => sent)!) as [number, number];
        return worst(
          holds(
            inside.length >= (some ? countIn(some) : context.subject.length),
            `${inside.length} were sent in that time`,
          ),
          holds(
            first - span[0] < 0.35 && span[1] - last < 0.35,
            `they were sent from ${rounded(first ?? 0)} to ${rounded(last ?? 0)} s`,
          ),
          holds(member === '' || inside.every(({ to }) => to === member), 'some went to another member'),
          upTo === '' ? TRUE : isDuration(upTo, max(context.subject, latencyOf)!),
        );
      },
    ],
    [
      `(${COUNT}) ${REQUESTS} got no response`,
      (count) => {
        // In a slow cluster, a request has to wait for three times the median.
        const median = quantile(slowOf(run, 0), 0.5, latencyOf) ?? 0;
        const certain = unansweredOf(run).filter(({ sent }) => run.end - sent >= 4 * median);
        return isCount(count, [certain.length, about(unansweredOf(run))]);
      },
    ],
    [
      `When the run ended, (?:it|the oldest) had waited for (${DURATION})`,
      (waited) => isDuration(waited, run.end - min(context.subject, ({ sent }) => sent)!),
    ],
    [
      'Unlike the metrics, these counts include the warm-up',
      () => holds(run.metrics['warm_up']! > 0, 'there is no warm-up'),
    ],
    ['No fault was injected', () => isCount('0', eventsOf(run, 'fault-struck').length)],
    [
      `The database exceeded its quota(?: of (\\S+ [MG]B))? at ([\\d.]+) s, and etcd refused (${COUNT}) writes?`,
      (quota, at, count) =>
        worst(
          holds(
            quota === '' || runs.settings.faults.every(({ options }) => !('quota-backend-bytes' in options)),
            'the quota was changed',
          ),
          happenedAt(run, 'database-full', { at }),
          isCount(count, run.toEtcd.filter(({ error }) => error?.includes('space exceeded')).length),
        ),
    ],
  ];
}

function happenedAt(run: Evidence, kind: string, { at, member }: { at: string; member?: string }): Grade {
  const events = eventsOf(run, kind, widened([Number(at), Number(at)]));
  return holds(
    events.some((event) => (member ?? event.member) === event.member),
    `there is no event ${kind} at that time`,
  );
}

function outageRules(run: Evidence): readonly Rule[] {
  const gaps = writeGapsOf(run);
  const certain = gaps.filter(isCertainOutage);
  const hasNoWrite = (span: Span): Grade => {
    // Responses that were on their way still arrive.
    const [from, to] = widened(span, -0.25);
    const count = run.toEtcd.filter(({ isWrite, isOk, ended }) => isWrite && isOk && ended > from && ended < to).length;
    return holds(count === 0, `${count} writes succeeded in that time`);
  };
  const endsInOutage = (): Grade => holds(gaps.at(-1)?.to === run.end, 'a write succeeded at the end');
  const omitsNoOutage = (count: number): Grade =>
    certain.length <= count
      ? TRUE
      : { result: 'imprecise', note: `there are ${certain.length} long gaps between writes` };
  let lastLength = 0;
  return [
    [
      `No write succeeded for (${DURATION})`,
      (length) => {
        lastLength = secondsIn(length);
        return worst(isDuration(length, longestOutage(run, WHOLE_RUN)), omitsNoOutage(1));
      },
    ],
    [
      `With (${COUNT}) brief stalls?, the time without writes adds up to (${DURATION})`,
      (count, total) =>
        worst(
          isCount(count, [1, gaps.length]),
          isDuration(total, [run.metrics['no_writes']!, run.metrics['no_writes']!]),
        ),
    ],
    ['The outage began at ([\\d.]+) s', (at) => hasNoWrite([Number(at), Number(at) + 0.95 * lastLength])],
    ['No write succeeded(?: after ([\\d.]+) s)?', (at) => worst(hasNoWrite([Number(at), run.end]), endsInOutage())],
    [
      `(${COUNT}) write outages of (?:[\\d.]+(?: m?s)? to )?(${DURATION})`,
      (count, longest) =>
        worst(
          isDuration(longest, longestOutage(run, WHOLE_RUN)),
          isCount(count, [2, gaps.length]),
          omitsNoOutage(countIn(count)),
        ),
    ],
    [
      `They took (${DURATION}) in all; the longest was (${SPAN})(, and the last was still going on when the run ended)?`,
      (total, when, isOpen) =>
        worst(
          isDuration(total, [sum(certain, (gap) => gap.heldTo - gap.heldFrom), sum(gaps, (gap) => gap.to - gap.from)]),
          hasNoWrite(spanIn(when)),
          isOpen ? endsInOutage() : TRUE,
        ),
    ],
    [
      `(?:${COUNT} of ${COUNT}|all ${COUNT}|both|the only) members? (?:was|were) missing (${SPAN}), so there was no quorum`,
      (when) => hasNoWrite(spanIn(when)),
    ],
    [
      `The cluster could accept writes (?:all along|again after (${DURATION}))(?: in the longest outage)?, but (.*)`,
      (after, rest) => {
        const stuck = stuckRequestGrade(run, rest);
        return stuck && worst(stuck, after === '' ? TRUE : isDuration(after, [0, longestOutage(run, WHOLE_RUN)[1]]));
      },
    ],
  ];
}

/** Checks `a request waited 5 s at m1, which was paused, and then failed with "…"`. */
export function stuckRequestGrade(run: Evidence, clause: string): Grade | undefined {
  if (clause === 'requests failed at once')
    return holds(
      run.toEtcd.some(({ error }) => error !== undefined),
      'none failed',
    );
  const match = new RegExp(
    `^a request waited (?:over )?(${DURATION}) (?:(?:at|for) (m\\d+)|for a connection).*?(?:failed with "(.*)")?$`,
  ).exec(clause);
  if (match === null) return undefined;
  const [, waited, member, error] = match;
  const candidates = run.toEtcd.filter((request) => (error ?? request.error) === request.error);
  // A request that was sent again has waited at an earlier member, and for less than its whole latency.
  return best(
    ...candidates.map(({ sent, ended, to }) => {
      const latency = Math.min(ended, run.end) - sent;
      return isDuration(waited!, (member ?? to) === to ? latency : [0, latency]);
    }),
  );
}

function latencyRules(run: Evidence): readonly Rule[] {
  const measured = measuredOf(run);
  const ofKind = (noun: string): readonly Request[] =>
    measured.filter(({ isWrite }) => !['read', 'write'].includes(noun) || isWrite === (noun === 'write'));
  /** Definitions of a percentile differ by one request. */
  const percentile = (requests: readonly Request[], share: number): Bounds => {
    const margin = 1 / requests.length;
    return [
      quantile(requests, Math.max(0, share - margin), latencyOf)!,
      quantile(requests, Math.min(1, share + margin), latencyOf)!,
    ];
  };
  const medianThrough = (noun: string, isLeader: boolean): Bounds =>
    percentile(
      endedOf(run).filter(
        (each) => each.isOk && each.isToLeader === isLeader && (noun === '' || each.isWrite === (noun === 'write')),
      ),
      0.5,
    );
  const measuredSeconds = run.end - (run.metrics['warm_up'] ?? 0);
  return [
    [`A (write|read|request) takes (${DURATION})`, (noun, took) => isDuration(took, mean(ofKind(noun), latencyOf)!)],
    [
      `That is the mean; the median is (${DURATION}), and p99 is (${DURATION})`,
      (median, p99) =>
        worst(isDuration(median, percentile(measured, 0.5)), isDuration(p99, percentile(measured, 0.99))),
    ],
    [`Their p99 latency is (${DURATION})`, (p99) => isDuration(p99, percentile(measured, 0.99))],
    [
      `The median (?:is|(read|write) takes) (?:(${DURATION}) through the leader)?(?: and )?(?:(${DURATION}) through a follower)?`,
      (noun, ...medians) =>
        worst(...medians.map((median, i) => (median === '' ? TRUE : isDuration(median, medianThrough(noun, i === 0))))),
    ],
    [
      'Every request goes (to the leader|through a follower)',
      (way) =>
        holds(
          measured.every(({ isToLeader }) => isToLeader === way.startsWith('to')),
          'some took the other way',
        ),
    ],
    [
      `Kubernetes sends (${COUNT}) requests? per second to etcd, whose database (?:is almost empty|holds \\S+ [MG]B)`,
      (rate) =>
        isNear(
          { value: countIn(rate), step: 1 },
          sentIn(run.toEtcd, [run.end - measuredSeconds, run.end]).length / measuredSeconds,
        ),
    ],
  ];
}

function eventRules(runs: Runs): readonly Rule[] {
  const run = runs.with(runs.allFaults);
  const elections = eventsOf(run, 'became-leader', [1e-6, run.end]);
  const duringGaps = elections.filter(({ at }) => writeGapsOf(run).some(({ from, to }) => at >= from && at <= to));
  const longestAbsence = (component: string): number => max(absencesOf(run, component), ([from, to]) => to - from) ?? 0;
  let lastComponent = '';
  const COMPONENT = '(controller manager|scheduler)';
  return [
    [
      `There were (${COUNT}) elections( in that time)?`,
      (count, isInOutage) => isCount(count, [2, (isInOutage ? duringGaps : elections).length]),
    ],
    [
      '(m\\d+) (?:was elected at|leads from|won the last one at) ([\\d.]+) s',
      (member, at) => happenedAt(run, 'became-leader', { at, member }),
    ],
    [
      `A new leader is elected after (${DURATION})`,
      (after) => isDuration(after, elections[0]!.at - eventsOf(run, 'fault-struck')[0]!.at),
    ],
    [
      'There is no leader',
      () =>
        holds(
          !(run.metrics['has_leader']! > 0) && elections.every(({ at }) => at < run.end - 0.3),
          'one was just elected',
        ),
    ],
    [
      'There has been none since ([\\d.]+) s',
      (at) => isCount('0', elections.filter((each) => each.at > Number(at) + ROUNDING).length),
    ],
    [
      `No ${COMPONENT}(?: and no ${COMPONENT})? for (${DURATION})`,
      (one, other, length) =>
        worst(isDuration(length, longestAbsence(one)), isDuration(length, longestAbsence(other || one))),
    ],
    [
      `There was no ${COMPONENT} for (?:up to )?(${DURATION})`,
      (component, length) => {
        lastComponent = component;
        return isDuration(length, longestAbsence(component));
      },
    ],
    [
      `The ${COMPONENT} (stopped|could not renew its lease and exited) at ([\\d.]+) s(, and none had taken over when the run ended)?`,
      (component, how, at, isOpen) => {
        lastComponent = component;
        const absence = absencesOf(run, component).find(([from]) => Math.abs(from - Number(at)) < ROUNDING);
        return worst(
          happenedAt(run, how === 'stopped' ? 'component-stopped' : 'component-lost-lease', { at }),
          holds(absence !== undefined && (absence[1] === run.end) === (isOpen !== ''), 'the absence ended differently'),
        );
      },
    ],
    [
      `That was the longest of (${COUNT}) such episodes`,
      (count) => isCount(count, absencesOf(run, lastComponent).length),
    ],
    [
      `(?:At|From) ([\\d.]+) s(?: on)?, (?:etcd refused .*?|.* failed)(?: twice| ${COUNT} times)?: "(.*)"`,
      (at, error) =>
        holds(
          eventsOf(run, 'operation-refused', widened([Number(at), Number(at)])).some((event) => event.error === error),
          'nothing was refused then',
        ),
    ],
    [
      'Warning: (faults\\[\\d+\\] .*?) began, but did not finish, so the results show only a part of (?:its|their) effects?',
      (labels) =>
        holds(
          labels
            .match(/faults\[\d+\]/g)!
            .every((label) => Object.keys(run.metrics).some((name) => name.startsWith(`unfinished: ${label}`))),
          'it finished',
        ),
    ],
    [
      'Too few writes were sent around the fault.*',
      () =>
        holds(
          writeGapsOf(run).some(({ from, to }) => to - from > 2),
          'writes were frequent',
        ),
    ],
    [
      `Warning: (${COUNT}) requested pods? never started .*`,
      (count) => isCount(count, run.metrics['pods_never_started'] ?? 0),
    ],
    [`A new pod waited for up to (${DURATION})`, (waited) => isDuration(waited, run.metrics['pod_start_max']!)],
    [`(${COUNT}) nodes? (?:was|were) marked NotReady`, (count) => isCount(count, run.metrics['nodes_not_ready']!)],
    [`That lasted (?:over )?(${DURATION})`, (length) => isDuration(length, largestOf(run, /^nodes_not_ready_time$/))],
  ];
}

/** Leases and watches leave no trace among the requests, so their sentences are checked against the metrics. */
function streamRules(run: Evidence): readonly Rule[] {
  return [
    [`(${COUNT}) leases? (?:was|were) lost`, (count) => isCount(count, totalOf(run, /^leases_lost/))],
    [
      `(?:(${COUNT}) watch events? never arrived)?(?: and )?(?:(${COUNT}) watch events? came over 1 s late)?`,
      (missing, late) =>
        worst(
          isCount(missing || '0', totalOf(run, /^watch_events_missing_/)),
          isCount(late || '0', totalOf(run, /^watch_events_late_/)),
        ),
    ],
    [
      `(${COUNT}) abandoned leases? outlived (?:its|their) TTL`,
      (count) => isCount(count, totalOf(run, /^leases_overdue_/)),
    ],
    [
      `(?:It|The worst) was overdue by (?:over )?(${DURATION})`,
      (time) => isDuration(time, largestOf(run, /^lease_overdue_/)),
    ],
    [`A watch fell behind by (?:over )?(${DURATION})`, (lag) => isDuration(lag, largestOf(run, /^watch_lag_/))],
  ];
}

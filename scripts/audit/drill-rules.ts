/*
 * The rules for the table and the conclusion of `etcdsim drill`. The evidence is the user's own scenario with only the drill's faults
 * added, so these rules also show that a drill changes nothing else that matters.
 */

import { max, median, min, quantile, sum } from 'd3-array';
import {
  absencesOf,
  type Evidence,
  endedOf,
  eventsOf,
  failedOf,
  isCertainOutage,
  latencyOf,
  meanWait,
  unansweredOf,
  writeGapsOf,
} from './evidence.ts';
import {
  type Bounds,
  COUNT,
  countIn,
  DURATION,
  type Grade,
  holds,
  isCount,
  isDuration,
  isNear,
  rounded,
  TRUE,
  worst,
} from './grades.ts';
import { stuckRequestGrade } from './observed-rules.ts';
import type { AuditedSentence, Rule } from './rules.ts';

/** A drill injects its failure after this many seconds. */
const INJECTION = 4;

/** One failure, and its replications. */
export interface DrillEvidence {
  readonly title: string;
  /** How sentences name it. */
  readonly noun: string;
  readonly runs: readonly Evidence[];
  /** The same runs with keepalive pings. */
  withPings(): readonly Evidence[];
}

/** Measures one run. */
type Measure = (run: Evidence) => Bounds;

const failures: Measure = (run) => {
  const count = failedOf(run).filter(({ ended }) => ended >= INJECTION).length;
  return [count, count + unansweredOf(run).length];
};

/** Without Kubernetes, it has to be the `no_writes` of a plain run. With it, a drill counts only API calls. */
const outage: Measure = (run) => {
  if (!('api_calls' in run.metrics)) return [run.metrics['no_writes']!, run.metrics['no_writes']!];
  const gaps = writeGapsOf({ ...run, toEtcd: run.requests });
  // By the manual, a few writes that hang at one member count only up to an election.
  const certain = gaps.filter((gap) => isCertainOutage(gap) && gap.heldCount >= 10);
  return [sum(certain, (gap) => gap.to - Math.max(INJECTION, gap.heldFrom)), sum(gaps, (gap) => gap.to - gap.from)];
};

/** Recovery takes at least until the last failure, and at most until the last request that is unusual in any way. */
function recovery(quiet: Evidence): Measure {
  const usual = quantile(endedOf(quiet), 0.5, latencyOf)!;
  return (run) => {
    const lastFailure = max([...failedOf(run), ...unansweredOf(run)], ({ sent }) => sent) ?? INJECTION;
    const lastUnusual = max(run.requests, (each) =>
      each.isOk && latencyOf(each) < 1.5 * usual ? INJECTION : Math.min(run.end, each.ended),
    )!;
    const lastAbsence = max(absencesOf(run), ([, to]) => to) ?? INJECTION;
    // The last 4 s of a run decide whether it has recovered, and do not count.
    return [Math.min(lastFailure, run.end - 4) - INJECTION, Math.max(lastUnusual, lastAbsence) + 1 - INJECTION];
  };
}

function overRuns(runs: readonly Evidence[], measure: Measure, pick: typeof median | typeof max): Bounds {
  const all = runs.map(measure);
  return [0, 1].map((side) => (pick as typeof median)(all.map((bounds) => bounds[side]))) as unknown as Bounds;
}

function isFigure(printed: string, found: Bounds): Grade {
  const value = Number.parseFloat(printed);
  return isNear({ value, step: printed.includes('.') || value === 0 ? 0.1 : 1 }, found);
}

/** Checks three columns of each row: the median, and the worst run in brackets. */
export function auditDrillTable(
  lines: readonly string[],
  drills: readonly DrillEvidence[],
  quiet: Evidence,
): readonly AuditedSentence[] {
  const heads = lines.find((line) => /writes +requests/.test(line))!;
  const columns = { writes: outage, requests: failures, recovery: recovery(quiet) };
  // A long title continues on a line without figures.
  const rows = lines.slice(lines.indexOf(heads) + 1).filter((line) => /\S {2,}\S/.test(line));
  return drills.map(({ runs }, i) => {
    const row = rows[i]!;
    const grades = Object.entries(columns).map(([head, measure]) => {
      // Columns are aligned on the right.
      const cell = row
        .slice(0, heads.indexOf(head) + head.length)
        .split(/ {2,}/)
        .at(-1)!;
      if (cell === 'permanent') return TRUE;
      const [usual = '0', most = usual] = cell.match(/[\d.]+/g) ?? [];
      return worst(isFigure(usual, overRuns(runs, measure, median)), isFigure(most, overRuns(runs, measure, max)));
    });
    return { sentence: row, ...worst(...grades) };
  });
}

export function drillRules(drills: readonly DrillEvidence[], quiet: readonly Evidence[]): readonly Rule[] {
  const named = (text: string): readonly DrillEvidence[] =>
    drills.filter(({ noun }) => new RegExp(noun.replace('{database}', '.*'), 'i').test(text));
  const byTitle = (text: string): DrillEvidence =>
    drills.find(({ title }) => title.toLowerCase() === text.toLowerCase())!;
  const recoveryOf = recovery(quiet[0]!);
  let headline = drills[0]!;
  const IMPACT = '(causes|does not stop the cluster|stops the cluster|raises p99|fails no request)(.*)';
  const LEVELS = `(?: in (${COUNT}) of ${COUNT} runs)?, from (${DURATION}) to (${DURATION})`;
  const levels = ({ runs }: DrillEvidence, share: string, before: string, after: string): Grade => {
    const level = (run: Evidence): number => meanWait(run, [run.end - 4, run.end]);
    const range = (each: readonly Evidence[]): Bounds => [0.9 * min(each, level)!, 1.1 * max(each, level)!];
    const changed = (factor: number): number =>
      runs.filter((run) => Math.abs(Math.log(level(run) / meanWait(quiet[0]!, [0, 20]))) > Math.log(factor)).length;
    return worst(
      isDuration(before, range(quiet)),
      isDuration(after, range(runs)),
      isCount(share || String(runs.length), [1, changed(1.1)]),
    );
  };
  const withoutController = ({ runs }: DrillEvidence): number =>
    runs.filter((run) => absencesOf(run).length > 0).length;
  return [
    [
      'In these drills, no write succeeded for a time in which the cluster would have taken writes',
      () => {
        // The cluster can take writes once it has a new leader, and all along if a single fault has spared its leader.
        const keepsWorking = (run: Evidence): boolean =>
          eventsOf(run, 'fault-struck').length === 1 && eventsOf(run, 'became-leader').length === 0;
        const hasSuchTime = (run: Evidence): boolean =>
          writeGapsOf(run).some(({ from, heldFrom, to }) =>
            keepsWorking(run) ? to - heldFrom > 1 : eventsOf(run, 'became-leader', [from, to - 0.5]).length > 0,
          );
        return holds(
          drills.filter(({ runs }) => runs.some(hasSuchTime)).length > 1,
          'fewer than two drills have such a time',
        );
      },
    ],
    [
      `The worst is (.*), which ${IMPACT}`,
      (noun, verb, rest) => {
        const [drill] = named(noun);
        const impact = impactGrade(drill!, verb + rest, quiet);
        const [, longest] = overRuns(drill!.runs, outage, median);
        const worse = drills.find(
          ({ runs }) => overRuns(runs, outage, median)[0] > Math.max(longest + 0.5, 1.25 * longest),
        );
        return impact && worst(impact, holds(worse === undefined, `${worse?.title} stops writes for longer`));
      },
    ],
    [
      '(?:Clients see|API calls show) no impact from (.*)',
      (nouns) => {
        const harmless = nouns === 'the other failures' ? drills.filter((drill) => drill !== headline) : named(nouns);
        const isHarmed = (run: Evidence, i: number): boolean =>
          failures(run)[0] > 0 ||
          outage(run)[0] > 0 ||
          meanWait(run, [INJECTION, run.end]) > 1.3 * meanWait(quiet[i]!, [0, 20]) + 0.002;
        return holds(
          !harmless.some(({ runs }) => runs.some(isHarmed)),
          'some run has failures, an outage or a higher latency',
        );
      },
    ],
    [
      `(.*?) ${IMPACT}`,
      (noun, verb, rest) => {
        headline = named(noun)[0] ?? headline;
        return impactGrade(headline, verb + rest, quiet);
      },
    ],
    [
      '(A request waited .*|Requests failed at once)',
      (clause) => {
        const grades = headline.runs.map((run) => stuckRequestGrade(run, clause[0]!.toLowerCase() + clause.slice(1)));
        return grades.find((grade) => grade?.result === 'true') ?? grades[0];
      },
    ],
    [
      'Full recovery takes (?:over )?([\\d.]+) s(?: \\(.*\\))?',
      (seconds) => isFigure(seconds, overRuns(headline.runs, recoveryOf, median)),
    ],
    [
      `(?:The cluster does not recover by itself|Writes do not resume within \\d+ s(?: in (${COUNT}) of ${COUNT} runs)?)`,
      (share) =>
        isCount(
          share || String(headline.runs.length),
          headline.runs.filter((run) =>
            writeGapsOf({ ...run, toEtcd: run.requests }).some(({ to, from }) => to === run.end && to - from > 3),
          ).length,
        ),
    ],
    [
      `The (?:mean latency changes permanently|change is permanent: mean latency \\w+)${LEVELS.replace(', from', ',? from')}`,
      (...groups) => levels(headline, groups[0]!, groups[1]!, groups[2]!),
    ],
    [
      `(.*): mean latency changes permanently${LEVELS}`,
      (title, share, before, after) => levels(byTitle(title), share, before, after),
    ],
    [
      'The clients send no keepalive pings, so they recover late from (.*)',
      (nouns) =>
        holds(
          named(nouns).every(
            (drill) => overRuns(drill.runs, recoveryOf, max)[1] > overRuns(drill.withPings(), recoveryOf, min)[0] + 10,
          ),
          'pings do not help',
        ),
    ],
    [
      'With client.keepalive-time=30s and client.keepalive-timeout=10s, the slowest run recovers after (.*)',
      (times) =>
        holds(
          times
            .match(new RegExp(DURATION, 'g'))!
            .every((time) =>
              drills.some((drill) =>
                drill.withPings().some((run) => isDuration(time, recoveryOf(run)).result === 'true'),
              ),
            ),
          'no run with pings takes that long',
        ),
    ],
    [
      `(?:In (?:every run|(${COUNT}) of ${COUNT} runs), )?Kubernetes has no controller manager or no scheduler,? for (?:over )?([\\d.]+) s(?: in the worst)?`,
      (share, seconds) => {
        const total = (run: Evidence): number =>
          max(['scheduler', 'controller manager'], (name) => sum(absencesOf(run, name), ([from, to]) => to - from))!;
        const longest = max(headline.runs, total)!;
        return worst(
          isCount(share || String(headline.runs.length), withoutController(headline)),
          isFigure(seconds, [longest, longest]),
        );
      },
    ],
    [
      'The controller manager and the scheduler held their leases elsewhere in every run.*',
      () => isCount('0', withoutController(headline)),
    ],
    [
      '(.*) can leave Kubernetes with no controller manager or no scheduler',
      (nouns) =>
        holds(
          named(nouns).every((drill) => withoutController(drill) > 0),
          'they never went missing',
        ),
    ],
    [
      'Nodes become NotReady after (.*)',
      (nouns) =>
        holds(
          named(nouns).every(({ runs }) => runs.some(({ metrics }) => metrics['nodes_not_ready'])),
          'none did',
        ),
    ],
    [`Medians of (${COUNT}) runs, with the worst in brackets`, (count) => isCount(count, headline.runs.length)],
    [`Without a failure, p99 is (${DURATION})`, (p99) => isDuration(p99, p99Of(quiet))],
    [
      'The leader is (m\\d+)',
      (member) =>
        holds(
          quiet.every(
            ({ events }) => events.findLast(({ kind, at }) => kind === 'became-leader' && at <= 0)?.member === member,
          ),
          'another member leads',
        ),
    ],
    [
      '(m\\d+) is in no zone, so zone-gone powers off only its machine',
      (member) =>
        holds(
          named('the loss of a machine')[0]!.runs[0]!.events.every(
            (event) => event.kind !== 'fault-struck' || event.member === member,
          ),
          'more was lost',
        ),
    ],
    ['Of the zones .*, (.*) is the worst', (noun) => holds(named(noun).length === 1, 'the table shows another zone')],
  ];
}

/** The median p99 of some runs. Definitions of a percentile differ by a request or two. */
function p99Of(runs: readonly Evidence[], from = 0): Bounds {
  const at = (share: number): number =>
    median(runs, (run) =>
      quantile(
        endedOf(run).filter(({ ended }) => ended >= from),
        share,
        latencyOf,
      ),
    )!;
  return [at(0.985), at(0.997)];
}

/** Checks `causes 1.2 s without writes and 31 failed requests (in two of three runs)`. */
function impactGrade({ runs }: DrillEvidence, text: string, quiet: readonly Evidence[]): Grade | undefined {
  const failsNothing = isCount('0', overRuns(runs, failures, max));
  if (text.startsWith('fails no request')) return failsNothing;
  const [, before, during] = new RegExp(`^raises p99 from (${DURATION}) to (${DURATION})$`).exec(text) ?? [];
  if (before !== undefined)
    return worst(
      isDuration(before, p99Of(quiet)),
      isDuration(during!, [p99Of(runs, INJECTION)[0], max(runs, (run) => max(endedOf(run), latencyOf))!]),
    );

  const phrases = text.replace(/^causes |^.*, but clients see /, '').split(/, | and /);
  const grades = phrases.map((phrase) => {
    const pattern = `^(?:over |up to )?([\\d.]+) (s without writes|failed requests?)(?: \\(in (${COUNT}) of ${COUNT} runs\\)|( in the worst run))?$`;
    const [, figure, what, share, isWorst] = new RegExp(pattern).exec(phrase) ?? [];
    if (figure === undefined) return undefined;
    const measure = what!.startsWith('s ') ? outage : failures;
    const affected = [0, 1].map((side) => runs.filter((run) => measure(run)[side]! > 0).length) as unknown as Bounds;
    const isMinority = isWorst !== undefined || (share !== undefined && 2 * countIn(share) < runs.length);
    return worst(
      isFigure(figure, overRuns(runs, measure, isMinority ? max : median)),
      isWorst ? TRUE : isCount(share ?? String(runs.length), affected),
    );
  });
  const omitted = [
    ['s without', outage],
    ['failed', failures],
  ] as const;
  const missing = omitted.find(([words, measure]) => !text.includes(words) && overRuns(runs, measure, max)[0] >= 0.1);
  const completeness = holds(
    missing === undefined,
    `it omits a harm of ${rounded(overRuns(runs, missing?.[1] ?? outage, max)[0])} in some run`,
  );
  return grades.includes(undefined) ? undefined : worst(completeness, ...(grades as Grade[]));
}

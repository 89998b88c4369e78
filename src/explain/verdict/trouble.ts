import { median } from '../../run/sweep/statistics.js';
import { sentences } from '../../words/list.js';
import type { Harm } from '../why/harm.js';
import { emptyDatabase, struck } from '../words/cause-words.js';
import * as say from '../words/verdict-words.js';
import type { Verdict } from './answer.js';
import { blameOf } from './blame.js';
import { causeOfOutage, causesText, missingMajority, strikesOf } from './cause.js';
import { type Facts, needsMajority, type Outage } from './facts.js';
import { failuresText, fateOf, longestWaitUs, waitingText } from './failures.js';

/** What the clients noticed of faults, or of a cluster that could not work. */
export function troubleVerdict(facts: Facts): Verdict | undefined {
  const { outage, ended, failedRows, waiting } = facts;
  if (outage !== undefined && isOutageWorthTelling(facts)) return outageVerdict(facts, outage);
  const failures = failedRows.length;
  if (failures === 0 && waiting.length === 0) return undefined;
  const tail = tailVerdict(facts);
  // A few failures matter less than seconds of waiting for many.
  if (tail !== undefined && failures + waiting.length < tail.slow / 10) return tail.verdict;
  if (failures === 0) return { answer: waitingText(facts), reason: causesText(facts), figure: undefined };
  return {
    answer: say.failed(failures, ended),
    reason: sentences(causesText(facts, say.fateOfFailed(failures, fateOf(facts))), waitingText(facts)),
    figure: { metric: 'errors', unit: 'count' },
  };
}

/** By how much a client must have waited longer than the outage lasted. */
const MUCH_LONGER = 1.5;

function outageVerdict(facts: Facts, outage: Outage): Verdict {
  const { recording, failedRows, ended, noun } = facts;
  const { issuedUs, endedUs, error } = recording.requests.columns;
  const tookUs = outage.toUs - outage.fromUs;
  const cause = (detail?: string): string => causeOfOutage(facts, outage, detail);
  const reason = sentences(cause(), failuresText(facts));
  if (error.every((each) => each !== -1)) return { answer: say.noneSucceeds(noun), reason, figure: undefined };
  // Some clients wait long after the cluster works again, and that hurts them more than the outage.
  const longestUs = longestWaitUs(recording, failedRows);
  if (longestUs >= MUCH_LONGER * tookUs) {
    const waitedFor = (us: number): number => failedRows.filter((row) => endedUs[row]! - issuedUs[row]! >= us).length;
    const count = waitedFor(0.95 * longestUs);
    const fate = fateOf(facts);
    // The longest wait does not speak for many others that are long too.
    if (count < 0.75 * waitedFor(tookUs)) {
      return {
        answer: say.failed(failedRows.length, ended),
        reason: sentences(cause(say.fateOfFailed(failedRows.length, fate)), waitingText(facts)),
        figure: { metric: 'errors', unit: 'count' },
      };
    }
    const rest = [say.othersSucceeded(ended - count), waitingText(facts)];
    return {
      answer: say.gotNoAnswer(count, noun, longestUs),
      reason: count === failedRows.length ? sentences(cause(say.fateOfThese(count, noun, fate)), ...rest) : reason,
      figure: undefined,
    };
  }
  if (!outage.isOver) {
    return { answer: say.noneSucceedsAfter(noun, facts.sinceStart(outage.fromUs)), reason, figure: undefined };
  }
  return { answer: say.noneSucceededFor(noun, tookUs), reason, figure: gapFigure(facts, tookUs) };
}

/** Whether clients waited much longer for a success than they usually wait for an answer. */
export function isOutageWorthTelling({ outage, routes, ended, failedRows, harms }: Facts): boolean {
  if (outage === undefined) return false;
  const outside = harms.filter(
    ({ kind, fromUs, toUs }) => kind === 'slow' && (toUs <= outage.fromUs || fromUs >= outage.toUs),
  );
  // Where many requests take about as long anyway, the outage is not what hurts.
  const slowUs = outside.length > harms.length / 2 ? median(outside.map(lengthOf)) : 0;
  if (outage.toUs - outage.fromUs < 2 * slowUs) return false;
  const usualUs = Math.max(0, ...routes.map(({ medianUs }) => medianUs));
  // Short gaps matter less than many failures.
  const leastUs = failedRows.length > 0.05 * ended ? 1_000_000 : 300_000;
  return outage.toUs - outage.fromUs > Math.max(leastUs, 4 * usualUs);
}

function lengthOf({ fromUs, toUs }: Harm): number {
  return toUs - fromUs;
}

/** The metric is about all kinds of requests. It fits if it says the same. */
function gapFigure(facts: Facts, tookUs: number): Verdict['figure'] {
  const gapUs = (facts.metric('longest_gap') ?? 0) * 1000;
  return Math.abs(gapUs - tookUs) < 0.1 * tookUs ? { metric: 'longest_gap', unit: 'time' } : undefined;
}

/** Faults that stopped no request: some made requests slower, others did nothing. */
export function hardlyNoticedVerdict(facts: Facts): Verdict | undefined {
  if (facts.faults.length === 0) return undefined;
  if (facts.ended === 0) return electionVerdict(facts);
  return tailVerdict(facts)?.verdict ?? comparedVerdict(facts);
}

/** From this share of late requests on, or with a single one that waited this much longer than usual, clients notice. */
const NOTICED_SHARE = 0.01;
const NOTICED_US = 1_000_000;
/** If nearly all requests of a time are late, their median tells more than their number. */
const NEARLY_ALL = 0.9;

/** What a median hides: `For 5 s, a third of the writes took 0.5 to 2.4 s.` */
function tailVerdict(facts: Facts): { readonly slow: number; readonly verdict: Verdict } | undefined {
  const { recording, noun, ended } = facts;
  const byCause = blameOf(facts).causes.map(({ harms }) => harms.filter(({ kind }) => kind === 'slow'));
  const slow = byCause.flat();
  const isNoticed = slow.length > NOTICED_SHARE * ended || slow.some(({ lostUs }) => lostUs > NOTICED_US);
  if (slow.length === 0 || !isNoticed) return undefined;
  const times = joined(byCause.flatMap((own) => (own.length === 0 ? [] : [[own[0]!.fromUs, own.at(-1)!.fromUs]])));
  const { issuedUs } = recording.requests.columns;
  const meanwhile = facts.rows.filter((row) =>
    times.some(([from, to]) => issuedUs[row]! >= from && issuedUs[row]! <= to),
  );
  const took = Float64Array.from(slow, lengthOf).sort();
  const tail = {
    ...{ count: slow.length, share: slow.length / meanwhile.length, leastUs: took[0]!, mostUs: took.at(-1)! },
    forUs: times.reduce((sum, [from, to]) => sum + to - from, 0),
  };
  const usualUs = median(slow.map((each) => lengthOf(each) - each.lostUs));
  const isForAll = tail.count >= say.FEW && tail.share > NEARLY_ALL;
  return {
    slow: slow.length,
    verdict: {
      answer: isForAll ? say.allTook(noun, { tookUs: median(took), usualUs }) : say.someTook(tail, noun),
      reason: sentences(causesText(facts), isForAll ? '' : say.usuallyTakes(noun, usualUs), failuresText(facts)),
      figure: undefined,
    },
  };
}

type Times = readonly (readonly [fromUs: number, toUs: number])[];

/** The same times without overlaps. */
function joined(times: Times): Times {
  const found: [number, number][] = [];
  for (const [fromUs, toUs] of [...times].sort(([a], [b]) => a - b)) {
    const last = found.at(-1);
    if (last !== undefined && fromUs <= last[1]) last[1] = Math.max(last[1], toUs);
    else found.push([fromUs, toUs]);
  }
  return found;
}

/** So many requests say how long one takes. */
const ENOUGH = 5;

/** Compares the requests that met a fault with the others. Without others, nobody can say whether clients noticed. */
function comparedVerdict(facts: Facts): Verdict | undefined {
  const { faults, recording, noun } = facts;
  const { issuedUs, endedUs, error, kind } = recording.requests.columns;
  const isWanted = recording.requests.kinds.map(needsMajority);
  const during: number[] = [];
  const otherwise: number[] = [];
  for (let row = 0; row < kind.length; row++) {
    if (error[row] !== -1 || !isWanted[kind[row]!]) continue;
    const isStruck = faults.some(({ fromUs, toUs }) => issuedUs[row]! >= fromUs && issuedUs[row]! < toUs);
    (isStruck ? during : otherwise).push(endedUs[row]! - issuedUs[row]!);
  }
  if (during.length > 0 && otherwise.length < ENOUGH) return undefined;
  const [tookUs, usualUs] = [median(during), median(otherwise)];
  if (during.length >= ENOUGH && tookUs >= 1.25 * usualUs && tookUs - usualUs >= 1000) {
    const reason = sentences(causesText(facts), failuresText(facts));
    return { answer: say.allTook(noun, { tookUs, usualUs }), reason, figure: undefined };
  }
  const waitMs = facts.metric('wait_mean');
  return {
    answer: 'The clients hardly noticed.',
    reason: sentences(causesText(facts), say.allSucceeded(facts.ended, waitMs && waitMs * 1000), emptinessText(facts)),
    figure: waitMs === undefined ? undefined : { metric: 'wait_mean', unit: 'time' },
  };
}

/** Operations whose length depends on the size of the database. */
const BY_SIZE = new Set(['defragment', 'defragment-all', 'save-snapshot', 'replace-member', 'add-learner']);

/** That nobody notices the defragmentation of nothing is no news. */
function emptinessText(facts: Facts): string {
  return facts.databaseBytes === undefined && facts.faults.some(({ fault }) => BY_SIZE.has(fault))
    ? emptyDatabase()
    : '';
}

/** A cluster without clients: how long it had no leader. */
function electionVerdict(facts: Facts): Verdict | undefined {
  const missing = missingMajority(facts, facts.recording.endUs);
  if (missing !== undefined) {
    return { answer: 'There is no leader.', reason: sentences(causesText(facts), missing), figure: undefined };
  }
  const election = facts.elections.at(-1);
  const before = facts.faults.filter(({ fromUs }) => fromUs < (election?.atUs ?? 0));
  const fault = before.findLast((each) => facts.silences(each)) ?? before.at(-1);
  if (election === undefined || fault === undefined) return undefined;
  // The metric counts from the last fault of all.
  const isMeasured =
    fault.fromUs === facts.faults.at(-1)!.fromUs && facts.metric('after_fault_new_leader') !== undefined;
  return {
    answer: say.newLeaderAfter(election.atUs - fault.fromUs),
    reason: sentences(struck(strikesOf(facts, fault)), say.nowLeads(election.leader)),
    figure: isMeasured ? { metric: 'after_fault_new_leader', unit: 'time' } : undefined,
  };
}

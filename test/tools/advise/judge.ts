import { isMaterial } from '../../../src/analysis/judging/harm.ts';
import { runSweep } from '../../../src/host/jobs/sweep.ts';
import { confidenceInterval, type Interval, mean } from '../../../src/run/statistics/statistics.ts';
import type { Document } from '../../../src/scenario/change.ts';
import { SLOW_SHARE } from './generated-cluster.ts';

const REPLICATIONS = 8;

interface Verdict {
  /** Time from the leader's crash to the first successful request, in ms: the advised cluster's minus the current cluster's. */
  readonly outage: Interval;
  /** Request latency without faults, in ms: the advised cluster's minus the current cluster's. */
  readonly wait: Interval;
  /** Leader changes in runs without faults. */
  readonly needless: { readonly today: number; readonly advised: number };
  /** The harms above latency that are significantly and materially worse with the advice, with or without a leader crash. */
  readonly worse: readonly string[];
}

/**
 * Compares two clusters by the standard metrics, under the cluster's own load and with a seed that advise has not used.
 * The comparison therefore shares neither code nor random numbers with the advice that it checks.
 */
export async function judge(today: Document, advised: Document): Promise<Verdict> {
  const metricsOf = async (document: Document, faults: readonly object[], seconds: number) => {
    const fresh = { ...document, seed: 'judge', faults, stop: { after: `${seconds}s` } };
    const { cells } = await runSweep({
      text: JSON.stringify(fresh),
      fileName: 'cluster',
      jobs: 1,
      replications: REPLICATIONS,
    });
    return (metric: string): readonly number[] => cells.map(({ metrics }) => metrics[metric]?.value ?? Number.NaN);
  };
  const crash = [{ at: '2s', action: 'crash', target: 'leader' }];
  const [before, after] = [await metricsOf(today, crash, 9), await metricsOf(advised, crash, 9)];
  const [calmBefore, calmAfter] = [await metricsOf(today, [], 6), await metricsOf(advised, [], 6)];
  // These runs are too short to reach a slow phase, so each slow phase is run separately and weighted by its share of time.
  const waitsOf = async (document: Document, calm: readonly number[]): Promise<readonly number[]> => {
    let waits = calm;
    for (const slow of inSlowPhases(document)) {
      const own = (await metricsOf(slow, [], 6))('wait_mean');
      waits = waits.map((ms, i) => ms + SLOW_SHARE * (own[i]! - calm[i]!));
    }
    return waits;
  };
  const less = (own: readonly number[], other: readonly number[]): Interval =>
    confidenceInterval(own.map((value, i) => value - other[i]!));
  const total = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
  const worseOf = (today: typeof before, advised: typeof before): readonly string[] =>
    ['acknowledged_writes_lost', 'no_writes', 'errors', 'unanswered'].filter((metric) => {
      const [own, other] = [advised(metric), today(metric)];
      return less(own, other).ciLow > 0 && isMaterial(metric, mean(own), mean(other));
    });
  return {
    worse: [...worseOf(before, after), ...worseOf(calmBefore, calmAfter)],
    outage: less(after('after_fault_new_leader'), before('after_fault_new_leader')),
    wait: less(await waitsOf(advised, calmAfter('wait_mean')), await waitsOf(today, calmBefore('wait_mean'))),
    needless: { today: total(calmBefore('leader_changes')), advised: total(calmAfter('leader_changes')) },
  };
}

/** The cluster during the slow phase of each disk that has one. */
function inSlowPhases(document: Document): readonly Document[] {
  const cluster = document['cluster'] as { members: { disk: { 'slow-phases'?: { fsync: unknown } } }[] };
  return cluster.members.flatMap((slow) => {
    const fsync = slow.disk['slow-phases']?.fsync;
    const members = cluster.members.map((each) => (each === slow ? { ...each, disk: { fsync } } : each));
    return fsync === undefined ? [] : [{ ...document, cluster: { ...cluster, members } }];
  });
}

/*
 * Measures `saturated_time`. A member is *saturated* in an interval of at least 1 s if it has wanted over 85 % of its CPU: the time that
 * it has used, plus the time that other programs on its cores have used while it had work waiting. So busy neighbours count only as far
 * as they hold the member up.
 *
 * The meter schedules no event. An interval ends with the first request after 1 s, or with the run.
 */

import type { Member } from '../../../model/etcd/index.ts';
import type { MeasuredRun, Meter } from './meter.ts';

const MIN_INTERVAL_US = 1_000_000;
const SATURATED_RATIO = 0.85;

/** The CPU time that a member has wanted so far, as the time for which it would have filled its CPU, µs. */
const demandUsOf = ({ cpuBusyUs, cpuDeniedUs, cpuCapacity }: Member): number => (cpuBusyUs + cpuDeniedUs) / cpuCapacity;

/** Covers the warm-up too, as the verdict does. */
export function saturation(run: MeasuredRun): Meter {
  let sampledUs = Number.POSITIVE_INFINITY;
  let demandsUs: readonly number[] = [];
  let anySaturatedUs = 0;
  const saturatedUs = new Map<string, number>();

  const beginInterval = (): void => {
    sampledUs = run.cluster.simulator.nowUs;
    demandsUs = run.cluster.members.map(demandUsOf);
  };
  const endIntervalIfDue = (nowUs: number): void => {
    const us = nowUs - sampledUs;
    if (us < MIN_INTERVAL_US) return;
    const saturated = run.cluster.members.filter((each, i) => demandUsOf(each) - demandsUs[i]! > SATURATED_RATIO * us);
    for (const { name } of saturated) saturatedUs.set(name, (saturatedUs.get(name) ?? 0) + us);
    if (saturated.length > 0) anySaturatedUs += us;
    beginInterval();
  };
  run.requests.onIssued.push(({ sentUs }) => endIntervalIfDue(sentUs));

  return {
    start: beginInterval,
    report(to) {
      endIntervalIfDue(run.cluster.simulator.nowUs);
      to.record('saturated_time', 's', anySaturatedUs / 1e6);
      for (const [name, us] of saturatedUs) to.saturatedUs.set(name, us);
    },
  };
}

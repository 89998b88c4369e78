/*
 * Measures `saturated_time`. A member is *saturated* in an interval of at least 1 s if it has wanted over 85 % of its CPU: the time that
 * it has used, plus the time that other programs on its cores have used while it had work waiting. So busy neighbours count only as far
 * as they hold the member up. Under the fault `cpu-limit`, a member is also saturated if it has used over 85 % of that quota.
 *
 * The meter schedules no event. An interval ends with the first request after 1 s, or with the run.
 */

import type { Member } from '../../../model/etcd/index.ts';
import type { MeasuredRun, Meter } from './meter.ts';

const MIN_INTERVAL_US = 1_000_000;
const SATURATED_RATIO = 0.85;

/** The CPU time that a member has wanted so far, as the times for which it would have filled its cores and its own quota, µs. */
function demandOf({ cpuBusyUs, cpuDeniedUs, cpuCapacity, cpuQuotaExhaustedUs }: Member) {
  return { coresUs: (cpuBusyUs + cpuDeniedUs) / cpuCapacity, quotaUs: cpuQuotaExhaustedUs };
}

/** Covers the warm-up too, as the verdict does. */
export function saturation(run: MeasuredRun): Meter {
  let sampledUs = Number.POSITIVE_INFINITY;
  let demands: readonly ReturnType<typeof demandOf>[] = [];
  let anySaturatedUs = 0;
  const saturatedUs = new Map<string, number>();

  const beginInterval = (): void => {
    sampledUs = run.cluster.simulator.nowUs;
    demands = run.cluster.members.map(demandOf);
  };
  const endIntervalIfDue = (nowUs: number): void => {
    const us = nowUs - sampledUs;
    if (us < MIN_INTERVAL_US) return;
    const saturated = run.cluster.members.filter((member, i) => {
      const [before, now] = [demands[i]!, demandOf(member)];
      return Math.max(now.coresUs - before.coresUs, now.quotaUs - before.quotaUs) > SATURATED_RATIO * us;
    });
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

/*
 * Estimates the minutes without writes per year, from the user's failure rates and from the outages that *drills* (simulated
 * failures) have measured. A *component* is a member's machine or a zone. It is down with the probability repair time / (repair
 * time + time between failures), and it is *fatal* if its loss alone stops writes. The total is the sum of:
 *
 *     untilRepair = year * P(a fatal component is down)
 *     failover    = failures per year * mean outage in the drill, for each kind of failure that the cluster survives
 *     overlapping = year * P(no fatal component is down) * P(the other components that are down stop writes together)
 */

import { sum } from 'd3-array';
import type { DrillImpact } from '../../run/impact/impact.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { machineOf, type Site, siteOfZone, zonesOf } from '../../scenario/placement.ts';

/** How often each member or each zone fails, and how long it stays down. The user gives it. */
export interface FailureRate {
  readonly kind: 'member' | 'zone';
  readonly perYear: number;
  readonly repairSec: number;
}

/** Minutes without writes per year, by cause. */
export interface Downtime {
  /** Failures that the cluster survives, until it has recovered, by kind. */
  readonly failover: Readonly<Partial<Record<FailureRate['kind'], number>>>;
  /** Single failures that stop writes until they are repaired, by kind. */
  readonly untilRepair: Readonly<Partial<Record<FailureRate['kind'], number>>>;
  /** A second failure during a repair. */
  readonly overlapping: number;
  readonly total: number;
  /** Set if a client was still without writes at the end of a drill. The whole repair is charged for it, but TCP may give up sooner. */
  readonly isUpperBound?: true;
}

const YEAR_SEC = 365.25 * 86_400;

/** A machine or a zone. `site` lists its members and API servers, and `downRatio` is the share of the time for which it is down. */
interface Component {
  readonly kind: FailureRate['kind'];
  readonly site: Site;
  readonly downRatio: number;
}

export function componentsOf(scenario: ResolvedScenario, rates: readonly FailureRate[]): readonly Component[] {
  return rates.flatMap(({ kind, perYear, repairSec }) => {
    const voters = scenario.cluster.members.filter(({ spare }) => !spare);
    const sites =
      kind === 'zone'
        ? zonesOf(scenario).map((zone) => siteOfZone(scenario, zone))
        : voters.map(({ name }) => machineOf(scenario, name));
    return sites.map((site) => ({ kind, site, downRatio: repairSec / (repairSec + YEAR_SEC / perYear) }));
  });
}

/** Whether there is a quorum, and a client that can reach it. Only API servers fail with their zone; other clients are outside. */
function takesWrites({ cluster, client, workload }: ResolvedScenario, down: readonly Component[]): boolean {
  const isUp = (member: string): boolean => !down.some(({ site }) => site.members.includes(member));
  const voters = cluster.members.filter(({ spare }) => !spare).map(({ name }) => name);
  const isLost = (apiserver: number): boolean => down.some(({ site }) => site.apiservers.includes(apiserver));
  const needsApiserver = workload.kind === 'kubernetes' || cluster.topology === 'stacked';
  const hasClient = !needsApiserver || Array.from({ length: cluster.apiservers }, (_, i) => i).some((i) => !isLost(i));
  return 2 * voters.filter(isUp).length > voters.length && hasClient && (client.endpoints ?? voters).some(isUp);
}

/**
 * Combines the user's rates with what the drills have measured.
 *
 * Model: the estimate of yearly downtime assumes that members and zones fail independently, that only a failure of the leader or
 * its zone causes a failover, and that writes resume as soon as a repair restores the quorum. Real downtime is higher if failures
 * are correlated, or if a repaired member is slow to rejoin.
 *
 * @param impacts returns the results of the drill for a kind of failure, one per run
 */
export function downtimeOf(
  scenario: ResolvedScenario,
  rates: readonly FailureRate[],
  impacts: (kind: FailureRate['kind']) => readonly DrillImpact[],
): Downtime {
  const all = componentsOf(scenario, rates);
  const minutes = (ratio: number): number => (ratio * YEAR_SEC) / 60;
  const fatal = all.filter((each) => !takesWrites(scenario, [each]));
  const allUpRatio = (some: readonly Component[]): number =>
    some.reduce((ratio, each) => ratio * (1 - each.downRatio), 1);
  /**
   * The probability that writes are stopped, given that the components in `down` are down. It branches on each further component.
   */
  const stoppedRatio = ([next, ...rest]: readonly Component[], down: readonly Component[]): number => {
    if (!takesWrites(scenario, down)) return 1;
    if (next === undefined) return 0;
    return next.downRatio * stoppedRatio(rest, [...down, next]) + (1 - next.downRatio) * stoppedRatio(rest, down);
  };

  // Fatal failures. Time in which fatal components of several kinds are down counts only for the first kind.
  const untilRepair = rates.map(({ kind }, i) => {
    const earlierKinds = rates.slice(0, i).map((each) => each.kind);
    const ownUpRatio = allUpRatio(fatal.filter((each) => each.kind === kind));
    const earlierUpRatio = allUpRatio(fatal.filter((each) => earlierKinds.includes(each.kind)));
    return [kind, minutes(earlierUpRatio * (1 - ownUpRatio))] as const;
  });

  // Failovers. Only one component of each kind has the leader, so `perYear` is not multiplied by the number of components.
  const isSurvived = (kind: FailureRate['kind']): boolean =>
    !fatal.some((each) => each.kind === kind && each.site.members.length > 0);
  const isUpperBound = rates.some(
    ({ kind }) => isSurvived(kind) && impacts(kind).some((each) => each.isStillWithoutWrites),
  );
  const failover = rates.map(({ kind, perYear, repairSec }) => {
    // A client that is still without writes at the end of a drill waits for the repair.
    const seconds = impacts(kind).map(({ isStillWithoutWrites, withoutWritesSec = 0 }) =>
      isStillWithoutWrites ? repairSec : Math.min(withoutWritesSec, repairSec),
    );
    return [kind, isSurvived(kind) ? (perYear * sum(seconds)) / seconds.length / 60 : 0] as const;
  });

  // Failures that stop writes only in combination.
  const survivable = all.filter((each) => !fatal.includes(each));
  const overlapping = minutes(allUpRatio(fatal) * stoppedRatio(survivable, []));
  return {
    failover: Object.fromEntries(failover),
    untilRepair: Object.fromEntries(untilRepair),
    overlapping,
    total: overlapping + sum([...failover, ...untilRepair], ([, each]) => each),
    ...(isUpperBound && { isUpperBound }),
  };
}

import { sum } from 'd3-array';
import type { ResolvedScenario } from '../../scenario/config.js';
import { machineOf, type Site, siteOfZone, zonesOf } from '../../scenario/placement.js';
import type { DrillImpact } from './impact.js';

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
  /** Single failures that stop it until they are repaired, by kind. */
  readonly untilRepair: Readonly<Partial<Record<FailureRate['kind'], number>>>;
  /** A second failure during a repair. */
  readonly overlapping: number;
  readonly total: number;
}

const YEAR_SEC = 365.25 * 86_400;

/** Something that fails by itself, and the share of the time for which it is down. */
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
 * Model: in the downtime per year, members and zones fail independently. Only the failure of the leader, or of its zone, costs a failover,
 * and writes resume as soon as a repair restores the quorum. Correlated failures and a slow return add to it.
 *
 * @param impacts of the drill for each kind, by replication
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
  /** The probability of no writes, over all states of the remaining components, given those that are `down`. */
  const stoppedRatio = ([next, ...rest]: readonly Component[], down: readonly Component[]): number => {
    if (!takesWrites(scenario, down)) return 1;
    if (next === undefined) return 0;
    return next.downRatio * stoppedRatio(rest, [...down, next]) + (1 - next.downRatio) * stoppedRatio(rest, down);
  };
  // Time in which fatal components of several kinds are down counts only for the first kind.
  const untilRepair = rates.map(({ kind }, i) => {
    const [ownUpRatio, earlierUpRatio] = [[kind], rates.slice(0, i).map((each) => each.kind)].map((kinds) =>
      allUpRatio(fatal.filter((each) => kinds.includes(each.kind))),
    );
    return [kind, minutes(earlierUpRatio! * (1 - ownUpRatio!))] as const;
  });
  const failover = rates.map(({ kind, perYear, repairSec }) => {
    // A client that is still without writes at the end of a drill waits for the repair.
    const seconds = impacts(kind).map(({ isStillWithoutWrites, withoutWritesSec = 0 }) =>
      isStillWithoutWrites ? repairSec : Math.min(withoutWritesSec, repairSec),
    );
    const isSurvived = !fatal.some((each) => each.kind === kind && each.site.members.length > 0);
    return [kind, isSurvived ? (perYear * sum(seconds)) / seconds.length / 60 : 0] as const;
  });
  const survivable = all.filter((each) => !fatal.includes(each));
  const overlapping = minutes(allUpRatio(fatal) * stoppedRatio(survivable, []));
  return {
    failover: Object.fromEntries(failover),
    untilRepair: Object.fromEntries(untilRepair),
    overlapping,
    total: overlapping + sum([...failover, ...untilRepair], ([, each]) => each),
  };
}

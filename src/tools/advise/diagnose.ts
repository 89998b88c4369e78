/*
 * Checks whether a cluster is healthy without any injected fault, and otherwise searches for a *fix* (`cure`): a small set of
 * changes with which it is healthy.
 *
 * Healthy means that runs show no symptom, such as a lost leader or failed requests. An `Adjustment` is one change to a
 * *document*, a scenario's parsed YAML, such as "a quota of 4 GiB".
 */

import {
  type Adjustment,
  longerTimeouts,
  minimalSubset,
  RESOURCES,
  type Resource,
  remediesOf,
} from '../../analysis/resources.ts';
import { changed, type Document } from '../../scenario/change.ts';
import { type Health, keepsLeader, measureHealth } from './health.ts';
import type { Runner } from './runner.ts';
import type { Checked } from './variant.ts';

/** How a cluster does without any fault, and what fixes it. The names of the fields are those of the JSON output. */
export interface Diagnosis {
  readonly status: 'healthy' | 'cured' | 'not-cured';
  readonly before: Health;
  /** The changes that fix it together; empty if none do. */
  readonly cure: readonly Adjustment[];
  /** The health with the fix or, if there is none, with the changes in `together`. Undefined if both are empty. */
  readonly after: Health | undefined;
  /** The names of the changes that were tried and are not part of the fix. */
  readonly tried: readonly string[];
  /** If there is no fix: the changes that were tried at the same time. */
  readonly together: readonly Adjustment[];
  /**
   * A partial remedy: the shortest timeouts that keep the leader (`dose`), and the health with these alone. Unset if the fix
   * has timeouts.
   */
  readonly relief?: { readonly dose: Adjustment; readonly health: Health } | undefined;
}

/** The cluster that advice is asked for. */
export interface AdvisedCluster {
  readonly runner: Runner;
  /** The scenario as it is, without faults. */
  readonly today: Checked;
  /** Validates a changed scenario; undefined if it is invalid. */
  readonly check: (document: Document) => Checked | undefined;
}

/** A fix is confirmed with fresh seeds, starting at this replication. */
const FRESH_REPLICATION = 1000;

export function adjusted(document: Document, changes: readonly Adjustment[]): Document {
  return changes.reduce((data, { set }) => changed(data, set), document);
}

/** Measures the health with some changes; undefined if they make the scenario invalid. @param from the first replication */
export async function healthWith(
  cluster: AdvisedCluster,
  changes: readonly Adjustment[],
  from = 0,
): Promise<Health | undefined> {
  const checked = cluster.check(adjusted(cluster.today.document, changes));
  return checked && measureHealth(cluster.runner, checked, { from });
}

export function isHealthy(health: Health | undefined): boolean {
  return health?.symptoms.length === 0;
}

/** Runs a cluster without faults. If it is unhealthy, tries changes in further runs. */
export async function diagnose(cluster: AdvisedCluster, onHealth?: (health: Health) => void): Promise<Diagnosis> {
  const before = await measureHealth(cluster.runner, cluster.today, { onHealth });
  if (isHealthy(before)) return { status: 'healthy', before, cure: [], after: undefined, tried: [], together: [] };
  const relief = keepsLeader(before) ? undefined : await timeoutsThatKeepLeader(cluster);
  if (relief !== undefined && isHealthy(relief.health))
    return { status: 'cured', before, cure: [relief.dose], after: relief.health, tried: [], together: [] };
  const diagnosis = await searchFix(cluster, before);
  return relief === undefined || diagnosis.cure.some(({ timeouts }) => timeouts) ? diagnosis : { ...diagnosis, relief };
}

/** Tries ever longer timeouts until the leader is stable. They are the most common remedy, and the easiest to apply. */
async function timeoutsThatKeepLeader(cluster: AdvisedCluster): Promise<Diagnosis['relief']> {
  for (const change of remediesOf(longerTimeouts, cluster.today)) {
    const health = await healthWith(cluster, [change]);
    if (health === undefined || !keepsLeader(health)) continue;
    const again = (await healthWith(cluster, [change], FRESH_REPLICATION))!;
    if (keepsLeader(again)) return { dose: change, health: isHealthy(health) && !isHealthy(again) ? again : health };
  }
  return undefined;
}

/**
 * Whether more of a resource may help: the symptoms show a shortage or, if a shortage leaves no signs, they do not rule it out.
 */
function isWorthARun({ isUsedUp, needsLeader }: Resource, health: Health): boolean {
  const losesLeader = !keepsLeader(health);
  return isUsedUp?.({ errors: health.errors, losesLeader }) ?? !(needsLeader && losesLeader);
}

interface ResourceRemedy {
  readonly resource: Resource;
  readonly change: Adjustment;
}

/**
 * A resource is something that a cluster can lack, such as quota, with a list of ever stronger changes. This adds the
 * strongest change of one resource after another until the cluster is healthy. Then it drops the resources
 * that are not needed, and tries milder changes of the others.
 */
async function searchFix(cluster: AdvisedCluster, before: Health): Promise<Diagnosis> {
  const changesOf = (remedies: readonly ResourceRemedy[]): readonly Adjustment[] =>
    remedies.map(({ change }) => change);
  const untried = new Set(
    RESOURCES.flatMap((resource) =>
      remediesOf(resource, cluster.today)
        .slice(-1)
        .map((change) => ({ resource, change })),
    ),
  );

  // Add changes until the cluster is healthy. A change that may do harm is kept only if it completes the fix.
  const tried: ResourceRemedy[] = [];
  let fix: readonly ResourceRemedy[] = [];
  let health = before;
  while (!isHealthy(health)) {
    // One problem may hide another: a full quota shows only once there is a leader.
    const remedy = [...untried].find(({ resource }) => isWorthARun(resource, health));
    if (remedy === undefined) break;
    untried.delete(remedy);
    const found = await healthWith(cluster, changesOf([...fix, remedy]));
    if (found === undefined) continue;
    tried.push(remedy);
    if (!remedy.resource.mayHarm || isHealthy(found)) [fix, health] = [[...fix, remedy], found];
  }
  const names = (remedies: readonly ResourceRemedy[]): readonly string[] => remedies.map(({ change }) => change.name);
  if (!isHealthy(health)) {
    const after = fix.length > 0 ? health : undefined;
    return { status: 'not-cured', before, cure: [], after, tried: names(tried), together: changesOf(fix) };
  }
  /** Replaces `fix` with another if that works, with fresh seeds too. */
  const adoptIfHealthy = async (other: readonly ResourceRemedy[]): Promise<boolean> => {
    const found = await healthWith(cluster, changesOf(other));
    if (!isHealthy(found) || !isHealthy(await healthWith(cluster, changesOf(other), FRESH_REPLICATION))) return false;
    [fix, health] = [other, found!];
    return true;
  };

  // Drop the changes that are not needed. The last one stays, since the cluster was unhealthy without it.
  const last = fix.at(-1)!;
  await minimalSubset(fix, async (some) => some.includes(last) && adoptIfHealthy(some));
  // One change that removes the cause is better than several that put up with it.
  for (const remedy of untried) {
    if (fix.length > 1 && !remedy.resource.isLastResort && isWorthARun(remedy.resource, before))
      await adoptIfHealthy([remedy]);
  }
  const needless = tried.filter((remedy) => !fix.includes(remedy));

  // Replace each remaining change with the mildest one that is enough.
  for (const { resource } of fix.toReversed()) {
    for (const change of remediesOf(resource, cluster.today).slice(0, -1)) {
      if (await adoptIfHealthy(fix.map((remedy) => (remedy.resource === resource ? { resource, change } : remedy))))
        break;
    }
  }
  return { status: 'cured', before, cure: changesOf(fix), after: health, tried: names(needless), together: [] };
}

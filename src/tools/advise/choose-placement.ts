import { mean, selectLowest } from '../../run/index.js';
import { changed, type Document } from '../../scenario/change.js';
import type { Change } from './advice.js';
import type { Laboratory } from './laboratory.js';
import { measureLatencies } from './latency.js';
import { type Measured, paired } from './paired.js';
import type { Situation } from './situation.js';
import { type Checked, withoutMembers, withTwoMore } from './variant.js';

/** Policies that send requests where they are answered soonest. All others do what round robin does, or serve a special purpose. */
const BALANCERS = ['leader-aware', 'pick-leader', 'nearest'];

/**
 * Smaller differences do not matter: a tenth of what requests take today, and at least half a millisecond, since a request to the
 * Kubernetes API takes 5 ms or more of its own.
 */
const INDIFFERENCE = { ratio: 0.1, leastMs: 0.5 };

const MOST_REPLICATIONS = 20;
/** Replications for the figures that are shown. Their random numbers are not those of the choice, which would flatter it. */
const FRESH = { from: 1000, count: 8 };

interface Asked {
  readonly laboratory: Laboratory;
  readonly today: Checked;
  readonly situation: Situation;
  /** @returns undefined if the change does not fit the scenario */
  readonly check: (document: Document) => Checked | undefined;
}

interface Candidate extends Checked {
  readonly kind: 'leader' | 'balancer' | 'members';
  readonly to: string;
}

/** Chooses the member that leads, then the balancer for that leader. Measures the other number of members too. */
export async function choosePlacement({ laboratory, today, situation, check }: Asked) {
  const candidate = (kind: Candidate['kind'], to: string, document: Document): readonly Candidate[] => {
    const checked = check(document);
    return checked === undefined ? [] : [{ kind, to, ...checked }];
  };
  const { cluster, client } = today.scenario;
  const before = await measure(laboratory, today, FRESH.count);
  const measured = before.filter((ms) => ms !== undefined);
  if (measured.length === 0) return undefined;
  const indifference = Math.max(INDIFFERENCE.leastMs, INDIFFERENCE.ratio * mean(measured));
  const lowest = async (first: Checked, others: readonly Candidate[]): Promise<Candidate | undefined> => {
    const alternatives = [first, ...others];
    const { best } = await selectLowest({
      alternatives: alternatives.length,
      indifference,
      most: MOST_REPLICATIONS,
      async observe(wanted) {
        const trials = wanted.map(({ alternative, replication }) => ({ ...alternatives[alternative]!, replication }));
        // A run in which no request ends counts as slow. If none was sent, that holds for all alternatives alike.
        return (await measureLatencies(laboratory, trials)).map((ms) => ms ?? today.scenario.stop.afterUs / 1000);
      },
    });
    return others[best - 1];
  };

  const compare = async (candidate: Candidate | undefined, from: Measured): Promise<Tried | undefined> => {
    if (candidate === undefined) return undefined;
    const { kind, to } = candidate;
    const after = await measure(laboratory, candidate, FRESH.count);
    const pairs = paired(from, after);
    if (pairs === undefined) return undefined;
    const { difference } = pairs;
    const change = { kind, to, measure: 'latency', ...pairs, gain: -difference.mean / mean(measured) } as const;
    return { change, after, isWorthIt: difference.ciHigh < 0 && -difference.mean >= indifference };
  };

  const leaders = situation.kinds.length < 2 ? [] : situation.kinds.filter((name) => name !== cluster.leader);
  const leader = await lowest(
    today,
    leaders.flatMap((name) => candidate('leader', name, changed(today.document, { 'cluster.leader': name }))),
  );
  const moved = await compare(leader, before);
  // The balancer is chosen for the leader that the cluster will have.
  const led = leader && moved?.isWorthIt ? { ...leader, waits: moved.after } : { ...today, waits: before };
  // A stacked apiserver knows only the member beside it.
  const balancers = cluster.topology === 'stacked' || cluster.members.length < 2 ? [] : BALANCERS;
  const balancer = await lowest(
    led,
    balancers
      .filter((name) => name !== client.balancer.name)
      .flatMap((name) => candidate('balancer', name, changed(led.document, { 'client.balancer': name }))),
  );
  const size = otherSize(today).flatMap(([count, document]) => candidate('members', `${count}`, document))[0];
  return { leader: moved, balancer: await compare(balancer, led.waits), size: await compare(size, before) };
}

/** A change with the figures behind it. */
interface Tried {
  readonly change: Change;
  /** By replication, ms. */
  readonly after: Measured;
  readonly isWorthIt: boolean;
}

async function measure(laboratory: Laboratory, checked: Checked, count: number): Promise<Measured> {
  return measureLatencies(
    laboratory,
    Array.from({ length: count }, (_, i) => ({ ...checked, replication: FRESH.from + i })),
  );
}

/** Five members instead of three, or three instead of five. */
export function otherSize({ document, scenario }: Checked): readonly (readonly [count: number, document: Document])[] {
  const { members, leader } = scenario.cluster;
  if (members.length === 3) return [[5, withTwoMore(document)]];
  if (members.length !== 5) return [];
  const others = members.map(({ name }) => name).filter((name) => name !== leader);
  return [[3, withoutMembers(document, others.slice(-2))]];
}

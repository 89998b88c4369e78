/*
 * Finds the *placement* with the lowest mean request latency: which member leads, which endpoints clients use, and which
 * balancer.
 *
 * The search is greedy, one setting at a time. The best value is measured again with fresh seeds. It is *worth it* if the gain
 * is significant and reaches the *indifference*, the smallest difference in ms that matters. A *document* is a scenario's
 * parsed YAML, and `Checked` is a validated document with the scenario that it resolves to.
 */

import { selectLowest } from '../../analysis/sweep/selection.ts';
import { mean } from '../../run/index.ts';
import { changed, type Document } from '../../scenario/change.ts';
import { votersOf } from '../../scenario/voters.ts';
import type { Change, SlowLeader } from './advice.ts';
import { endpointChoices } from './endpoints.ts';
import { FRESH_REPLICATIONS, measureLatencies } from './latency.ts';
import { afterElection, slowestPossibleLeader } from './next-election.ts';
import { paired, type ReplicationValues } from './paired.ts';
import type { Runner } from './runner.ts';
import type { Situation } from './situation.ts';
import type { Checked } from './variant.ts';

/** Policies that send requests where they are answered soonest. All others do what round robin does, or serve a special purpose. */
const BALANCERS = ['leader-aware', 'pick-leader', 'nearest'];

/** A balancer's configuration for released etcd versions, whose response headers do not name the leader. */
export function balancerForReleasedEtcd(name: string): unknown {
  return name === 'leader-aware' ? { name, headers: false } : name;
}

/**
 * Smaller differences do not matter: a tenth of what requests take today, and at least half a millisecond, since a request to the
 * Kubernetes API takes 5 ms or more of its own.
 */
const INDIFFERENCE = { ratio: 0.1, minMs: 0.5 };

const MAX_REPLICATIONS = 20;

interface PlacementOptions {
  readonly runner: Runner;
  /** The scenario before any of these changes. */
  readonly today: Checked;
  readonly situation: Situation;
  /** Validates a changed scenario; undefined if it is invalid. */
  readonly check: (document: Document) => Checked | undefined;
}

/** The scenario with one setting changed to the value `to`. */
interface Candidate extends Checked {
  readonly kind: 'leader' | 'endpoints' | 'balancer';
  readonly to: string;
}

interface Placement {
  /** The best change of each setting, measured on top of the earlier changes that are worth it. */
  readonly tried: readonly Tried[];
  readonly slowLeaders: readonly SlowLeader[];
  /** The slow leader that the search started from, if the scenario names no leader and an election may choose a slow one. */
  readonly assumedLeader: string | undefined;
}

/**
 * Chooses the leader, then the endpoints, then the balancer. A balancer needs a patched client, so it comes last, and gets
 * credit only for what no flag can achieve.
 *
 * @returns undefined if no request ended in any run
 */
export async function choosePlacement(options: PlacementOptions): Promise<Placement | undefined> {
  const { runner, today, check } = options;
  const measured = (await measure(runner, today)).filter((ms) => ms !== undefined);
  if (measured.length === 0) return undefined;

  const assumedLeader = await slowestPossibleLeader({ ...options, indifference: indifferenceAt(mean(measured)) });
  const start =
    assumedLeader === undefined ? today : check(changed(today.document, { 'cluster.leader': assumedLeader }))!;
  return { ...(await improve({ ...options, today: start })), assumedLeader };
}

function indifferenceAt(latencyMs: number): number {
  return Math.max(INDIFFERENCE.minMs, INDIFFERENCE.ratio * latencyMs);
}

/** Runs the greedy search, starting from `today`. */
async function improve({
  runner,
  today,
  situation,
  check,
}: PlacementOptions): Promise<Omit<Placement, 'assumedLeader'>> {
  /** A list with the candidate, or an empty list if its scenario is invalid. */
  const validCandidate = (kind: Candidate['kind'], to: string, document: Document): readonly Candidate[] => {
    const checked = check(document);
    return checked === undefined ? [] : [{ kind, to, ...checked }];
  };
  const { cluster, client } = today.scenario;
  const before = await measure(runner, today);
  const measured = before.filter((ms) => ms !== undefined);
  const indifference = indifferenceAt(measured.length === 0 ? 0 : mean(measured));
  /** The challenger with the lowest latency; undefined if the incumbent wins. */
  const fastestOf = async (incumbent: Checked, challengers: readonly Candidate[]): Promise<Candidate | undefined> => {
    if (challengers.length === 0) return undefined;
    const alternatives = [incumbent, ...challengers];
    const { best } = await selectLowest({
      alternatives: alternatives.length,
      indifference,
      maxReplications: MAX_REPLICATIONS,
      async observe(wanted) {
        const cases = wanted.map(({ alternative, replication }) => ({ ...alternatives[alternative]!, replication }));
        // A run in which no request ends counts as slow. If none was sent, that holds for all alternatives alike.
        return (await measureLatencies(runner, cases)).map((ms) => ms ?? today.scenario.stop.afterUs / 1000);
      },
    });
    return challengers[best - 1];
  };

  /** Measures a candidate with fresh seeds, and compares it with the latencies `from` before the change. */
  const compare = async (candidate: Candidate | undefined, from: ReplicationValues): Promise<Tried | undefined> => {
    if (candidate === undefined) return undefined;
    const { kind, to } = candidate;
    const after = await measure(runner, candidate);
    const pairs = paired(from, after);
    if (pairs === undefined) return undefined;
    const { difference } = pairs;
    const gain = -difference.mean / mean(measured);
    const change: Change = {
      kind,
      to,
      measure: 'latency',
      ...pairs,
      gain,
      ...(kind === 'balancer' && { needsPatchedClient: true }),
    };
    return { change, after, isWorthIt: difference.ciHigh < 0 && -difference.mean >= indifference };
  };

  const tried: Tried[] = [];
  /** The scenario after each adopted change. */
  const stages: Checked[] = [];
  let currentLatencies = before;
  /** Tries the values of one setting, and adopts the best if it is worth it. */
  const choose = async (kind: Candidate['kind'], path: string, values: readonly (string | readonly string[])[]) => {
    const current = stages.at(-1) ?? today;
    const best = await fastestOf(
      current,
      values.flatMap((value) =>
        validCandidate(
          kind,
          String(value),
          changed(current.document, { [path]: kind === 'balancer' ? balancerForReleasedEtcd(String(value)) : value }),
        ),
      ),
    );
    const outcome = await compare(best, currentLatencies);
    if (outcome !== undefined) tried.push(outcome);
    if (!outcome?.isWorthIt) return;
    stages.push(best!);
    currentLatencies = outcome.after;
  };

  // Choose the three settings in turn. `kinds` names one member of each group of equivalent members.
  const leaders = situation.kinds.length < 2 ? [] : situation.kinds.filter((name) => name !== cluster.leader);
  await choose('leader', 'cluster.leader', leaders);
  await choose('endpoints', 'client.endpoints', endpointChoices(today.scenario));
  // A balancer needs several endpoints. By default, a stacked API server uses only its local member.
  const hasChoice =
    (client.endpoints?.length ?? (cluster.topology === 'stacked' ? 1 : votersOf(today.scenario).length)) > 1;
  await choose(
    'balancer',
    'client.balancer',
    hasChoice ? BALANCERS.filter((name) => name !== client.balancer.name) : [],
  );

  // Measure the adopted changes under the other leaders.
  const advised = tried.filter(({ isWorthIt }) => isWorthIt).map(({ change }, i) => ({ change, with: stages[i]! }));
  const { changes, slowLeaders } = await afterElection({ runner, today, advised, situation, indifference, check });
  return {
    tried: tried.map((each) => ({
      ...each,
      change: changes.find(({ kind }) => kind === each.change.kind) ?? each.change,
    })),
    slowLeaders,
  };
}

/** A change with the measurements behind it. */
interface Tried {
  readonly change: Change;
  /** The mean latency with the change in each replication, ms. */
  readonly after: ReplicationValues;
  readonly isWorthIt: boolean;
}

/** The mean request latency with each of the fresh seeds, ms. */
function measure(runner: Runner, checked: Checked): Promise<ReplicationValues> {
  return measureLatencies(
    runner,
    FRESH_REPLICATIONS.map((replication) => ({ ...checked, replication })),
  );
}

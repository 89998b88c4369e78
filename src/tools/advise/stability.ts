/*
 * Estimates how often a cluster has a *spurious* (`needless`) election: one that happens although nothing has failed.
 *
 * Such elections are too rare to count. So runs record *silences*, in which one follower (`single`) or a `majority` hears
 * nothing from the leader, or the leader hears from no `quorum`. The tail of their distribution is extrapolated to the election
 * timeout. A disk's *slow phases*, rare periods of slow fsyncs, get a run of their own. A *document* is a scenario's parsed
 * YAML.
 */

import { sum } from 'd3-array';
import { exp, log, meanUs, pow } from '../../engine/index.js';
import { mean, type ProbeSamples } from '../../run/index.js';
import { changed, type Document } from '../../scenario/change.js';
import type { ResolvedScenario } from '../../scenario/config.js';
import { votersOf } from '../../scenario/voters.js';
import type { Runner } from './runner.js';
import { type Timeouts, withRunTime, withSteadyDisks, withTimeouts } from './variant.js';

const MONTH_SEC = 30 * 24 * 3600;

/** Silences are measured with long timeouts, since an election would cut them short. */
const LONG_TIMEOUTS: Timeouts = { heartbeatMs: 100, electionMs: 10_000 };

/** The number of runs with the cluster's own load. */
const REPLICATIONS = 4;
/** The length of a run with few writes, in which rare packet losses show. */
const QUIET_SEC = 300;

/** How often leaders change though nothing has failed. */
export interface Stability {
  /** Spurious elections to expect in a month. */
  needlessPerMonth(timeouts: Timeouts): number;
}

function withLightLoad(document: Document, seconds: number): Document {
  const workload = { kind: 'open-loop', operations: 'put', rate: '5/s' };
  return withRunTime({ ...document, workload }, seconds);
}

/** The length of the runs that count lost leaders. */
const COUNTED_SEC = 30;

/**
 * Counts the leaders that are lost with each of the timeouts. A leader whose first heartbeats return after an election timeout steps
 * down at once, which no silence of a settled cluster shows.
 *
 * @returns lost leaders per month, in the order of `all`
 */
export async function measureLeaderLossesPerMonth(
  runner: Runner,
  document: Document,
  all: readonly Timeouts[],
): Promise<readonly number[]> {
  const samples = await runner.run(
    all.map((timeouts) => ({
      document: withLightLoad(withTimeouts(withSteadyDisks(document), timeouts), COUNTED_SEC),
      probe: 'health',
      replication: 0,
    })),
  );
  return samples.map(({ lost }) => (lost![0]! / COUNTED_SEC) * MONTH_SEC);
}

/** Records a cluster's silences once, and returns an estimator for any timeouts. @param document the scenario without faults */
export async function measureStability(
  runner: Runner,
  document: Document,
  scenario: ResolvedScenario,
): Promise<Stability> {
  // One member without PreVote can depose a leader, and any member with CheckQuorum may come to lead.
  const settings = votersOf(scenario).map(({ raft }) => raft);
  const preVote = settings.every((raft) => raft.preVote);
  const checkQuorum = settings.some((raft) => raft.checkQuorum);
  const electionTimeoutUs = Math.max(...settings.map((raft) => raft.electionTimeoutUs));

  // Record silences under the scenario's load, in a long quiet run, and while the leader's disk is slow.
  const withLongTimeouts = withTimeouts(document, {
    ...LONG_TIMEOUTS,
    electionMs: Math.max(LONG_TIMEOUTS.electionMs, electionTimeoutUs / 1000),
  });
  const steady = withSteadyDisks(withLongTimeouts);
  const quiet = withLightLoad(steady, QUIET_SEC);
  const phases = slowPhasesOf(scenario);
  const slow = phases && withSteadyDisks(changed(withLongTimeouts, { 'cluster.leader': phases.member }), phases.member);
  const loaded = await runner.run(
    Array.from({ length: REPLICATIONS }, (_, replication) => ({ document: steady, probe: 'silences', replication })),
  );
  const quietAndSlow = await runner.run(
    [quiet, ...(slow ? [slow] : [])].map((each) => ({ document: each, probe: 'silences', replication: 0 })),
  );
  /** The rate of the silences that are long enough to cause an election with these timeouts. */
  const electionsPerSec = (samples: readonly ProbeSamples[], { heartbeatMs, electionMs }: Timeouts): number => {
    const longerThan = (kind: string, ms: number): number => {
      const silences: Silences = {
        ms: samples.flatMap((each) => each[kind] ?? []).sort((a, b) => b - a),
        watchedSec: sum(samples, ({ watched }) => watched?.[0] ?? 0),
        heartbeatMs: LONG_TIMEOUTS.heartbeatMs,
      };
      // A silence begins with the last heartbeat, so it is shorter if the next one is due sooner.
      return silencesPerSec(silences, ms + LONG_TIMEOUTS.heartbeatMs - heartbeatMs);
    };
    return Math.max(
      // Without pre-vote, a single follower that hears nothing is enough.
      longerThan(preVote ? 'majority' : 'single', electionMs),
      // A leader checks its quorum once per election timeout, so it notices a silence after one to two of them.
      checkQuorum ? longerThan('quorum', 1.5 * electionMs) : 0,
    );
  };
  return {
    needlessPerMonth(timeouts) {
      const usually =
        Math.max(electionsPerSec(loaded, timeouts), electionsPerSec(quietAndSlow.slice(0, 1), timeouts)) * MONTH_SEC;
      if (phases === undefined) return usually;
      // The next leader's disk is healthy, so a slow phase costs at most one election, with probability 1 - exp(-rate *
      // duration).
      const electionProbability = 1 - exp(-electionsPerSec(quietAndSlow.slice(1), timeouts) * phases.lastingSec);
      return usually + phases.whileLeadingPerMonth * electionProbability;
    },
  };
}

interface Phases {
  /** The member whose slow phases count. */
  readonly member: string;
  /** The mean duration of a slow phase. */
  readonly lastingSec: number;
  /** How many slow phases begin in a month while that member leads. */
  readonly whileLeadingPerMonth: number;
  /** The share of time spent in slow phases. */
  readonly share: number;
}

/**
 * The slow phases of the leader's disk; if it has none, those of the first member that has any.
 *
 * Model: `advise` assumes that only one disk at a time is in a slow phase. If all disks slow down together, as they may on a shared
 * storage system, the cluster is less stable than `advise` reports.
 */
export function slowPhasesOf({ cluster }: ResolvedScenario): Phases | undefined {
  const { leader } = cluster;
  const members = votersOf({ cluster });
  const affected = members.filter(({ disk }) => disk.slowPhases !== undefined);
  const { name, disk } = affected.find((member) => member.name === leader) ?? affected[0] ?? {};
  if (name === undefined || disk?.slowPhases === undefined) return undefined;
  const { lasting, between } = disk.slowPhases;
  const lastingSec = meanUs(lasting) / 1e6;
  const cycleSec = lastingSec + meanUs(between) / 1e6;
  const perMonth = MONTH_SEC / cycleSec;
  const mayLead = leader === undefined || leader === name;
  // Once a member leads whose disk is always healthy, it goes on leading.
  const whileLeadingPerMonth = !mayLead ? 0 : affected.length === members.length ? perMonth : Math.min(1, perMonth);
  return { member: name, lastingSec, whileLeadingPerMonth, share: lastingSec / cycleSec };
}

/** Maximum number of silences that the tail is estimated from. */
const MAX_TAIL_SAMPLES = 30;

interface Silences {
  /** The lengths of the silences, in descending order. */
  readonly ms: readonly number[];
  /** The length of the observation. */
  readonly watchedSec: number;
  /** Time between two heartbeats. A leader that is healthy is never silent for much longer. */
  readonly heartbeatMs: number;
}

/**
 * Estimates the rate of silences of at least a given length, even if a short simulation has seen none that long.
 *
 * A Pareto tail is fitted to the k longest silences, which lie above a threshold u:
 *
 *     tailIndex = mean(ln(silence / u))
 *     rate      = k / watchedSec * (u / atLeastMs) ^ (1 / tailIndex)
 *
 * Model: spurious elections are too rare to count in a simulation, so `advise` extrapolates their frequency from heartbeat gaps
 * that are shorter than the election timeout. The estimate can be wrong by a factor of 10 or more. It also misses causes that do
 * not occur in a short run, such as an overloaded host.
 * Source: Hill, A simple general approach to inference about the tail of a distribution, Annals of Statistics 3(5), 1975;
 * Weissman, Estimation of parameters and large quantiles based on the k largest observations, JASA 73, 1978.
 *
 * @returns silences per second that last at least `atLeastMs`
 */
export function silencesPerSec({ ms, watchedSec, heartbeatMs }: Silences, atLeastMs: number): number {
  const late = ms.filter((each) => each > heartbeatMs).slice(0, MAX_TAIL_SAMPLES + 1);
  if (late.length === 0 || watchedSec <= 0) return 0;
  const thresholdMs = late.length > MAX_TAIL_SAMPLES ? late[MAX_TAIL_SAMPLES]! : heartbeatMs;
  const beyond = late.slice(0, MAX_TAIL_SAMPLES);
  if (atLeastMs <= thresholdMs) return ms.filter((each) => each >= atLeastMs).length / watchedSec;
  const tailIndex = mean(beyond.map((each) => log(each / thresholdMs)));
  if (tailIndex <= 0) return 0;
  return (beyond.length / watchedSec) * pow(thresholdMs / atLeastMs, 1 / tailIndex);
}

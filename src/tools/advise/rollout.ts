/*
 * Simulates the *rollout* of a change: the rolling restart, leadership transfer or restart of API servers that applies it.
 *
 * The procedure is written as faults into a *document* (a scenario's parsed YAML), and run with several seeds. A run is *safe*
 * if the procedure finishes, no restart costs more than two election timeouts without a leader, and the last leader has led for
 * at least that long. `today` is the scenario before the change.
 *
 * Members restart one at a time, the leader last. Timeouts may need two such rounds. All members restart at once if there are fewer
 * than three voters, or if the leader is unstable and no rolling restart is safe.
 */

import { max } from 'd3-array';
import { timeoutsChange } from '../../analysis/resources.ts';
import { mean } from '../../run/index.ts';
import { changed, changesForAllMembers, type Document } from '../../scenario/change.ts';
import { votersOf } from '../../scenario/voters.ts';
import type { ProbeResult, Runner } from './runner.ts';
import { type Checked, type Timeouts, withRunTime, withSteadyDisks } from './variant.ts';

/** A procedure that applies a change to a running cluster, with its simulated results. */
export interface Rollout {
  /**
   * `leader-last`: one member at a time, followers first. `operator`: one at a time, in an order that the distribution chooses.
   * `together`: all at once, where there is no quorum to keep. `transfer`: a leadership transfer. `apiservers`: one API server at a time.
   */
  readonly order: 'leader-last' | 'operator' | 'together' | 'transfer' | 'apiservers';
  /** Whether all runs were safe. If not, `steps` has the single-step rollout. */
  readonly isSafe: boolean;
  /** Each has to be finished on all members before the next begins. */
  readonly steps: readonly RolloutStep[];
  /** The change in a single step, if that was tried and is worse. */
  readonly inOneStep?: RolloutStep;
}

/** What a restart changes, as far as it matters for elections. */
interface RaftChange {
  readonly timeouts?: Timeouts | undefined;
  readonly preVote?: true;
}

/** One step of a rollout, and its results over all seeds. */
export interface RolloutStep extends RaftChange {
  readonly seeds: number;
  readonly unsafeSeeds: number;
  /** The longest time without a leader from one restart to the next, and how long one election may take. */
  readonly leaderlessMs: number;
  readonly limitMs: number;
  /** Means per seed. Failed writes include those without a response. */
  readonly writes: number;
  readonly failed: number;
  /** The highest latency of a successful write. */
  readonly longestWaitMs: number;
}

/** Runs per step. One is not enough: a rollout that can depose the leader does so in about two runs of three. */
const SEEDS = 10;
/**
 * Seeds alternate between these. Only with writes is a restarted member's log behind, so that it cannot win the elections that it forces.
 * But frequent writes stand in for heartbeats, and so hide an election timeout that is too short for the leader's interval.
 */
const WRITE_RATES = ['1/s', '10/s'];
const START_SEC = 2;
/**
 * The pause between two restarts lasts this many election timeouts, and at least `minSec`. It has to be far longer than an
 * election, or the next restart would hide a lasting outage.
 */
const PAUSE = { minSec: 20, timeouts: 6 };
/** The time allowed per restart. A run that is too short is repeated with the next value, since a large database loads slowly. */
const RESTART_SEC = [10, 60, 600];
/** An API server uses its grace period, and starts slowly if etcd is far away. */
const APISERVER_RESTART_SEC = [60, 300];

/**
 * Finds a safe way to restart the members with new flags.
 *
 * @param today the current scenario, without faults
 * @param timeouts the new timeouts, if they change
 * @param keepsLeader whether the cluster keeps a leader before the change
 */
export async function restartRollout(
  runner: Runner,
  today: Checked,
  { timeouts, keepsLeader }: { readonly timeouts: Timeouts | undefined; readonly keepsLeader: boolean },
): Promise<Rollout> {
  const hasOperator = today.scenario.cluster.distribution === 'openshift';
  const simulate = async (order: Rollout['order'], plan: readonly RaftChange[]): Promise<Rollout> => {
    const steps: RolloutStep[] = [];
    let { document } = today;
    for (const change of plan) {
      steps.push(await simulateRestarts(runner, { ...today, document }, { ...change, order }));
      document = withRaftChange(document, change);
    }
    return rolloutOf(order, steps);
  };

  // Fewer than three voters lose their quorum in any restart. Otherwise, try a single rolling restart first.
  if (votersOf(today.scenario).length < 3) return simulate('together', [{ timeouts }]);
  const oneStep = await simulate(hasOperator ? 'operator' : 'leader-last', [{ timeouts }]);
  if (hasOperator || timeouts === undefined) return oneStep;

  // If that is unsafe or fails writes, try two rolling restarts.
  let best = oneStep;
  for (const plan of twoStepPlans(today, timeouts)) {
    if (best.isSafe && failedWrites(best) < 1) break;
    const other = { ...(await simulate('leader-last', plan)), inOneStep: oneStep.steps[0]! };
    // Two rounds of restarts are used only if they are clearly better.
    if (other.isSafe && (!best.isSafe || failedWrites(other) < failedWrites(best) / 2)) best = other;
  }
  // A cluster that has no stable leader anyway loses nothing by restarting all members at once.
  return best.isSafe || keepsLeader ? best : simulate('together', [{ timeouts }]);
}

function rolloutOf(order: Rollout['order'], steps: readonly RolloutStep[]): Rollout {
  return { order, isSafe: steps.every(({ unsafeSeeds }) => unsafeSeeds === 0), steps };
}

function failedWrites({ steps }: Rollout): number {
  return steps.reduce((total, { failed }) => total + failed, 0);
}

/**
 * Plans that reach new timeouts in two steps. During a rollout, a member campaigns if its election timeout is not well above
 * the leader's heartbeat interval. One plan first enables PreVote, so that such a campaign deposes nobody. The other avoids the
 * campaign, by first setting the shorter heartbeat interval with the longer election timeout.
 */
function twoStepPlans({ scenario }: Checked, timeouts: Timeouts): readonly (readonly RaftChange[])[] {
  const all = votersOf(scenario).map(({ raft }) => raft);
  const preVote = all.every((raft) => raft.preVote) ? undefined : ({ preVote: true } as const);
  const between = {
    heartbeatMs: Math.min(timeouts.heartbeatMs, ...all.map((raft) => raft.heartbeatIntervalUs / 1000)),
    electionMs: Math.max(timeouts.electionMs, ...all.map((raft) => raft.electionTimeoutUs / 1000)),
  };
  return [...(preVote ? [[preVote, { timeouts }]] : []), [{ ...preVote, timeouts: between }, { timeouts }]];
}

export function withRaftChange(document: Document, { timeouts, preVote }: RaftChange): Document {
  return changed(document, {
    ...(timeouts && timeoutsChange(document, timeouts).set),
    ...(preVote && changesForAllMembers(document, 'raft', { 'pre-vote': true })),
  });
}

/** Simulates one step, in which every voter restarts once with new flags. */
async function simulateRestarts(
  runner: Runner,
  { document, scenario }: Checked,
  { order, ...change }: RaftChange & Pick<Rollout, 'order'>,
): Promise<RolloutStep> {
  const { timeouts, preVote } = change;
  const voters = votersOf(scenario).map(({ name }) => name);
  const electionMs = timeouts?.electionMs ?? longestElectionMs({ scenario });
  const pauseSec = Math.max(PAUSE.minSec, Math.ceil((PAUSE.timeouts * electionMs) / 1000));
  const restart = {
    at: `${START_SEC}s`,
    ...(timeouts && {
      'heartbeat-interval': `${timeouts.heartbeatMs}ms`,
      'election-timeout': `${timeouts.electionMs}ms`,
    }),
    ...(preVote && { 'pre-vote': true }),
  };
  const isTogether = order === 'together';
  const outcome = await simulateProcedure(runner, {
    electionMs,
    isTogether,
    lengthsSec: RESTART_SEC.map((sec) => (isTogether ? 1 : voters.length) * (sec + pauseSec)),
    documentOf(seed) {
      const calm = withWrites(document, seed);
      if (isTogether)
        return changed(calm, { faults: voters.map((target) => ({ ...restart, action: 'restart', target })) });
      // Any voter may lead at the start. Beginning with the next voter restarts the leader last; an operator may begin
      // anywhere.
      const first = seed + 1 + (order === 'operator' ? Math.floor(seed / voters.length) : 0);
      return changed(calm, {
        'cluster.leader': voters[seed % voters.length],
        faults: [
          { ...restart, action: 'rolling-restart', target: voters[first % voters.length], pause: `${pauseSec}s` },
        ],
      });
    },
  });
  return { ...change, ...outcome };
}

/** A leadership transfer to a member, from each of the others. */
export async function transferRollout(runner: Runner, today: Checked, target: string): Promise<Rollout> {
  const others = votersOf(today.scenario).filter(({ name }) => name !== target);
  const step = await simulateProcedure(runner, {
    electionMs: longestElectionMs(today),
    lengthsSec: [Math.max(PAUSE.minSec, (PAUSE.timeouts * longestElectionMs(today)) / 1000)],
    isMomentary: true,
    documentOf: (seed) =>
      changed(withWrites(today.document, seed), {
        'cluster.leader': others[Math.floor(seed / WRITE_RATES.length) % others.length]!.name,
        faults: [{ at: `${START_SEC}s`, action: 'move-leader', target }],
      }),
  });
  return rolloutOf('transfer', [step]);
}

/** Options of the Kubernetes workload that decide what the restart of an API server costs. */
const CONTROL_PLANE_OPTIONS = ['version', 'load-balancer', 'health-check-interval', 'static-pods', 'loopback', 'users'];

/** Simulates giving one API server after another a new `--etcd-servers`. */
export async function endpointsRollout(runner: Runner, today: Checked, endpoints: readonly string[]): Promise<Rollout> {
  const { cluster, workload } = today.scenario;
  const isKubernetes = workload.kind === 'kubernetes';
  const kept = Object.entries(workload.options).filter(([key]) => CONTROL_PLANE_OPTIONS.includes(key));
  const controlPlane = { kind: 'kubernetes', ...Object.fromEntries(kept), nodes: 0, probe: { updates: '2/s' } };
  const documentOf = (seed: number): Document =>
    changed(withWrites(today.document, seed), {
      ...(isKubernetes && { workload: controlPlane, 'cluster.prefill': undefined }),
      faults: [{ at: `${START_SEC}s`, action: 'change-endpoints', target: 'leader', endpoints }],
    });
  const step = await simulateProcedure(runner, {
    electionMs: longestElectionMs(today),
    lengthsSec: (isKubernetes ? APISERVER_RESTART_SEC : RESTART_SEC).map((sec) => cluster.apiservers * sec),
    documentOf,
  });
  return rolloutOf('apiservers', [step]);
}

function longestElectionMs({ scenario }: Pick<Checked, 'scenario'>): number {
  return Math.max(...votersOf(scenario).map(({ raft }) => raft.electionTimeoutUs / 1000));
}

/**
 * Model: `advise` simulates a rollout with 1 or 10 small writes per second instead of the scenario's load, and without the disks'
 * slow phases. In a busy cluster, more requests fail, and a restarted member takes longer to catch up.
 */
function withWrites(document: Document, seed: number): Document {
  const workload = { kind: 'open-loop', operations: 'put', rate: WRITE_RATES[seed % WRITE_RATES.length] };
  return changed(withSteadyDisks(document), { workload, expect: undefined });
}

interface Procedure {
  readonly documentOf: (seed: number) => Document;
  /** Run lengths, ascending. The next length is tried if the procedure had not ended. */
  readonly lengthsSec: readonly number[];
  readonly electionMs: number;
  /** Whether the procedure is a single action with no end to wait for, as a leadership transfer is. */
  readonly isMomentary?: true;
  /** Whether all members restart at once. The time without a leader is then not limited. */
  readonly isTogether?: boolean;
}

/**
 * Runs a procedure with all seeds. The `disruptions` probe samples `leaderless` (ms per restart or fault), `unfinished` (faults
 * that had not ended), and `steady` (for how many ms the last leader had led).
 */
async function simulateProcedure(runner: Runner, procedure: Procedure): Promise<RolloutStep> {
  const { documentOf, lengthsSec, electionMs, isMomentary, isTogether } = procedure;
  // A member campaigns after one to two election timeouts.
  const limitMs = 2 * electionMs;
  const leaderlessMs = ({ samples }: ProbeResult): number => max(samples['leaderless']!) ?? 0;
  const isOver = ({ samples }: ProbeResult): boolean => isMomentary ?? samples['unfinished']![0] === 0;
  const exceedsLimit = (run: ProbeResult): boolean => !isTogether && leaderlessMs(run) > limitMs;
  const isSafe = (run: ProbeResult): boolean =>
    isOver(run) && !exceedsLimit(run) && run.samples['steady']![0]! >= limitMs;
  let runs: readonly ProbeResult[] = [];
  for (const lengthSec of lengthsSec) {
    runs = await runner.results(
      Array.from({ length: SEEDS }, (_, seed) => ({
        document: withRunTime(documentOf(seed), START_SEC + lengthSec),
        probe: 'disruptions',
        replication: seed,
      })),
    );
    // More time helps only a run that has not failed yet.
    if (runs.every(isSafe) || runs.some(exceedsLimit)) break;
  }
  const costs = runs.map(costOf);
  return {
    seeds: SEEDS,
    unsafeSeeds: runs.filter((run) => !isSafe(run)).length,
    leaderlessMs: max(runs, leaderlessMs)!,
    limitMs,
    writes: mean(costs.map(({ writes }) => writes)),
    failed: mean(costs.map(({ failed }) => failed)),
    longestWaitMs: max(costs, ({ longestWaitMs }) => longestWaitMs)!,
  };
}

/** What clients saw in one run: the API calls of a Kubernetes workload's users, or else the puts. */
function costOf({ metrics }: ProbeResult): Pick<RolloutStep, 'writes' | 'failed' | 'longestWaitMs'> {
  const value = (name: string): number => metrics[name]?.value ?? 0;
  if ('user_calls' in metrics) {
    const unanswered = value('user_calls_unanswered');
    const failed = value('user_calls_failed') + unanswered;
    return { writes: value('user_calls') + unanswered, failed, longestWaitMs: value('user_latency_max') };
  }
  const failed = value('errors') + value('unanswered');
  return { writes: value('operations') + failed, failed, longestWaitMs: value('put_latency_max') };
}

/*
 * Measures whether a cluster is *healthy*: whether it keeps its leader and serves its workload while no fault is injected.
 *
 * Each run returns the workload's `metrics`, and the `samples` of an observer, the health probe. Its samples include `watched`
 * (the length of the run, s), `leaderless` (s), `lost` (leaders that stepped down), `sentLate` and `endedLate` (requests in the
 * second half of the run), and `quarters` (the median latency in each quarter of the run, ms).
 */

import { sum } from 'd3-array';
import { worstProjectionWarnings } from '../../analysis/judging/projections.ts';
import { isOfFamily, parseMetric } from '../../run/measuring/metric-key.ts';
import { builtInWorkload } from '../../scenario/built-ins.ts';
import { changed } from '../../scenario/change.ts';
import { demandOf } from '../../scenario/demand.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import type { ProbeResult, Runner } from './runner.ts';
import { type Checked, withRunTime } from './variant.ts';

export type Symptom = 'no-leader' | 'loses-leader' | 'no-requests' | 'failed' | 'unanswered' | 'falls-behind';

/** What was observed in runs without any fault. Counts are totals of all runs. */
export interface Health {
  /** The worst first; empty if the cluster is healthy. */
  readonly symptoms: readonly Symptom[];
  readonly runs: number;
  /** Mean length of a run. */
  readonly runSec: number;
  readonly leadersLost: number;
  /** How many of the lost leaders stepped down for lack of a quorum. */
  readonly lostQuorum: number;
  /** Share of each run without a leader. */
  readonly leaderlessRatios: readonly number[];
  /** The workload's requests. For a Kubernetes workload, these are API calls. */
  readonly requests: number;
  readonly failed: number;
  readonly unanswered: number;
  /** Requests to etcd that had waited for a second or more at the end of a run. */
  readonly waiting: number;
  /** The error messages that etcd's clients received, the most frequent first. */
  readonly errors: readonly string[];
  /** Set if the latency keeps growing: its median in the first and in the last quarter of a run. */
  readonly growth?: { readonly fromMs: number; readonly toMs: number } | undefined;
  /** Warnings from trends that were extrapolated beyond the run, such as a database that will reach its quota. */
  readonly outlook: readonly string[];
}

/** A short pilot run shows a cluster's request rate. These are the bounds of its length, and the requests that it aims at. */
const PILOT = { shortestSec: 1.5, longestSec: 5, requests: 100_000 };
/** Upper limits of a run. */
const MAX_RUN = { sec: 3600, requests: 300_000 };
/**
 * A run of up to `sec` and `requests` is repeated, since short timeouts may keep the leader with one seed and lose it with
 * another.
 */
const REPEATED = { times: 3, sec: 600, requests: 30_000 };

interface HealthOptions {
  /** The first replication. */
  readonly from?: number;
  /** Called after the first, short run, and after the longer ones. */
  readonly onHealth?: ((health: Health) => void) | undefined;
}

/** Runs a scenario, which must have no faults. A pilot run decides the length and number of the runs. */
export async function measureHealth(
  runner: Runner,
  { document, scenario }: Checked,
  { from = 0, onHealth }: HealthOptions = {},
): Promise<Health> {
  const runFor = async (seconds: number, times: number): Promise<Health> => {
    const timed = withRunTime(changed(document, { expect: undefined }), seconds);
    const runs = Array.from({ length: times }, (_, i) => ({ document: timed, replication: from + i }));
    const health = healthOf(await runner.results(runs.map((run) => ({ ...run, probe: 'health' }))), scenario);
    onHealth?.(health);
    return health;
  };
  const scenarioSec = scenario.stop.afterUs / 1e6;
  // Only open-loop streams have `waitingBytes`.
  const offeredPerSec = sum(demandOf(scenario).streams, ({ waitingBytes, ratePerSec }) =>
    waitingBytes ? ratePerSec : 0,
  );
  const pilotSec = Math.max(PILOT.shortestSec, Math.min(PILOT.longestSec, PILOT.requests / offeredPerSec));
  const pilot = await runFor(Math.min(scenarioSec, pilotSec), 1);

  // Estimate the requests of the whole scenario. A light scenario runs in full, and a heavy one is cut short.
  const observedPerSec = pilot.runSec > 0 ? pilot.requests / pilot.runSec : 0;
  const endedEarly = pilot.runSec < pilotSec;
  const requests = endedEarly ? pilot.requests : Math.max(observedPerSec, offeredPerSec) * scenarioSec;
  if (requests <= REPEATED.requests)
    return runFor(Math.min(scenarioSec, MAX_RUN.sec), scenarioSec <= REPEATED.sec ? REPEATED.times : 1);
  // An overloaded cluster would only pile up more requests.
  if (endedEarly || (requests > PILOT.requests && pilot.symptoms.length > 0)) return pilot;
  return runFor(
    Math.min(scenarioSec, MAX_RUN.sec, Math.max(pilotSec, Math.ceil(MAX_RUN.requests / observedPerSec))),
    1,
  );
}

/** Sums up some runs. run/measuring/probes/health.ts defines their samples, most of which hold a single value. */
function healthOf(results: readonly ProbeResult[], { workload }: ResolvedScenario): Health {
  const total = (name: string): number => sum(results, ({ samples }) => samples[name]?.[0]);
  const counts = results.map(requestsOf);
  const [requests, failed, unanswered] = (['requests', 'failed', 'unanswered'] as const).map((name) =>
    sum(counts, (each) => each[name]),
  ) as [number, number, number];
  const leaderlessRatios = results.map(({ samples }) => samples['leaderless']![0]! / samples['watched']![0]! || 0);
  const growth = results.map(growthOf).find((each) => each !== undefined);
  const errors = new Set(results.flatMap(({ samples }) => Object.keys(samples).filter(isError)));
  const hasNoLeader = leaderlessRatios.every((ratio) => ratio === 1);
  const found: Readonly<Record<Symptom, boolean>> = {
    'no-leader': hasNoLeader,
    'loses-leader': !hasNoLeader && total('lost') + total('leaderless') > 0,
    'no-requests': shouldSend(workload) && results.every(isStuck),
    failed: failed > 0,
    unanswered: unanswered > 0,
    'falls-behind': growth !== undefined || results.some(pilesUp),
  };
  return {
    symptoms: (Object.keys(found) as Symptom[]).filter((symptom) => found[symptom]),
    runs: results.length,
    runSec: total('watched') / results.length,
    leadersLost: total('lost'),
    lostQuorum: total('noQuorum'),
    leaderlessRatios,
    requests,
    failed,
    unanswered,
    waiting: total('waiting'),
    errors: [...errors].sort((a, b) => total(b) - total(a)).map((name) => parseMetric(name).labels.error!),
    growth,
    outlook: worstProjectionWarnings(results.map(({ metrics }) => metrics)),
  };
}

/** Whether a workload is known to send requests. That is not known of a plug-in's workload. */
function shouldSend(workload: ResolvedScenario['workload']): boolean {
  return workload.kind !== 'idle' && builtInWorkload(workload) !== undefined;
}

/** Whether a workload is still connecting, or still failing to write its first keys, after a second or more. */
function isStuck(result: ProbeResult): boolean {
  const { metrics, samples } = result;
  // A workload that has started reports its operations, even if there are none.
  if ('operations' in metrics || metrics['api_calls']?.value || samples['watched']![0]! < 1) return false;
  const { requests, failed } = requestsOf(result);
  return requests === 0 || (failed > 0 && !('errors' in metrics));
}

const isError = (name: string): boolean => isOfFamily(name, 'errors: *');

function requestsOf({ metrics, samples }: ProbeResult): Pick<Health, 'requests' | 'failed' | 'unanswered'> {
  const value = (name: string): number | undefined => metrics[name]?.value;
  const calls = value('api_calls');
  if (calls) {
    const unanswered = value('api_calls_unanswered') ?? 0;
    return { requests: calls + unanswered, failed: value('api_calls_failed') ?? 0, unanswered };
  }
  // A workload that is still writing its first keys has no metrics.
  const failed = value('errors') ?? sum(Object.keys(samples).filter(isError), (name) => samples[name]![0]);
  const unanswered = value('unanswered') ?? 0;
  return { requests: (value('operations') ?? samples['succeeded']![0]!) + failed + unanswered, failed, unanswered };
}

/** A queue that grows at a steady pace makes the last quarter's latency 2.3 times the second's, and 1.4 times the third's. */
const GROWTH = { minMs: 200, overSecond: 1.8, perQuarter: 1.15 };

/** Detects latency that grows through the run. This reveals a slight overload, in which no request fails. */
function growthOf({ samples: { quarters = [] } }: ProbeResult): Health['growth'] {
  const [fromMs = 0, secondMs = 0, , toMs = 0] = quarters;
  const isSteady = quarters.slice(1).every((ms, i) => ms > GROWTH.perQuarter * quarters[i]!);
  return isSteady && toMs >= Math.max(GROWTH.minMs, GROWTH.overSecond * secondMs) ? { fromMs, toMs } : undefined;
}

/** A backlog: in a run's second half, ended / sent requests is below `endedRatio`, and `minWaiting` still wait at its end. */
const BACKLOG = { endedRatio: 0.8, minWaiting: 10 };

/** Whether far fewer requests end than are sent. Long timeouts would otherwise pass for a fix of overload, since nothing fails in time. */
function pilesUp({ samples: { sentLate, endedLate, waiting } }: ProbeResult): boolean {
  return waiting![0]! >= BACKLOG.minWaiting && endedLate![0]! < BACKLOG.endedRatio * sentLate![0]!;
}

export function keepsLeader({ symptoms }: Health): boolean {
  return !symptoms.includes('no-leader') && !symptoms.includes('loses-leader');
}

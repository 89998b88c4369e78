/*
 * What the runs of a drill observe. jobs/worker.ts gives these collectors to the jobs that a study (host/jobs/study.ts) asks for.
 *
 * Terms:
 * - A *drill* injects one standard failure, such as a leader crash, into a scenario. The failure consists of one or more faults,
 *   which begin `INJECTION_US` after the workload.
 * - A *collector* subscribes to the events of a run before the run begins, and makes the job's result when it has ended. Its `about`
 *   identifies that result in the cache.
 *
 * A drill takes two runs with the same random numbers, in this order:
 * 1. A run without the failure. `baselineCollector` learns what is normal, such as "writes take 2 ms".
 * 2. A run with the failure. `failureCollector` gets that baseline, and judges against it: "no write for 1.7 s, normal after 2.4 s".
 */

import type { FaultEvent } from '../../model/faults/index.ts';
import type { Observations } from '../../model/observations.ts';
import type { Collector, Observer } from '../../run/collector.ts';
import { baselineWithQueues, type DrillBaseline, QUIET_RUN_US } from '../../run/impact/baseline.ts';
import { type DrillImpact, impactOf } from '../../run/impact/impact.ts';
import { RequestLog, type RunTimes, requestsWithoutFaults } from '../../run/impact/request-log.ts';
import { recordEvents } from '../../run/impact/run-events.ts';
import { quietSpansOf } from '../../run/impact/stragglers.ts';
import { hasQueued, usualQueuesOf, withoutUsualQueues } from '../../run/impact/usual-queues.ts';
import { exactValues } from '../../run/measuring/bounds.ts';
import { builtInMetric, isOfFamily } from '../../run/measuring/metric-key.ts';
import { isLoadPart } from '../../run/measuring/not-injected.ts';
import { faultSpans } from '../../run/recording/fault-spans.ts';
import type { RunResult } from '../../run/result.ts';
import type { RunOutput } from '../../run/run.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import { streamHarmsOf } from '../judging/harm.ts';
import { projectionsOf } from '../judging/projections.ts';
import { type OutcomeSeries, outcomeSeriesOf } from './outcome-series.ts';
import { type EarliestEnd, INJECTION_US } from './plan.ts';
import { CALM_US, hasSettled } from './watch-time.ts';

/** What `failureCollector` has to know about the failure in its run. */
export interface InjectedFailure {
  /** The name of the drill, such as `leader-dies`. */
  readonly name: string;
  /** The result of `baselineCollector` for the same scenario and replication. */
  readonly baseline: DrillBaseline;
  /** When the run may end early. Undefined if it has a fixed length. */
  readonly earliestEnd: EarliestEnd | undefined;
}

/** What users saw of a failure in one run. */
export interface DrillResult {
  /** The numbers of the drill's table: time without writes, failed requests, time to recover. */
  readonly impact: DrillImpact;
  /** The outcomes of requests over time, for the drill's chart. */
  readonly course: OutcomeSeries;
}

/** Measures the normal latencies and failure ratio of a scenario, in a run without a failure. */
export const baselineCollector: Collector<DrillBaseline> = {
  about: ['usual'],
  observe(_observations, { cluster, workload }, requests) {
    const log = new RequestLog(requests, workload.kind);
    return ({ startUs, endUs, result }) => ({
      ...baselineWithQueues(log.requests(startUs), { startUs, endUs }),
      databaseBytes: result.metrics[`database_${cluster.leader}`]?.value,
      warnedMetrics: warnedMetricsOf(result.metrics),
    });
  },
};

/** The metrics of a baseline about which a drill must warn. Early elections may have replaced the leader that the failure aims at. */
function warnedMetricsOf(metrics: RunResult['metrics']): RunResult['metrics'] {
  const earlyElections = builtInMetric(metrics, 'early_elections');
  return { ...projectionsOf(metrics), ...(earlyElections?.value ? { early_elections: earlyElections } : {}) };
}

/** A *control* repeats a whole run without its failure. */
type Control = ReturnType<typeof requestsWithoutFaults>;

/** Provides the control for a run of fixed length. It calls `runControl` unless it has that control already. */
export type ControlSource = (scenario: ResolvedScenario, runControl: () => Control) => Control;

/** Measures what users see of a failure. Unless the run has a fixed length, it ends when more of it would show nothing new. */
export function failureCollector(failure: InjectedFailure, controlOf: ControlSource): Collector<DrillResult> {
  const { earliestEnd, baseline } = failure;

  const observe: Observer<DrillResult> = (observations, scenario, requests) => {
    const { workload } = scenario;
    const log = new RequestLog(requests, workload.kind);
    const events = recordEvents(observations, requests);
    const faultEvents: FaultEvent[] = [];
    observations.subscribe('faults', (event) => faultEvents.push(event));
    const recordUntil = (times: RunTimes, queues = baseline.queues): RunRecord => ({
      ...events,
      requests: withoutUsualQueues(log.requests(times.startUs), queues, times),
      inFlight: withoutUsualQueues(log.inFlight(), queues, times),
      quietSpans: quietSpansOf(faultSpans(faultEvents)),
      injectionUs: times.startUs + INJECTION_US,
      endUs: times.endUs,
    });

    const collect = (output: RunOutput): DrillResult => {
      const { withoutFaults: rerun, startUs, endUs } = output;
      const runControl = (): Control | undefined => {
        if (rerun === undefined) return undefined;
        const run = () => requestsWithoutFaults(rerun, workload.kind, endUs - startUs);
        return endUs - startUs === scenario.stop.afterUs ? controlOf(scenario, run) : run();
      };
      // The baseline is too short to show the usual queues of a longer run, which therefore needs a control.
      const needsControl = endUs - startUs > QUIET_RUN_US && log.requests(startUs).some(hasQueued);
      const control = needsControl ? runControl() : undefined;
      const queues = control ? usualQueuesOf(control.requests, control) : baseline.queues;
      const withoutFaults = () => {
        const run = control ?? runControl();
        return run ? withoutUsualQueues(run.requests, queues, run) : [];
      };
      return drillResultOf(output, { ...recordUntil(output, queues), withoutFaults }, { ...baseline, queues });
    };
    if (earliestEnd === undefined) return collect;

    const isSettled = (times: RunTimes): boolean => {
      const record = recordUntil(times);
      return hasSettled(impactOf(record, baseline), record.requests, times.endUs);
    };
    return Object.assign(collect, { isOver: earlyEndCheck(observations, earliestEnd, isSettled) });
  };

  // The result depends on the baseline and on the earliest end, which the scenario does not contain. So they go into the cache key.
  return { about: ['drill', failure], observe };
}

/** The requests and events of a run so far. */
type RunRecord = Parameters<typeof impactOf>[0];

function drillResultOf(output: RunOutput, record: RunRecord, baseline: DrillBaseline): DrillResult {
  const whole = { ...record, availability: output.availability };
  let impact = impactOf(whole, baseline);
  // A drill chooses the length of its run, so it does not matter if a late rollout never began.
  const notInjected = output.result.notInjected?.filter((each) => !isLoadPart(each)) ?? [];
  if (notInjected.length > 0) impact = { ...impact, notInjected };

  // Only workloads that hold leases or watches can lose leases or get events late.
  const values = exactValues(output.result.metrics);
  const hasLeasesOrWatches = Object.keys(values).some((name) =>
    isOfFamily(name, 'leases_lost_*', 'watch_event_latency_*', 'watch_events_late_*'),
  );
  if (hasLeasesOrWatches) impact = { ...impact, streams: streamHarmsOf(values) };
  const nodesNotReady = values['nodes_not_ready'] ?? 0;
  if (nodesNotReady > 0) impact = { ...impact, nodesNotReady };
  if (values['pod_start_count'] || values['pods_never_started']) impact = { ...impact, startsPods: true };

  return { impact, course: outcomeSeriesOf(whole.requests, whole, baseline) };
}

/**
 * Makes the function that a run calls from time to time to ask whether it may end. It may if all of these hold:
 *
 * 1. `earliestEnd.faults` faults have ended, or were skipped since no member had their target's role.
 * 2. `earliestEnd.afterUs` has passed since the last of them ended, and since the injection.
 * 3. `isSettled`: the cluster has recovered, or works steadily at a new latency.
 */
function earlyEndCheck(
  observations: Observations,
  earliestEnd: EarliestEnd,
  isSettled: (times: RunTimes) => boolean,
): (times: RunTimes) => boolean {
  const faultsEndedUs: number[] = [];
  observations.subscribe('faults', ({ kind, atUs }) => {
    if (kind === 'fault-ended' || kind === 'fault-missed') faultsEndedUs.push(atUs);
  });

  let nextCheckUs = 0;
  return (times) => {
    const { startUs, endUs: nowUs } = times;
    if (faultsEndedUs.length < earliestEnd.faults) return false;
    if (nowUs < Math.max(startUs + INJECTION_US, ...faultsEndedUs) + earliestEnd.afterUs) return false;

    // `isSettled` goes through all requests so far, so it is called more rarely as the run grows: at most every 5 s.
    if (nowUs < nextCheckUs) return false;
    nextCheckUs = nowUs + Math.max(CALM_US, (nowUs - startUs) / 8);
    return isSettled(times);
  };
}

import type { Collector, Observer } from '../jobs/simulate.js';
import { streamHarmsOf } from '../judging/harm.js';
import { projectionsOf } from '../judging/projections.js';
import { exactValues } from '../measuring/bounds.js';
import { isOfFamily } from '../measuring/metric-key.js';
import type { RunOutput } from '../run.js';
import { baselineOf, type DrillBaseline } from './baseline.js';
import { type DrillImpact, impactOf } from './impact.js';
import { type OutcomeSeries, outcomeSeriesOf } from './outcome-series.js';
import { type EarliestEnd, INJECTION_US } from './plan.js';
import { RequestLog } from './request-log.js';
import { recordEvents } from './run-events.js';
import { CALM_US, hasSettled } from './watch-time.js';

/** The failure that a drill injects into one run. */
export interface InjectedFailure {
  readonly name: string;
  /** What is usual in the same replication. */
  readonly baseline: DrillBaseline;
  readonly earliestEnd: EarliestEnd | undefined;
}

/** What users saw of a failure in one run. */
export interface DrillResult {
  readonly impact: DrillImpact;
  readonly course: OutcomeSeries;
}

/** What is usual in a run without a failure. */
export const baselineCollector: Collector<DrillBaseline> = {
  about: ['usual'],
  observe(observations, { cluster, workload }) {
    const log = new RequestLog(observations, workload.kind);
    return ({ startUs, endUs, result }) => ({
      ...baselineOf(log.requests(endUs).filter(({ sentUs }) => sentUs >= startUs)),
      databaseBytes: result.metrics[`database_${cluster.leader}`]?.value,
      projections: projectionsOf(result.metrics),
    });
  },
};

/** What users see of a failure. The run ends when more of it would show nothing new. */
export function failureCollector(failure: InjectedFailure): Collector<DrillResult> {
  const { earliestEnd, baseline } = failure;
  const observe: Observer<DrillResult> = (observations, { workload }) => {
    const log = new RequestLog(observations, workload.kind);
    const events = recordEvents(observations);
    const faultsEndedUs: number[] = [];
    observations.subscribe('faults', ({ kind, atUs }) => {
      if (kind === 'fault-ended' || kind === 'fault-missed') faultsEndedUs.push(atUs);
    });
    const watched = ({ startUs, endUs }: Pick<RunOutput, 'startUs' | 'endUs'>) => {
      const requests = log.requests(endUs).filter(({ sentUs }) => sentUs >= startUs);
      return { ...events, requests, inFlight: log.inFlight(endUs), injectionUs: startUs + INJECTION_US, endUs };
    };
    let nextCheckUs = 0;
    const isOver = (times: Pick<RunOutput, 'startUs' | 'endUs'>): boolean => {
      const { startUs, endUs } = times;
      if (endUs < nextCheckUs || faultsEndedUs.length < earliestEnd!.faults) return false;
      if (endUs < Math.max(startUs + INJECTION_US, ...faultsEndedUs) + earliestEnd!.afterUs) return false;
      // A check goes through all requests so far, so checks become rarer as the run grows.
      nextCheckUs = endUs + Math.max(CALM_US, (endUs - startUs) / 8);
      const soFar = watched(times);
      return hasSettled(impactOf(soFar, baseline), soFar.requests, endUs);
    };
    const collect = (output: RunOutput): DrillResult => {
      const whole = { ...watched(output), availability: output.availability };
      const values = exactValues(output.result.metrics);
      const hasStreams = Object.keys(values).some((name) =>
        isOfFamily(name, 'leases_lost_*', 'watch_event_latency_*', 'watch_events_late_*'),
      );
      const impact = { ...impactOf(whole, baseline), ...(hasStreams && { streams: streamHarmsOf(values) }) };
      return { impact, course: outcomeSeriesOf(whole.requests, whole, baseline) };
    };
    return Object.assign(collect, earliestEnd && { isOver });
  };
  // `about` is part of the cache key.
  return { about: ['drill', failure], observe };
}

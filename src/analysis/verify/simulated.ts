/*
 * The simulated side of `etcdsim verify`, which compares a scenario with real etcd. It records only what can be seen of a real
 * cluster too.
 *
 * A *baseline* has the normal latencies of a run without faults. An *allowance* is the overhead and the stalls that were measured
 * on the real side, and that are added to the simulation. A *replication* is a number that selects a run's random draws.
 */

import type { FaultEvent } from '../../model/faults/index.ts';
import { Observations } from '../../model/observations.ts';
import type { ApiCaller } from '../../model/workload/events.ts';
import { baselineOf, type DrillBaseline } from '../../run/impact/baseline.ts';
import { faultPeriodOf, recordEvents } from '../../run/impact/run-events.ts';
import { isWrite, kindOf } from '../../run/measuring/request-tracker.ts';
import { faultSpans } from '../../run/recording/fault-spans.ts';
import { type RunOutput, runScenario } from '../../run/run.ts';
import { withOnlyFaults } from '../../run/timer-phase.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import { type Allowance, NO_ALLOWANCE, withOverhead, withStalls } from './allowance.ts';
import { type MetricValues, MILESTONES, type Observed, type RecordedRequest, seenOf, valuesOf } from './observed.ts';
import { observeSteps } from './simulated-steps.ts';

/** The maximum length of the run without faults, which suffices to learn the normal latencies. */
const BASELINE_RUN_US = 10_000_000;

/** The scenario for the baseline, against which the metric `recovery` is measured; undefined if no baseline is needed. */
export function withoutFaults(scenario: ResolvedScenario): ResolvedScenario | undefined {
  const { faults, stop, workload } = scenario;
  if (faults.length === 0 || workload.kind === 'kube-apiserver-init') return undefined;
  return { ...withOnlyFaults(scenario, []), stop: { ...stop, afterUs: Math.min(stop.afterUs, BASELINE_RUN_US) } };
}

/** The callers of the Kubernetes API whose calls are compared. Controllers and kubelets are not among them. */
const USERS: readonly ApiCaller[] = ['probe', 'user', 'operator'];

/** What `observe` needs of a run's output. */
export const OBSERVED_PARTS = { faultAttempts: true } as const;

/** Subscribes to what could be seen of a real cluster too. @returns a function that gives the observations when the run is over */
export function observe(observations: Observations, scenario: ResolvedScenario): (output: RunOutput) => Observed {
  const { workload } = scenario;
  const requests = new Map<number, RecordedRequest>();
  const sent = (id: number, request: Pick<RecordedRequest, 'kind' | 'isWrite' | 'sentUs'>): void =>
    void requests.set(id, { ...request, endedUs: undefined, error: undefined });
  const ended = (id: number, endedUs: number, error: string | undefined): void => {
    const request = requests.get(id);
    if (request !== undefined) requests.set(id, { ...request, endedUs, error });
  };
  const isKubernetes = workload.kind === 'kubernetes';
  const isControlPlaneStart = workload.kind === 'kube-apiserver-init';
  if (isKubernetes) {
    observations.subscribe('api', (event) => {
      if (event.kind === 'api-call-ended') ended(event.id, event.atUs, event.failure);
      else if (USERS.includes(event.caller)) {
        sent(event.id, { kind: event.verb, isWrite: event.verb === 'update', sentUs: event.atUs });
      }
    });
  } else if (!isControlPlaneStart) {
    observations.subscribe('requests', (event) => {
      if (event.kind === 'request-issued') {
        sent(event.id, { kind: kindOf(event.request), isWrite: isWrite(event.request), sentUs: event.atUs });
      } else if (event.kind === 'request-ended') {
        ended(event.id, event.atUs, event.outcome.kind === 'error' ? event.outcome.text : undefined);
      }
    });
  }
  const events = recordEvents(observations);
  const attemptsOf = observeSteps(observations, scenario);
  const faultEvents: FaultEvent[] = [];
  observations.subscribe('faults', (event) => faultEvents.push(event));
  // Count all times from the start of the workload. A milestone that is only a lower bound was not reached.
  return ({ startUs, endUs, faultAttempts = [], result: { metrics } }) => ({
    requests: [...requests.values()]
      .filter(({ sentUs }) => sentUs >= startUs)
      .map((each) => ({ ...each, sentUs: each.sentUs - startUs, endedUs: each.endedUs && each.endedUs - startUs })),
    electedUs: events.electedUs.filter((atUs) => atUs >= startUs).map((atUs) => atUs - startUs),
    components: isKubernetes ? events.components.map((event) => ({ ...event, atUs: event.atUs - startUs })) : undefined,
    milestones: isControlPlaneStart
      ? Object.fromEntries(
          MILESTONES.flatMap((step) =>
            metrics[step] && !metrics[step].isLowerBound ? [[step, metrics[step].value]] : [],
          ),
        )
      : undefined,
    reported: workload.kind === 'mixed' ? metrics : undefined,
    injectionsUs: faultSpans(faultEvents).map(({ fromUs }) => fromUs - startUs),
    faults: faultSpans(faultEvents).map((span) =>
      faultPeriodOf({ ...span, fromUs: span.fromUs - startUs, toUs: span.toUs - startUs }),
    ),
    attempts: attemptsOf(faultAttempts),
    endUs: endUs - startUs,
  });
}

/** Runs one replication of a scenario without its faults, and returns the baseline; undefined if none is needed. */
export function simulatedBaseline(
  scenario: ResolvedScenario,
  replication: number,
  allowance: Allowance,
): DrillBaseline | undefined {
  const faultFree = withoutFaults(scenario);
  return faultFree && withStalls(baselineOf(seenOf(runAndObserve(faultFree, replication, allowance))), allowance);
}

export function simulatedValues(
  scenario: ResolvedScenario,
  replication: number,
  allowance = NO_ALLOWANCE,
): MetricValues {
  return valuesOf(runAndObserve(scenario, replication, allowance), simulatedBaseline(scenario, replication, allowance));
}

export function runAndObserve(scenario: ResolvedScenario, replication: number, allowance: Allowance): Observed {
  const observations = new Observations();
  const collect = observe(observations, scenario);
  const options = { replication, document: {}, version: '', observations, hasNewLeases: true, keeps: OBSERVED_PARTS };
  return withOverhead(collect(runScenario(scenario, options)), allowance);
}

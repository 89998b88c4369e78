import { Observations } from '../../model/observations.js';
import type { ApiCaller } from '../../model/workload/events.js';
import type { ResolvedScenario } from '../../scenario/index.js';
import { baselineOf, type DrillBaseline } from '../drills/baseline.js';
import { isWrite } from '../drills/request-log.js';
import { recordEvents } from '../drills/run-events.js';
import { kindOf } from '../measuring/unanswered.js';
import { type RunOutput, runScenario } from '../run.js';
import { type Allowance, NO_ALLOWANCE, withOverhead, withStalls } from './allowance.js';
import { MILESTONES, type Observed, type RecordedRequest, seenOf, type Values, valuesOf } from './observed.js';

/** Long enough to see what is usual, µs. */
const BASELINE_RUN_US = 10_000_000;

/** The run that `recovery` is measured against; undefined if the scenario needs none. */
export function withoutFaults(scenario: ResolvedScenario): ResolvedScenario | undefined {
  const { faults, stop, workload } = scenario;
  if (faults.length === 0 || workload.kind === 'kube-apiserver-init') return undefined;
  return { ...scenario, faults: [], stop: { ...stop, afterUs: Math.min(stop.afterUs, BASELINE_RUN_US) } };
}

const USERS: readonly ApiCaller[] = ['probe', 'user', 'operator'];

/** Subscribes to what could be seen of a real cluster too. @returns a function that gives the observations when the run is over */
export function observe(observations: Observations, { workload }: ResolvedScenario): (output: RunOutput) => Observed {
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
  const injectionsUs: number[] = [];
  observations.subscribe('faults', ({ kind, atUs }) => {
    if (kind === 'fault-struck') injectionsUs.push(atUs);
  });
  return ({ startUs, endUs, result: { metrics } }) => ({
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
    injectionsUs: injectionsUs.map((atUs) => atUs - startUs),
    endUs: endUs - startUs,
  });
}

/** What is usual in one replication of a scenario; undefined if it has no faults. */
export function simulatedBaseline(
  scenario: ResolvedScenario,
  replication: number,
  allowance: Allowance,
): DrillBaseline | undefined {
  const quiet = withoutFaults(scenario);
  return quiet && withStalls(baselineOf(seenOf(simulated(quiet, replication, allowance))), allowance);
}

export function simulatedValues(scenario: ResolvedScenario, replication: number, allowance = NO_ALLOWANCE): Values {
  return valuesOf(simulated(scenario, replication, allowance), simulatedBaseline(scenario, replication, allowance));
}

function simulated(scenario: ResolvedScenario, replication: number, allowance: Allowance): Observed {
  const observations = new Observations();
  const collect = observe(observations, scenario);
  return withOverhead(
    collect(runScenario(scenario, { replication, document: {}, version: '', observations })),
    allowance,
  );
}

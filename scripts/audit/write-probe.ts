/*
 * An independent answer for the metric `no_writes`, which uses none of its rules.
 *
 * A *probe* joins the run. It sends 40 small writes per second, with the balancer and the timeout of the workload's writers. The request
 * tracker never sees the probe, so `no_writes` comes from the workload's own requests, and yet both meet the same elections.
 *
 * The *truth* is a range, since a short pause may be called either slowness or an outage. A *finding* says whether a gate such as
 * `no_writes < 2s` agrees with the truth.
 */

import { pairs } from 'd3-array';
import type { Request } from '../../src/model/api/index.ts';
import type { Cluster } from '../../src/run/cluster.ts';
import type { RunResult, runScenario } from '../../src/run/index.ts';
import type { RequestTracker, TrackedRequest } from '../../src/run/measuring/request-tracker.ts';
import type { parseScenario } from '../../src/scenario/index.ts';
import type { OutageCase, Writers } from './draw-outages.ts';

/** The parts of the build under test, which may be that of an earlier release. */
export interface Simulation {
  readonly parseScenario: typeof parseScenario;
  readonly runScenario: typeof runScenario;
  readonly RequestTracker: typeof RequestTracker;
}

export interface Truth {
  /** The pauses of at least 1.25 s between the probe's successes, and the waits of at least 3 s of all callers of a closed loop. */
  readonly leastSec: number;
  /** All such pauses and waits of at least 0.2 s. */
  readonly mostSec: number;
  /** Whether the run ends in a span that counts towards `leastSec`, and towards `mostSec`. */
  readonly isOpen: boolean;
  readonly mayBeOpen: boolean;
}

export type Finding = 'wrong pass' | 'wrong failure' | 'needlessly not checked';

type Span = [fromUs: number, toUs: number];
type Metric = RunResult['metrics'][string];

const PROBE_INTERVAL_US = 25_000;
/** The probe connects during this time, so no fault may come earlier. */
const CONNECT_US = 500_000;
const PROBE_WRITE: Request = { kind: 'put', key: '/probe', value: { text: 'probe', sizeBytes: 8 } };

/** Runs a case with the probe. `noWrites` is undefined if the workload happened to send no write. */
export function runWithProbe(
  simulation: Simulation,
  { scenario, writers }: OutageCase,
): { readonly noWrites: Metric | undefined; readonly truth: Truth } {
  const parsed = simulation.parseScenario(JSON.stringify(scenario), 'drawn.yaml');
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors[0]));
  const requests = new simulation.RequestTracker();
  const track = requests.issued.bind(requests);
  requests.issued = (client, ...rest) => (client.endsWith('/probe') ? (undefined as never) : track(client, ...rest));

  const allCallersBusy = recordBusyCallers(requests, writers.callers);
  const successesUs: number[] = [];
  const { result, startUs, endUs } = simulation.runScenario(parsed.scenario, {
    replication: 0,
    document: parsed.document,
    version: 'probe',
    requests,
    inspect: () => startProbe(requests.cluster as Cluster, writers, successesUs),
  });

  const pauses = pairs([startUs + CONNECT_US, ...successesUs, endUs]);
  const waits = allCallersBusy.map(([fromUs, toUs]): Span => [fromUs, Math.min(toUs, endUs)]);
  const atLeast = (spans: readonly Span[], us: number) => spans.filter(([fromUs, toUs]) => toUs - fromUs >= us);
  const sure = [...atLeast(pauses, 1_250_000), ...atLeast(waits, 3_000_000)];
  const possible = atLeast([...pauses, ...waits], 200_000);
  const endsIn = (spans: readonly Span[]): boolean => spans.some(([, toUs]) => toUs === endUs);
  return {
    noWrites: result.metrics['no_writes'],
    truth: { leastSec: unionSec(sure), mostSec: unionSec(possible), isOpen: endsIn(sure), mayBeOpen: endsIn(possible) },
  };
}

/** Adds the times of the probe's successes to `successesUs`, as the run goes on. */
function startProbe({ simulator, programs }: Cluster, writers: Writers, successesUs: number[]): void {
  const balancer = writers.to === undefined ? undefined : { name: 'fixed', options: { to: writers.to } };
  const used = writers.useAllApiservers ? programs : [programs[0]];
  const clients = used.map((program) => program.newClient('probe', balancer));
  const send = (count: number): void => {
    const client = clients[count % clients.length]!;
    const onOutcome = ({ kind }: { readonly kind: string }): void => {
      if (kind !== 'error') successesUs.push(simulator.nowUs);
    };
    client.request(PROBE_WRITE, onOutcome, writers.timeoutUs || client.timeoutUs);
    simulator.schedule(PROBE_INTERVAL_US, send, count + 1);
  };
  for (const client of clients) client.dial(() => {});
  simulator.schedule(CONNECT_US, send, 0);
}

/** The times in which every caller of a closed loop has a request in flight, and so cannot write. The list grows during the run. */
function recordBusyCallers(requests: RequestTracker, callers: number | undefined): readonly Span[] {
  const spans: Span[] = [];
  let busy = 0;
  const isOfWorkload = ({ kind }: TrackedRequest): boolean => kind !== undefined;
  requests.onIssued.push((request) => {
    if (isOfWorkload(request) && ++busy === callers) spans.push([request.sentUs, Number.POSITIVE_INFINITY]);
  });
  requests.onEnded.push((request) => {
    if (isOfWorkload(request) && busy-- === callers) spans.at(-1)![1] = request.endedUs;
  });
  return spans;
}

function unionSec(spans: readonly Span[]): number {
  let [totalUs, coveredUs] = [0, 0];
  for (const [fromUs, toUs] of spans.toSorted((a, b) => a[0] - b[0])) {
    totalUs += Math.max(0, toUs - Math.max(fromUs, coveredUs));
    coveredUs = Math.max(coveredUs, toUs);
  }
  return totalUs / 1e6;
}

const LIMITS_SEC = [0.5, 1, 2, 3, 5, 10];
/** A gate may give either answer if its limit is this close to the truth. */
const TOLERANCE_SEC = 0.25;

/** The mistakes that the gates `no_writes < LIMIT` make in one run, with six limits from 0.5 to 10 s. */
export function findingsOf({ value, isLowerBound, atMost }: Metric, truth: Truth): readonly Finding[] {
  const upperSec = isLowerBound ? (atMost ?? Number.POSITIVE_INFINITY) : value;
  const findings = new Set<Finding>();
  for (const limitSec of LIMITS_SEC) {
    const mustFail = truth.isOpen || truth.leastSec > limitSec + TOLERANCE_SEC;
    const mustPass = !truth.mayBeOpen && truth.mostSec < limitSec - TOLERANCE_SEC;
    if (mustPass && value >= limitSec) findings.add('wrong failure');
    else if (mustPass && upperSec >= limitSec) findings.add('needlessly not checked');
    else if (mustFail && upperSec < limitSec) findings.add('wrong pass');
  }
  return [...findings];
}

/** Whether the workload is an open loop of at least five writes per second, for which no answer may be wrong. */
export function writesOften({ ratePerSec = 0, callers }: Writers): boolean {
  return callers === undefined && ratePerSec >= 5;
}

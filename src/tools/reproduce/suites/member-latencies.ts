import type { Request } from '../../../model/api/index.ts';
import type { ClientEvent } from '../../../model/client/index.ts';
import { Observations } from '../../../model/observations.ts';
import { runScenario } from '../../../run/index.ts';
import { quantile } from '../../../run/statistics/statistics.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import type { RunMetrics } from '../runs.ts';
import type { MeasuredOperation } from './pairs-measured.ts';

/** Requests are ignored for this long, until all connections are up and batching has reached a steady state. */
const WARM_UP_US = 2e6;

/** The key of one value in the result of `memberLatencies`, such as `put m1 p99`. */
export const sampleName = (operation: MeasuredOperation, member: string, quantile: string) =>
  `${operation} ${member} ${quantile}`;

/**
 * Runs a scenario once. Returns p50 and p99 in ms of puts, linearizable gets and serializable gets, by the member that
 * responded.
 */
export function memberLatencies(scenario: ResolvedScenario, replication: number): readonly RunMetrics[] {
  const ended: Ended[] = [];
  const observations = new Observations();
  observations.subscribe('clients', (event: ClientEvent) => {
    if (event.kind !== 'operation-ended' || event.operation.outcome.kind === 'error') return;
    const { request, outcome, invokedUs, returnedUs } = event.operation;
    const operation = operationOf(request);
    if (operation === undefined) return;
    ended.push({ key: `${operation} ${outcome.header.member}`, invokedUs, ms: (returnedUs - invokedUs) / 1000 });
  });
  const { startUs } = runScenario(scenario, { replication, document: {}, version: '', observations });
  const counted = ended.filter(({ invokedUs }) => invokedUs >= startUs + WARM_UP_US);
  const quantiles = [...Map.groupBy(counted, ({ key }) => key)].flatMap(([key, alike]) => {
    const times = alike.map(({ ms }) => ms);
    return [
      [`${key} p50`, quantile(times, 0.5)],
      [`${key} p99`, quantile(times, 0.99)],
    ] as const;
  });
  return [Object.fromEntries(quantiles)];
}

interface Ended {
  readonly key: string;
  readonly invokedUs: number;
  readonly ms: number;
}

function operationOf(request: Request): MeasuredOperation | undefined {
  if (request.kind === 'put') return 'put';
  if (request.kind !== 'range') return undefined;
  return request.serializable ? 'sget' : 'lget';
}

import { Observations } from '../../../../src/model/observations.ts';
import type { ApiCallEvent } from '../../../../src/model/workload/index.ts';
import { runScenario } from '../../../../src/run/index.ts';
import { resultWarnings } from '../../../../src/run/measuring/result-warnings.ts';
import { OPTIONS, resolved } from '../../../run/scenarios.ts';

type Call = Extract<ApiCallEvent, { kind: 'api-call-sent' }> & { endUs?: number; failure?: string | undefined };

/** Runs a cluster of Kubernetes 1.34, and lists the API calls that were sent from 0 s on. */
export function runCluster(workload: object, after: string, otherSections: object = {}) {
  const scenario = {
    name: 'cluster',
    cluster: { leader: 'm1' },
    workload: { kind: 'kubernetes', version: '1.34', ...workload },
    'allow-quorum-loss': true,
    stop: { after },
    ...otherSections,
  };
  const observations = new Observations();
  const calls = new Map<number, Call>();
  observations.subscribe('api', (event) => {
    if (event.kind === 'api-call-sent') calls.set(event.id, { ...event });
    else Object.assign(calls.get(event.id)!, { endUs: event.atUs, failure: event.failure });
  });
  const { result, startUs } = runScenario(resolved(JSON.stringify(scenario)), { ...OPTIONS, observations });
  return {
    value: (metric: string): number => result.metrics[metric]?.value ?? 0,
    calls: [...calls.values()].filter(({ atUs }) => atUs >= startUs),
    startUs,
    warnings: resultWarnings([result]),
  };
}

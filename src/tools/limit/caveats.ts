/*
 * The caveats that `etcdsim limit` prints with a limit, such as the highest number of nodes that passes: what the model
 * assumes, and where the scenario exceeds the real clusters that the model was compared with.
 */

import { optionValues } from '../../engine/index.ts';
import { measuredStartDelayUs } from '../../explain/start-notes.ts';
import type { Replication } from '../../host/jobs/study.ts';
import { OPTIONS as KUBERNETES } from '../../model/workload/kubernetes/options.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import { roundTripUs } from '../../scenario/resolve-network.ts';
import { durationText } from '../../words/duration.ts';
import { listed } from '../../words/list.ts';
import { countText, roughSize } from '../../words/number.ts';

/** The maxima of the real clusters in measurements/. Start-ups have their own maximum delay, `measuredStartDelayUs`. */
const MEASURED = { nodes: 100, podsPerSec: 2, databaseBytes: 520e6, rttUs: 100_000 };

/**
 * The load up to which the model is valid: the 5,000 nodes that Kubernetes supports, and twice the rate at which they renew
 * their leases. Simulated API servers spend no CPU time on watches and large responses, so they would not show an overload.
 */
export const COVERED = { nodes: 5000, callsPerSec: 1000 };

function kubernetesOf({ workload }: ResolvedScenario) {
  return workload.kind === 'kubernetes' ? optionValues(KUBERNETES, workload.options) : undefined;
}

/** Whether the model covers the load of a run. */
export function isCovered(scenario: ResolvedScenario, run: Replication): boolean {
  // A run that was stopped early has its full metrics in `untilStopped`.
  const metrics = run.untilStopped ?? run.metrics;
  const callsPerSec = (metrics['api_calls']?.value ?? 0) / (metrics['virtual_time']?.value || 1);
  return (kubernetesOf(scenario)?.nodes ?? 0) <= COVERED.nodes && callsPerSec <= COVERED.callsPerSec;
}

/** The assumptions and extrapolations behind a limit, as sentences. @param resources the names of the bottlenecks */
export function caveatsOf(scenario: ResolvedScenario, run: Replication, resources: readonly string[]): string[] {
  const beyond = beyondMeasured(scenario, run);
  const { nodes = 0, podsPerSec = 0, podListsPerSec = 0 } = kubernetesOf(scenario) ?? {};
  return [
    'Assumed: the outcome does not change between neighbouring values that were tried.',
    beyond.length > 0 && `Beyond what was measured on real clusters: ${listed(beyond)}.`,
    (nodes > MEASURED.nodes || podsPerSec > MEASURED.podsPerSec || podListsPerSec > 0) &&
      "Not modelled: the API servers' memory, and their CPU time for watches and large responses.",
    resources.includes('quota') &&
      scenario.cluster.prefill?.parts !== undefined &&
      'Assumed: a database with 11 pods of 10 kB and 44 events per node, and 40 % free pages.',
    resources.some((name) => name.endsWith('cpu')) &&
      'Assumed: cores as fast as those that the CPU times were measured on; cluster.cpu.speed changes that.',
  ].filter((text) => text !== false);
}

/** A phrase for each quantity that exceeds the measured clusters: `500 nodes (measured: 100)`. */
function beyondMeasured(scenario: ResolvedScenario, run: Replication): readonly string[] {
  const { cluster, network } = scenario;
  const { nodes = 0, podsPerSec = 0 } = kubernetesOf(scenario) ?? {};
  const names = cluster.members.map(({ name }) => name);
  const sizes = names.map((name) => run.metrics[`database_${name}`]?.value ?? cluster.prefill?.sizeBytes ?? 0);
  const rtts = names.flatMap((one) => names.map((other) => roundTripUs(network, one, other)));
  const all: readonly (readonly [value: number, measured: number, text: (value: number) => string, noun: string])[] = [
    [nodes, MEASURED.nodes, countText, 'nodes'],
    [podsPerSec, MEASURED.podsPerSec, String, 'pods per second'],
    [Math.max(...sizes), MEASURED.databaseBytes, roughSize, 'of database'],
    [Math.max(...rtts), Math.max(MEASURED.rttUs, 2 * (measuredStartDelayUs(scenario) ?? 0)), durationText, 'RTT'],
  ];
  return all
    .filter(([value, measured]) => value > measured)
    .map(([value, measured, text, noun]) => `${text(value)} ${noun} (measured: ${text(measured)})`);
}

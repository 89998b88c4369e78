/*
 * Caveats on the simulated start-up time of a Kubernetes control plane. Each note is a clause, or empty if it does not apply.
 * "Measured" refers to the start-ups of real control planes on which the model is based.
 */

import { max } from 'd3-array';
import { optionValues } from '../engine/index.ts';
import { kubeApiserverInit } from '../model/workload/kube-apiserver-init/index.ts';
import type { ResolvedScenario } from '../scenario/config.ts';
import { kubernetesVersion, MEASURED_DELAYS_US, measuredVersion } from '../scenario/kubernetes-release.ts';
import { roundTripUs } from '../scenario/resolve-network.ts';
import { durationText } from '../words/duration.ts';
import { listed } from '../words/list.ts';

/** Source: cmd/kubeadm/app/constants (ControlPlaneComponentHealthCheckTimeout). */
const KUBEADM_WAIT_SEC = 240;

/** Warns if kubeadm would time out. @param readySec the time until the API server was ready, which may be a lower bound */
export function kubeadmNote({ workload }: ResolvedScenario, readySec = 0): string {
  if (workload.kind !== kubeApiserverInit.kind) return '';
  const { localStepsUs, restart } = optionValues(kubeApiserverInit.options!, workload.options);
  const waitedSec = readySec - (restart ? 0 : localStepsUs / 1e6);
  if (waitedSec <= KUBEADM_WAIT_SEC) return '';
  return 'the API server is not ready within the four minutes that kubeadm waits (a limit from its source, not measured)';
}

/** The largest one-way delay at which such a start was measured; undefined for other workloads. */
export function measuredStartDelayUs(scenario: ResolvedScenario): number | undefined {
  if (scenario.workload.kind !== kubeApiserverInit.kind) return undefined;
  return MEASURED_DELAYS_US[measuredVersion(kubernetesVersion(scenario)!)];
}

export function extrapolationNote(scenario: ResolvedScenario): string {
  const { cluster, network } = scenario;
  const measuredUs = measuredStartDelayUs(scenario);
  if (measuredUs === undefined) return '';
  const rttsUs = cluster.members.flatMap((member) =>
    network.hosts.map(({ name }) => (name === member.name ? 0 : roundTripUs(network, name, member.name))),
  );
  if (max(rttsUs)! / 2 <= measuredUs) return '';
  return `the result is extrapolated: real starts were measured up to ${durationText(measuredUs)} one-way delay`;
}

/** Names the releases of these scenarios that were not measured themselves. */
export function originNote(...scenarios: readonly ResolvedScenario[]): string {
  const versions = new Set(scenarios.flatMap((scenario) => kubernetesVersion(scenario) ?? []));
  const derived = [...versions].filter((version) => measuredVersion(version) !== version);
  const clauses = [...Map.groupBy(derived, measuredVersion)].map(([origin, own]) => {
    const [models, are] = own.length === 1 ? ['model', 'is'] : ['models', 'are'];
    return `the ${models} of Kubernetes ${listed(own)} ${are} derived from that of ${origin}, which was measured`;
  });
  return clauses.join('; ');
}

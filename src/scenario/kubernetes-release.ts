import { builtInWorkload } from './built-ins.ts';
import type { ResolvedScenario } from './config.ts';

/** The Kubernetes version that the workload simulates, such as `1.20`; undefined for a workload that has no release. */
export function kubernetesVersion({ workload }: ResolvedScenario): string | undefined {
  return builtInWorkload(workload)?.values['version']?.toString();
}

/** Such as `Kubernetes 1.20`. Start-up times differ by release, so results name it. */
export function kubernetesRelease(scenario: ResolvedScenario): string | undefined {
  const version = kubernetesVersion(scenario);
  return version && `Kubernetes ${version}`;
}

/** The measured release from which the model of `version` is derived: the newest one up to `version`. */
export function measuredVersion(version: string): string {
  const versions = Object.keys(MEASURED_DELAYS_US);
  return versions.findLast((each) => each <= version) ?? version;
}

/** The releases that were measured, each with the largest one-way delay at which a real control plane was started. docs/reference/accuracy.md has the trials. */
export const MEASURED_DELAYS_US: Readonly<Record<string, number>> = { '1.20': 52_000, '1.34': 200_000 };

/** `Kubernetes 1.36 (derived from 1.34)` */
export function releaseWithOrigin(scenario: ResolvedScenario): string | undefined {
  const version = kubernetesVersion(scenario);
  if (version === undefined || measuredVersion(version) === version) return kubernetesRelease(scenario);
  return `Kubernetes ${version} (derived from ${measuredVersion(version)})`;
}

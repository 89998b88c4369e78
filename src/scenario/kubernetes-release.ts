import { readValue } from '../engine/index.js';
import { SHIPPED_CHOICES } from './choices.js';
import type { ResolvedScenario } from './config.js';

/** Such as `Kubernetes 1.20`; undefined for a workload that has no release. Start-up times differ by release, so results name it. */
export function kubernetesRelease({ workload }: ResolvedScenario): string | undefined {
  const declared = SHIPPED_CHOICES.workloads.find(({ name }) => name === workload.kind)?.options?.['version'];
  return declared && `Kubernetes ${readValue(declared, workload.options['version'] ?? declared.default).value}`;
}

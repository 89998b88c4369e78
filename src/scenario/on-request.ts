import type { WorkloadConfig } from '../model/workload/config.ts';

/** The groups of metrics that take extra work, so that a run computes them only on request. */
export const ON_REQUEST = ['recovery', 'breakdown'] as const;
export type Requested = (typeof ON_REQUEST)[number];

const NAMED_BY: Readonly<Record<Requested, RegExp>> = {
  recovery: /^\s*recovery\b/,
  breakdown: /^\s*(breakdown|sequential_requests)/,
};

/** The groups that are named in assertions, or in the patterns of `--metrics`. */
export function requestedBy(texts: readonly string[]): readonly Requested[] {
  return ON_REQUEST.filter((each) => texts.some((text) => NAMED_BY[each].test(text)));
}

/** Whether the workload starts a Kubernetes control plane. Only then is there a `breakdown` of the start-up time. */
export function startsControlPlane({ kind, options }: WorkloadConfig): boolean {
  return kind === 'kube-apiserver-init' || (kind === 'kubernetes' && options['starts'] === true);
}

import type { ClusterIndicators } from '../indicators.ts';

/** What a cause would do to this cluster, judging by the metrics that it changes. */
export interface CauseEstimate {
  /** How much latency the cause adds to the average request. A failed request counts as `FAILED_MS`. */
  readonly waitMs: number;
  /** Whether it is reported even if it barely affects the mean latency. */
  readonly isSerious?: boolean;
  /** A cause that makes this one worse. It is named before this one, however little latency it adds by itself. */
  readonly rootCause?: CandidateCause | undefined;
  /** What is wrong, in one or two sentences. */
  readonly what: string;
  /** The metrics that are evidence for it, the strongest first. */
  readonly evidence: readonly string[];
  /** What helps, in one or two sentences. */
  readonly helps: string;
}

/** One possible cause of slow or failing requests, which `import --explain` tests against a real cluster's metrics. */
export interface CandidateCause {
  /** The name of the scenario in `scenarios/incidents/` that reproduces this cause. */
  readonly name: string;
  /**
   * @param unexplainedMs how much longer requests take than all causes with metrics of their own explain
   * @returns undefined if the metrics do not show it
   */
  find(cluster: ClusterIndicators, unexplainedMs: number): CauseEstimate | undefined;
}

/** The latency that a failed request is counted as. etcd's own limit is 7 s. */
export const FAILED_MS = 7000;

/** Added latency below which no cause is reported. Source: etcd's FAQ allows a commit 25 ms. */
export const NOTICED_MS = 25;

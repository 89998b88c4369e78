import type { RunSummary } from '../../run/summary/summary.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';

/** The summary of a run, in words. */
export interface Verdict {
  /** The answer, short enough for the largest font on the page: `A write takes 31 ms.` */
  readonly answer: string;
  /** What else was observed; empty if there is nothing to add. */
  readonly reason: string;
  /** `answer` and `reason` once more, divided for a terminal; only if the run has several kinds of damage. */
  readonly itemized?: ItemizedText;
  /**
   * Which faults caused the outage or other damage, as reruns without them show; undefined without faults, and until that is known.
   * For a plan, it may have several lines.
   */
  readonly cause?: string | undefined;
  /** The metric that the answer gives; undefined if there is none. */
  readonly figure: VerdictMetric | undefined;
}

/** What was observed, as a list. The texts before and after the list may be empty. */
export interface ItemizedText {
  readonly before: string;
  /** One item for each kind of damage. */
  readonly items: readonly string[];
  readonly after: string;
}

/** The metric behind an answer. Other runs of the scenario give other values. */
export interface VerdictMetric {
  readonly metric: string;
  readonly unit: 'time' | 'count' | 'rate';
}

/** All that a verdict reads of a run. */
export interface SummarizedRun {
  readonly settings: ResolvedScenario;
  readonly summary: RunSummary;
}

/** The word for a run's requests: `API call` if users talk to Kubernetes, and `request` if they talk to etcd. */
export function requestNoun({ isApi }: RunSummary): string {
  return isApi ? 'API call' : 'request';
}

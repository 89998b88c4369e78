/** What a run says, in words. */
export interface Verdict {
  /** The answer, short enough for the largest type on the page: `It is up after 67 s.` */
  readonly answer: string;
  /** What happened and why, in one or two sentences; empty if there is nothing to add. */
  readonly reason: string;
  /** The metric that the answer gives; undefined if there is none. */
  readonly figure: VerdictMetric | undefined;
}

/** The metric behind an answer. Other runs of the scenario give other values. */
export interface VerdictMetric {
  readonly metric: string;
  readonly unit: 'time' | 'count' | 'rate';
}

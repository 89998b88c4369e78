/*
 * Makes a *retry storm* cheap to simulate. While an etcd member refuses watches, as it does without a leader, an apiserver
 * retries them without back-off. Those retries are simulated in batches of
 *
 *     max(1, floor(min(5 % of the storm's age, 100 ms) / mean duration of a retry))
 */

/**
 * A batch of retries that is simulated as one spans at most this share of the storm's age, and at most `maxUs`. So batching
 * begins after 40 retries, when 5 % of the age first holds two.
 */
const BATCH_SPAN = { shareOfAge: 0.05, maxUs: 100_000 } as const;

/**
 * The retries of one watch that are refused one after the other. A storm has hundreds of thousands, and all are alike.
 *
 * Model: while a member refuses watches, an API server retries them without back-off. In a long retry storm of this kind, each
 * simulated retry represents several real ones, at the rate of the first 40 retries. All of them are counted and use the API
 * server's CPU time, but only one reaches etcd. Simulated members therefore see less CPU load and traffic during the storm than
 * real ones, and a watch is restored up to 100 ms later.
 */
export class RetryStorm {
  private startUs = 0;
  /** When the last retry of the current batch is due to be sent. */
  private dueUs = Number.NEGATIVE_INFINITY;
  /** The retries that were simulated one by one, and how long each took on average. */
  private unbatchedRetries = 0;
  private meanRetryUs = 0;
  private isBatching = false;

  /** Records a refusal. @returns how many retries the next one stands for, and when the last of them is sent */
  refused(nowUs: number): { readonly retries: number; readonly notBeforeUs: number } {
    // After a long gap, such as a wait for a connection, a new storm begins.
    if (nowUs - this.dueUs > BATCH_SPAN.maxUs) {
      this.startUs = nowUs;
      this.unbatchedRetries = 0;
      this.isBatching = false;
    }
    const ageUs = nowUs - this.startUs;
    if (!this.isBatching) this.meanRetryUs = ageUs / Math.max(this.unbatchedRetries++, 1);
    const spanUs = Math.min(BATCH_SPAN.shareOfAge * ageUs, BATCH_SPAN.maxUs);
    const retries = Math.max(Math.floor(spanUs / Math.max(this.meanRetryUs, 1)), 1);
    this.isBatching ||= retries > 1;
    this.dueUs = nowUs + Math.round((retries - 1) * this.meanRetryUs);
    return { retries, notBeforeUs: this.dueUs };
  }

  /** Ends the storm, because a member has accepted the watch. */
  end(): void {
    this.dueUs = Number.NEGATIVE_INFINITY;
  }
}

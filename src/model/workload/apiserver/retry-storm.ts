/** The retries that are simulated as one take at most this share of the storm so far, and at most this long, µs. */
const LATE = { ratio: 0.05, mostUs: 100_000 } as const;

/**
 * The retries of one watch that are refused one after the other. A storm has hundreds of thousands, and all are alike.
 *
 * Model: in a long retry storm, one simulated retry stands for several, at the rate of the first 40. All are counted and take the
 * API server's CPU time, but only one reaches etcd. So members use less CPU time and traffic than real ones do during the storm,
 * and a watch is back up to 100 ms later.
 */
export class RetryStorm {
  private firstUs = 0;
  /** When the next refusal would come if a retry took no time. */
  private dueUs = Number.NEGATIVE_INFINITY;
  /** The retries that were simulated one by one, and how long each took on average. */
  private single = 0;
  private eachUs = 0;
  private isThinned = false;

  /** @returns how many retries the next one stands for, and when the last of them is sent */
  refused(nowUs: number): { readonly retries: number; readonly notBeforeUs: number } {
    // A watch that has waited for a connection begins a new storm.
    if (nowUs - this.dueUs > LATE.mostUs) {
      this.firstUs = nowUs;
      this.single = 0;
      this.isThinned = false;
    }
    const ageUs = nowUs - this.firstUs;
    if (!this.isThinned) this.eachUs = ageUs / Math.max(this.single++, 1);
    const retries = Math.max(Math.floor(Math.min(LATE.ratio * ageUs, LATE.mostUs) / Math.max(this.eachUs, 1)), 1);
    this.isThinned ||= retries > 1;
    this.dueUs = nowUs + Math.round((retries - 1) * this.eachUs);
    return { retries, notBeforeUs: this.dueUs };
  }

  /** A member has accepted the watch. */
  end(): void {
    this.dueUs = Number.NEGATIVE_INFINITY;
  }
}

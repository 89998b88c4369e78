/** A client-side limit: `burst` requests at once, then one per interval. */
interface RateLimit {
  readonly intervalUs: number;
  readonly burst: number;
}

/** The limit that kube-controller-manager's clients share: --kube-api-qps 20, --kube-api-burst 30. */
export const CONTROLLER_LIMIT: RateLimit = { intervalUs: 50_000, burst: 30 };

/**
 * A token bucket that tells when requests may pass, first come, first served. The whole burst is available to the first requests.
 *
 * Source: golang.org/x/time/rate, which client-go uses.
 */
export class RateLimitClock {
  /** When a request last found the whole burst available. */
  lastFullUs = 0;
  /** The tracing context (critical-path.ts) of the request at `lastFullUs`. Only callers set and read it. */
  lastFullContext: object | undefined = undefined;
  private readonly limit: RateLimit;
  /** When the next unused token becomes available; in the past while the bucket holds tokens. */
  private nextTokenUs = Number.NEGATIVE_INFINITY;

  constructor(limit: RateLimit) {
    this.limit = limit;
  }

  /** Takes a token for a request that a recording shows at `sentUs`. @returns when that token became available, <= sentUs */
  observe(sentUs: number): number {
    const freeUs = Math.min(Math.max(this.nextTokenUs, this.oldestTokenUs(sentUs)), sentUs);
    this.take(sentUs);
    return freeUs;
  }

  /** Takes a token for a request made at `askedUs`. @returns when the request may pass, >= askedUs */
  take(askedUs: number): number {
    if (this.nextTokenUs <= this.oldestTokenUs(askedUs)) {
      this.nextTokenUs = this.oldestTokenUs(askedUs);
      this.lastFullUs = askedUs;
    }
    const atUs = Math.max(this.nextTokenUs, askedUs);
    this.nextTokenUs += this.limit.intervalUs;
    return atUs;
  }

  /** When the oldest token of a full bucket became available: at most `burst` tokens accumulate. */
  private oldestTokenUs(nowUs: number): number {
    return nowUs - (this.limit.burst - 1) * this.limit.intervalUs;
  }
}

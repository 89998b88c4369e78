import { Sample } from './sample.js';

/** A request as its caller saw it. */
export interface SeenRequest {
  /** Requests of one kind take about as long as each other. */
  readonly kind: string;
  readonly isWrite: boolean;
  readonly sentUs: number;
  /** When it was answered or had failed; the end of the run if neither had happened by then. */
  readonly endedUs: number;
  readonly outcome: 'succeeded' | 'failed' | 'unanswered';
}

/** The longest that writes, and requests of any kind, take while a cluster works, µs. */
export type UsualLatency = Readonly<Record<'writes' | 'requests', number>>;

/** Routes and batching spread the latencies of a working cluster by less than this. */
const TIMES_THE_MEDIAN = 3;
const WRITES = '';

/**
 * Finds the usual latency: the highest, but at most three times the median.
 *
 * The median is of requests that do not overlap in time. So a stall counts once, however many requests it holds up.
 */
export class LatencySampler {
  private readonly kinds = new Map<string, { readonly sample: Sample; lastEndUs: number; slowestUs: number }>();

  /** To be called in the order in which requests end. */
  add({ kind, isWrite, sentUs, endedUs, outcome }: SeenRequest): void {
    // A request without a duration only marks the moment of a success.
    if (outcome === 'failed' || sentUs === endedUs) return;
    const key = isWrite ? WRITES : kind;
    let own = this.kinds.get(key);
    if (own === undefined) {
      own = { sample: new Sample(), lastEndUs: sentUs, slowestUs: 0 };
      this.kinds.set(key, own);
    }
    own.slowestUs = Math.max(own.slowestUs, endedUs - sentUs);
    if (sentUs < own.lastEndUs) return;
    own.sample.add(endedUs - sentUs);
    own.lastEndUs = endedUs;
  }

  usual(): UsualLatency {
    const of = (key: string): number => {
      const own = this.kinds.get(key);
      return own === undefined ? 0 : Math.min(own.slowestUs, TIMES_THE_MEDIAN * own.sample.quantile(0.5));
    };
    return { writes: of(WRITES), requests: Math.max(0, ...Array.from(this.kinds.keys(), of)) };
  }
}

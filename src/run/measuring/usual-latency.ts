/*
 * Estimates the *usual latency* of a run: the longest that a request takes while the cluster works. Outage detection uses it to
 * tell a cluster that has stalled from one that is always slow.
 */

import { Sample } from './sample.js';

/** A request as its caller saw it. */
export interface SeenRequest {
  /** Requests of one kind take about as long as each other. */
  readonly kind: string;
  readonly isWrite: boolean;
  /** When its caller wanted to send it, which may be long before it could; default: `sentUs`. */
  readonly dueUs?: number;
  /** The stream of a mixed workload that it belongs to. */
  readonly stream?: string | undefined;
  /** The member that got its last attempt; undefined if it never had a connection. */
  readonly member?: string | undefined;
  /** Set if it was still in its stream's queue when the run ended. `sentUs` is then that time. */
  readonly isQueued?: boolean;
  readonly sentUs: number;
  /** When it was answered or had failed; the end of the run if neither had happened by then. */
  readonly endedUs: number;
  readonly outcome: 'succeeded' | 'failed' | 'unanswered';
}

/** A drill judges a request from this time on. Outages go by `sentUs`, since a queue in the client says nothing about etcd. */
export const dueUsOf = ({ sentUs, dueUs = sentUs }: SeenRequest): number => dueUs;

/** The longest that writes, and requests of any kind, take while a cluster works, µs. */
export type UsualLatency = Readonly<Record<'writes' | 'requests', number>>;

/** In a working cluster, forwarding and batching keep the latencies below this multiple of their median. */
const TIMES_THE_MEDIAN = 3;
/** All kinds of writes share one sample. */
const WRITES_KEY = '';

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
    const key = isWrite ? WRITES_KEY : kind;
    let stats = this.kinds.get(key);
    if (stats === undefined) {
      stats = { sample: new Sample(), lastEndUs: sentUs, slowestUs: 0 };
      this.kinds.set(key, stats);
    }
    stats.slowestUs = Math.max(stats.slowestUs, endedUs - sentUs);
    if (sentUs < stats.lastEndUs) return;
    stats.sample.add(endedUs - sentUs);
    stats.lastEndUs = endedUs;
  }

  usual(): UsualLatency {
    const usualUsOf = (key: string): number => {
      const stats = this.kinds.get(key);
      return stats === undefined ? 0 : Math.min(stats.slowestUs, TIMES_THE_MEDIAN * stats.sample.quantile(0.5));
    };
    return { writes: usualUsOf(WRITES_KEY), requests: Math.max(0, ...Array.from(this.kinds.keys(), usualUsOf)) };
  }
}

/*
 * The inputs and outputs of the classifiers that detect a delayed or overloaded etcd leader from its Prometheus metrics. They
 * follow the thesis that this project reproduces (docs/studies/thesis.md).
 */

/** A classifier sees the rates of these five counters of the leader, always in this order. */
export const COUNTERS = [
  'etcd_disk_wal_write_bytes_total',
  'etcd_network_client_grpc_sent_bytes_total',
  'etcd_network_peer_sent_bytes_total',
  'etcd_server_heartbeat_send_failures_total',
  'etcd_server_slow_apply_total',
] as const;

/** Rates per second, in the order of `COUNTERS`. */
export type Features = readonly number[];

/** States of the leader by number. Source: the thesis, §6.4.2. */
export const STATES = ['idle', 'delay', 'overload', 'both'] as const;

/** 0 idle, 1 network delay, 2 overload, 3 both. */
export type LeaderCondition = 0 | 1 | 2 | 3;

export function isDelayed(state: LeaderCondition): boolean {
  return state === 1 || state === 3;
}

/** One answered scrape. */
export interface CounterScrape {
  /** When the scrape was sent, µs. */
  readonly atUs: number;
  readonly values: ReadonlyMap<string, number>;
}

/**
 * Rates between two readings of one process.
 *
 * @returns undefined if a counter is missing or has fallen, which means that the process restarted in between
 */
export function ratesBetween(before: CounterScrape, after: CounterScrape): Features | undefined {
  const seconds = (after.atUs - before.atUs) / 1e6;
  if (seconds <= 0) return undefined;
  const rates: number[] = [];
  for (const counter of COUNTERS) {
    const from = before.values.get(counter);
    const to = after.values.get(counter);
    if (from === undefined || to === undefined || to < from) return undefined;
    rates.push((to - from) / seconds);
  }
  return rates;
}

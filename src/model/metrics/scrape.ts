import type { MetricSample } from './registry.ts';

/** A scrape: a monitoring system asks a process for its /metrics over HTTP. */
export interface ScrapeRequest {
  readonly id: number;
  /** A HEAD request gets only the headers, which fit into one packet. */
  readonly method: 'GET' | 'HEAD';
}

export interface ScrapeAnswer {
  readonly id: number;
  /** Counters, gauges, and histograms' _sum and _count by name, summed over all labels. */
  readonly values: ReadonlyMap<string, number>;
  /** The same metrics with their labels. */
  readonly samples: readonly MetricSample[];
}

/** A request with Prometheus's headers. A response to HEAD has about the same size. */
export const SCRAPE_REQUEST_BYTES = 250;
/** etcd's /metrics response, compressed as Prometheus asks for it; one initial TCP window. */
export const SCRAPE_ANSWER_BYTES = 14_000;

/** A scrape: a monitoring system asks a process for its /metrics over HTTP. */
export interface ScrapeRequest {
  readonly id: number;
}

export interface ScrapeAnswer {
  readonly id: number;
  /** Counters, gauges, and histograms' _sum and _count by name, summed over all labels. */
  readonly values: ReadonlyMap<string, number>;
}

/** A GET with Prometheus's headers. */
export const SCRAPE_REQUEST_BYTES = 250;
/** etcd's /metrics response, compressed as Prometheus asks for it; one initial TCP window. */
export const SCRAPE_ANSWER_BYTES = 14_000;

/*
 * This folder gives a simulated cluster the Prometheus metrics of a real one, for `--openmetrics`. This file scrapes its processes
 * at intervals.
 *
 * scrape-record.ts keeps the values over time. apiserver-metrics.ts counts what an API server would, and peer-probes.ts sends the
 * probes from which etcd derives the RTT to its peers.
 */

import { type Gauge, MetricRegistry } from '../../model/metrics/index.ts';
import type { Observations } from '../../model/observations.ts';
import type { WorkloadConfig } from '../../model/workload/index.ts';
import type { Cluster } from '../cluster.ts';
import { ApiserverMetrics } from './apiserver-metrics.ts';
import { type ScrapedMetrics, ScrapeRecord } from './scrape-record.ts';

export interface ScrapeOptions {
  /** The scrape interval, a whole number. Default: 5 s, and more in long runs. */
  readonly intervalUs?: number | undefined;
}

/**
 * A Prometheus that scrapes every member and every apiserver, and keeps all samples.
 *
 * Model: the scrapes for `--openmetrics` reach every running process instantly and use none of its CPU time, so they do not change
 * the results of a run. A real scrape takes a few milliseconds of a member's time, and fails if the network is down.
 */
export class Scraping {
  readonly apiservers: ApiserverMetrics;
  private readonly record = new ScrapeRecord();
  private readonly intervalUs: number | undefined;
  private readonly upGauges = new Map<string, { readonly registry: MetricRegistry; readonly gauge: Gauge }>();
  private cluster!: Cluster;
  private startUs = 0;
  private lastScrapeUs = -1;
  private readonly onTimer = (): void => {
    this.scrape();
    const { simulator } = this.cluster;
    simulator.schedule(this.intervalUs ?? defaultIntervalUs(simulator.nowUs - this.startUs), this.onTimer, undefined);
  };

  /** Create this before the cluster, so that it is subscribed to the events of all clients. */
  constructor({ intervalUs }: ScrapeOptions, observations: Observations, workload: WorkloadConfig) {
    this.intervalUs = intervalUs;
    this.apiservers = new ApiserverMetrics(observations, kubernetesOf(workload));
  }

  /** Attaches the new cluster, and starts the RTT probes between its members. */
  watch(cluster: Cluster): void {
    this.cluster = cluster;
    cluster.probePeers();
  }

  /** Scrapes from now on. */
  start(): void {
    this.startUs = this.cluster.simulator.nowUs;
    this.onTimer();
  }

  /** Scrapes a last time, so that nothing is missing at the end. */
  finish(): ScrapedMetrics {
    const elapsedUs = this.cluster.simulator.nowUs - this.startUs;
    if (elapsedUs > this.lastScrapeUs) this.scrape();
    // The default interval grows during a long run. Thin out the early scrapes to the final interval.
    const intervalUs = this.intervalUs ?? defaultIntervalUs(elapsedUs);
    const kept = this.record.finish((atUs) => atUs % intervalUs === 0 || atUs === this.lastScrapeUs);
    return { ...kept, leadMs: this.startUs / 1000 };
  }

  private scrape(): void {
    const { record, apiservers, cluster } = this;
    this.lastScrapeUs = cluster.simulator.nowUs - this.startUs;
    record.begin(this.lastScrapeUs);
    for (const member of cluster.members) {
      const target = { instance: member.name, job: 'etcd' };
      const isUp = member.up && !member.condition.isPaused;
      this.addUp(target, isUp);
      if (!isUp) continue;
      member.measure();
      record.add(member.metrics.registry, target);
    }
    for (const [instance, registry] of apiservers.registries) {
      const target = { instance, job: 'apiserver' };
      this.addUp(target, true);
      record.add(registry, target);
    }
  }

  /** Adds the metric `up`, which Prometheus itself records for each target. */
  private addUp(target: { readonly instance: string; readonly job: string }, isUp: boolean): void {
    const key = `${target.job}/${target.instance}`;
    let up = this.upGauges.get(key);
    if (up === undefined) {
      const registry = new MetricRegistry();
      up = { registry, gauge: registry.gauge('up', '1 if the target answered the scrape, otherwise 0.') };
      this.upGauges.set(key, up);
    }
    up.gauge.value = isUp ? 1 : 0;
    this.record.add(up.registry, target);
  }
}

/** The Kubernetes release of the apiservers, if there are any. The start-up workload has an older default. */
function kubernetesOf({ kind, options }: WorkloadConfig): string {
  return String(options['version'] ?? (kind === 'kube-apiserver-init' ? '1.20' : '1.36'));
}

const SECOND_US = 1_000_000;

/** Scrape intervals by the length of the run. Each interval is a multiple of the one before. */
const DEFAULT_INTERVALS = [
  { untilUs: 600 * SECOND_US, intervalUs: 5 * SECOND_US },
  { untilUs: 4 * 3600 * SECOND_US, intervalUs: 15 * SECOND_US },
  { untilUs: 4 * 86_400 * SECOND_US, intervalUs: 60 * SECOND_US },
  { untilUs: Number.POSITIVE_INFINITY, intervalUs: 300 * SECOND_US },
];

/**
 * The default scrape interval after `elapsedUs` of a run. It grows with the run, which keeps the number of scrapes small.
 */
function defaultIntervalUs(elapsedUs: number): number {
  return DEFAULT_INTERVALS.find(({ untilUs }) => elapsedUs < untilUs)!.intervalUs;
}

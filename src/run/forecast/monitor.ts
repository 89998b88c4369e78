import { type CounterScrape, type Features, ratesBetween } from '../../model/forecast/features.ts';
import { Scraper } from '../../model/forecast/scraper.ts';
import { type HostConfig, NETEM_OFF } from '../../model/network/types.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import type { Cluster } from '../cluster.ts';

/** The scrape timeout. Unlike in Prometheus, it may exceed the interval; otherwise an injected delay would make scrapes fail. */
const TIMEOUT_US = 5_000_000;

/** The host that monitoring runs on, with the scenario's settings for its network interface. */
export function monitorHost({ network }: ResolvedScenario): HostConfig {
  return network.monitor ?? { name: 'monitor', egress: NETEM_OFF };
}

/** Scrapes every member at regular intervals from a host of its own, over the network that all traffic uses. */
export class Monitor {
  failedScrapes = 0;
  private readonly cluster: Cluster;
  private readonly intervalUs: number;
  private readonly scrapers: readonly Scraper[];
  /** The counters that were scraped: one map per member, keyed by the time at which the scrape began. */
  private readonly readings: readonly Map<number, CounterScrape>[];

  constructor(cluster: Cluster, host: HostConfig, intervalUs: number) {
    const { simulator, network, members } = cluster;
    this.cluster = cluster;
    this.intervalUs = intervalUs;
    network.addHost(host);
    this.scrapers = members.map(
      ({ address }) => new Scraper({ simulator, network, from: host.name, to: address.host, timeoutUs: TIMEOUT_US }),
    );
    this.readings = members.map(() => new Map());
  }

  /**
   * A member's rates over the window that ended with the scrape at `atUs`.
   *
   * @param member 1-based, as the members' ids
   * @returns undefined if the scrape at either end of the window failed
   */
  ratesAt(member: number, atUs: number, windowUs: number): Features | undefined {
    const readings = this.readings[member - 1]!;
    const before = readings.get(atUs - windowUs);
    const after = readings.get(atUs);
    return before === undefined || after === undefined ? undefined : ratesBetween(before, after);
  }

  /** Scrapes all members now, and again after each interval. */
  readonly start = (): void => {
    const { simulator } = this.cluster;
    const atUs = simulator.nowUs;
    this.scrapers.forEach((scraper, i) => {
      scraper.scrape((answer) => {
        if (answer === undefined) this.failedScrapes++;
        else this.readings[i]!.set(atUs, { atUs, values: answer.values });
      });
    });
    simulator.schedule(this.intervalUs, this.start, undefined);
  };
}

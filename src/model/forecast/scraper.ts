import type { Simulator } from '../../engine/index.ts';
import { SCRAPE_REQUEST_BYTES, type ScrapeAnswer, type ScrapeRequest } from '../metrics/index.ts';
import type { ConnectionEnd, NetworkApi } from '../network/index.ts';

interface ScraperParts {
  readonly simulator: Simulator;
  readonly network: NetworkApi;
  readonly from: string;
  readonly to: string;
  readonly timeoutUs: number;
  /** Default: GET. */
  readonly method?: ScrapeRequest['method'];
}

type End = ConnectionEnd<ScrapeRequest, ScrapeAnswer>;
/**
 * Gets the response, and the time from the request to the response, without the time to connect.
 * After a timeout or a broken connection, the response is undefined and the RTT is infinite.
 */
type Done = (answer: ScrapeAnswer | undefined, rttUs: number) => void;

interface InFlightScrape {
  readonly done: Done;
  sentUs: number;
}

/**
 * Scrapes one member's /metrics over the simulated network, so that a scrape suffers from the same delays and losses as other traffic.
 *
 * The connection stays open (HTTP keep-alive) until a scrape fails.
 *
 * Model: the forecaster starts its next scrape on time even if the member has not yet responded to the previous one. Prometheus
 * first waits for the response or for the scrape timeout, which is at most one scrape interval.
 */
export class Scraper {
  private readonly parts: ScraperParts;
  private end: End | undefined = undefined;
  private dialling = false;
  private readonly inFlight = new Map<number, InFlightScrape>();
  private nextId = 1;

  constructor(parts: ScraperParts) {
    this.parts = parts;
  }

  scrape(done: Done): void {
    const id = this.nextId++;
    this.inFlight.set(id, { done, sentUs: this.parts.simulator.nowUs });
    if (this.end !== undefined) this.send(this.end, id);
    else this.dial();
    this.parts.simulator.schedule(this.parts.timeoutUs, this.onTimeout, id);
  }

  private send(end: End, id: number): void {
    end.send({ id, method: this.parts.method ?? 'GET' }, SCRAPE_REQUEST_BYTES);
  }

  private readonly onTimeout = (id: number): void => {
    if (!this.inFlight.has(id)) return;
    this.end?.close();
    this.end = undefined;
    this.finish(id, undefined);
  };

  private dial(): void {
    if (this.dialling) return;
    this.dialling = true;
    const { network, from, to, timeoutUs } = this.parts;
    network.dial<ScrapeRequest, ScrapeAnswer>({
      from,
      to,
      port: 'metrics',
      roundTrips: 1,
      timeoutUs,
      opened: (end) => {
        this.dialling = false;
        this.end = end;
        end.onMessage = (answer) => this.finish(answer.id, answer);
        end.onClose = () => {
          if (this.end !== end) return;
          this.end = undefined;
          this.failAll();
        };
        for (const [id, scrape] of this.inFlight) {
          scrape.sentUs = this.parts.simulator.nowUs;
          this.send(end, id);
        }
      },
      failed: () => {
        this.dialling = false;
        this.failAll();
      },
    });
  }

  private failAll(): void {
    for (const id of [...this.inFlight.keys()]) this.finish(id, undefined);
  }

  private finish(id: number, answer: ScrapeAnswer | undefined): void {
    const scrape = this.inFlight.get(id);
    if (scrape === undefined) return;
    this.inFlight.delete(id);
    scrape.done(answer, answer === undefined ? Number.POSITIVE_INFINITY : this.parts.simulator.nowUs - scrape.sentUs);
  }
}

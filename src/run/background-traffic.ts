import type { Stream } from '../engine/index.ts';
import type { EtcdClient } from '../model/client/index.ts';
import type { Cluster } from './cluster.ts';

interface BackgroundSettings {
  readonly putsPerSec: number;
  readonly getsPerSec: number;
  readonly putBytes: { readonly min: number; readonly max: number };
  /** Size of the values that are read. */
  readonly getBytes: number;
  readonly watchers: number;
}

const KEYS = 50;
/** Each watcher watches one of these prefixes, so that it sees its share of the writes. */
const PREFIXES = ['background/a/', 'background/b/'];
const READ_PREFIX = 'small/';
const WATCH_AFTER_US = 1_000_000;
const DEADLINE_US = 20_000_000;

/** Constant open-loop traffic: create-or-update transactions, linearizable gets and watches. */
export class BackgroundTraffic {
  private readonly cluster: Cluster;
  private readonly client: EtcdClient;
  private readonly operationDraws: Stream;
  private readonly arrivalDraws: Stream;
  private settings: BackgroundSettings;
  private putCount = 0;

  constructor(cluster: Cluster, settings: BackgroundSettings) {
    this.cluster = cluster;
    this.settings = settings;
    const { streams } = cluster.simulator;
    this.operationDraws = streams.stream('forecast/background/operations');
    this.arrivalDraws = streams.stream('forecast/background/arrivals');
    const program = cluster.programs[0]!;
    this.client = program.newClient('background');
    for (let i = 0; i < settings.watchers; i++) {
      const key = PREFIXES[i % PREFIXES.length]!;
      const client = program.newClient(`watcher${i + 1}`);
      // The range of all keys that begin with "a/" ends at "a0", since "0" follows "/".
      const watch = (): void => void client.watch({ key, rangeEnd: `${key.slice(0, -1)}0` }, { events() {} });
      // Wait until every member is connected. Otherwise all watches would go to the first one.
      client.dial(() => cluster.simulator.schedule(WATCH_AFTER_US, watch, undefined));
    }
  }

  start(): void {
    for (let i = 0; i < KEYS; i++) this.put(READ_PREFIX + i, this.settings.getBytes);
    this.nextPut();
    this.nextGet();
  }

  /** Takes effect with the next arrival. */
  set rates({ putsPerSec, getsPerSec }: { putsPerSec: number; getsPerSec: number }) {
    this.settings = { ...this.settings, putsPerSec, getsPerSec };
  }

  private nextPut(): void {
    this.atNextArrival(this.settings.putsPerSec, () => {
      const { min, max } = this.settings.putBytes;
      const prefix = this.operationDraws.pickFrom(PREFIXES);
      this.put(prefix + this.operationDraws.below(KEYS), min + this.operationDraws.below(max - min + 1));
      this.nextPut();
    });
  }

  private nextGet(): void {
    this.atNextArrival(this.settings.getsPerSec, () => {
      this.client.request({ kind: 'range', key: READ_PREFIX + this.operationDraws.below(KEYS) }, () => {}, DEADLINE_US);
      this.nextGet();
    });
  }

  private put(key: string, sizeBytes: number): void {
    const success = [{ kind: 'put', key, value: { text: `${++this.putCount}`, sizeBytes } }] as const;
    this.client.request({ kind: 'txn', compares: [], success, failure: [] }, () => {}, DEADLINE_US);
  }

  private atNextArrival(ratePerSec: number, run: () => void): void {
    const { simulator } = this.cluster;
    simulator.schedule(Math.round((1e6 / ratePerSec) * this.arrivalDraws.exponential()), run, undefined);
  }
}

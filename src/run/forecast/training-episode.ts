/*
 * The settings of the data sets that train a classifier to tell a leader's state from its metrics: idle, delayed, overloaded, or
 * both.
 *
 * A *training episode* is a period with one known state, and a *session* is a series of them on one cluster. Light
 * background traffic runs all the time; an overload adds many clients that read one large value. "The thesis" is the study
 * whose experiment etcdsim reproduces. Names that end in `S` are in seconds.
 */

import type { LeaderCondition } from '../../model/forecast/features.ts';

/** A fault other than a delay or an overload of the leader; `none` for an episode with one of the four ordinary states. */
export type Regime = 'none' | 'slow-disk' | 'lossy-link' | 'follower-delay' | 'follower-overload' | 'moving-leader';

export interface TrainingEpisode {
  readonly episode: number;
  /** The label that a classifier should predict. It holds as long as the leader does not change. */
  readonly state: LeaderCondition;
  readonly regime: Regime;
  /** Seconds since the start of the session. */
  readonly startS: number;
  readonly endS: number;
  /** The egress delay of the affected member; 0 for none. */
  readonly delayMs: number;
  /** The number of clients of the overload, and of concurrent requests per client; 0 without an overload. */
  readonly clients: number;
  readonly inFlight: number;
  /** The rates of the background traffic. */
  readonly putsPerSec: number;
  readonly getsPerSec: number;
}

/** A range to draw whole numbers from uniformly, both ends included. */
export interface IntegerRange {
  readonly min: number;
  readonly max: number;
}

/** How the episodes of a data set are drawn and observed. */
export interface TrainingSetting {
  readonly name: string;
  readonly summary: string;
  /** Name of the scenario that describes the cluster. */
  readonly scenario: string;
  readonly durationS: IntegerRange;
  readonly delayMs: IntegerRange;
  readonly clients: IntegerRange;
  /** Connections that the clients of an overload share; one per client if left out. */
  readonly connections?: number;
  readonly inFlight: IntegerRange;
  /** Gets per client of an overload; 0 means until the episode ends. */
  readonly readsPerClient: number;
  /** The size of the value that an overload reads. */
  readonly valueBytes: number;
  /** This and the next four fields describe the background traffic. */
  readonly putsPerSec: IntegerRange;
  readonly getsPerSec: IntegerRange;
  readonly putBytes: IntegerRange;
  readonly getBytes: number;
  readonly watchers: number;
  readonly scrapeIntervalS: number;
  /** The window over which rates are computed from the scraped counters. */
  readonly windowS: number;
  /** Number of consecutive episodes on one cluster. */
  readonly episodesPerSession: number;
  readonly episodes: number;
  /** The regimes that the episodes draw from. If empty, they draw from the four ordinary states. */
  readonly regimes: readonly Regime[];
}

const RECORDED: TrainingSetting = {
  name: 'recorded',
  summary: 'episodes of 40-60 s with 20-200 clients and a scrape every second, as in our recording of real etcd',
  scenario: 'forecast-recorded',
  durationS: { min: 40, max: 60 },
  delayMs: { min: 100, max: 400 },
  clients: { min: 20, max: 200 },
  inFlight: { min: 1, max: 2 },
  readsPerClient: 0,
  valueBytes: 700_000,
  putsPerSec: { min: 10, max: 30 },
  getsPerSec: { min: 15, max: 25 },
  putBytes: { min: 400, max: 1000 },
  getBytes: 100,
  watchers: 6,
  scrapeIntervalS: 1,
  windowS: 5,
  episodesPerSession: 8,
  episodes: 96,
  regimes: [],
};

const THESIS: TrainingSetting = {
  name: 'thesis',
  summary: 'episodes of 5 minutes with 1000 clients, 100 reads per client and a scrape every 5 s',
  scenario: 'forecast-thesis',
  durationS: { min: 300, max: 300 },
  // The thesis says "a large delay" without a number.
  delayMs: { min: 200, max: 400 },
  clients: { min: 1000, max: 1000 },
  // As in etcd's performance guide: --conns=100 --clients=1000 range --consistency=l --total=100000.
  connections: 100,
  inFlight: { min: 1, max: 1 },
  readsPerClient: 100,
  valueBytes: 700_000,
  // A small idle control plane: the leases of kubelet, controller manager and scheduler, and their readers. The rates hardly
  // differ between episodes. If each episode had its own rate, trees would memorise episodes instead of learning states.
  putsPerSec: { min: 5, max: 7 },
  getsPerSec: { min: 5, max: 7 },
  putBytes: { min: 400, max: 1000 },
  getBytes: 1000,
  watchers: 6,
  scrapeIntervalS: 5,
  windowS: 5,
  episodesPerSession: 4,
  episodes: 24,
  regimes: [],
};

export const TRAINING_SETTINGS: readonly TrainingSetting[] = [
  THESIS,
  RECORDED,
  {
    ...RECORDED,
    name: 'regimes',
    summary: 'other kinds of faults, about as severe as those of `recorded`',
    episodes: 40,
    regimes: ['slow-disk', 'lossy-link', 'follower-delay', 'follower-overload', 'moving-leader'],
  },
];

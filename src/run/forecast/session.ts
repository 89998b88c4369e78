/*
 * Simulates one session of training data for a classifier of the leader's state (idle, delayed, overloaded, or both).
 *
 * A *session* is a series of training episodes on one cluster. An episode's faults affect one member, the *target*. Its
 * *regime* names any unusual fault, such as a slow disk. Each scrape of the leader gives one labelled row, whose features
 * are rates over the *window* that ends with that scrape. Names that end in `S` are in seconds.
 */

import { invariant } from '../../engine/index.ts';
import type { Member } from '../../model/etcd/index.ts';
import { moveLeader } from '../../model/faults/move-leader.ts';
import { slowDisk } from '../../model/faults/slow-disk.ts';
import type { Features, LeaderCondition } from '../../model/forecast/features.ts';
import { Observations } from '../../model/observations.ts';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { BackgroundTraffic } from '../background-traffic.ts';
import { Cluster } from '../cluster.ts';
import { OverloadTool } from '../overload-tool.ts';
import { settle } from '../settle.ts';
import { Monitor, monitorHost } from './monitor.ts';
import type { RecordingSession } from './plan.ts';
import type { TrainingEpisode, TrainingSetting } from './training-episode.ts';

/** One scrape of the leader in an episode. */
export interface WindowRow {
  readonly episode: TrainingEpisode;
  /** Seconds since the start of the session. */
  readonly timeS: number;
  /** 1-based, as the members' ids. */
  readonly leader: number;
  /** The affected member. */
  readonly target: number;
  /** Seconds since the start of the episode. */
  readonly sinceChangeS: number;
  /** The leader's true state: idle if the affected member no longer leads. */
  readonly state: LeaderCondition;
  /** The leader and its state were the same over the whole window. */
  readonly steady: boolean;
  /** Undefined if a scrape at either end of the window failed. */
  readonly features: Features | undefined;
}

export type SessionResult = ReturnType<typeof runSession>;

/** How often leadership moves in the regime `moving-leader`, s. */
const MOVE_INTERVAL_SEC = 15;
/** Extra time per fsync in the regime `slow-disk`, µs. */
const SLOW_DISK_US = 150_000;
/** Share of lost packets in the regime `lossy-link`. */
const LOSS_RATIO = 0.05;

/** Runs a session's episodes on a new cluster, and returns one row per scrape. */
export function runSession(
  scenario: ResolvedScenario,
  setting: TrainingSetting,
  { number, episodes }: RecordingSession,
  seed: string,
) {
  // Start the cluster, wait for its first leader, and then start the background traffic and the scrapes.
  let leaderChanges = 0;
  const observations = new Observations();
  observations.subscribe('roles', ({ kind }) => {
    if (kind === 'became-leader') leaderChanges++;
  });
  const cluster = new Cluster(scenario, `${seed}/${setting.name}/${number}`, { observations });
  const { simulator } = cluster;
  const overload = new OverloadTool(cluster, scenario);
  const monitor = new Monitor(cluster, monitorHost(scenario), setting.scrapeIntervalS * 1e6);
  invariant(settle(cluster, undefined), 'a cluster without trouble must get a leader', {});
  leaderChanges = 0;
  const startUs = simulator.nowUs;
  const atSecond = (seconds: number): number => startUs + Math.round(seconds * 1e6);
  const { putsPerSec, getsPerSec } = episodes[0]!;
  const background = new BackgroundTraffic(cluster, { ...setting, putsPerSec, getsPerSec });
  background.start();
  overload.prepare(setting.valueBytes, () => {});
  monitor.start();

  // Run the episodes in turn, and note the leader at each scrape.
  const scrapes: {
    readonly episode: TrainingEpisode;
    readonly timeS: number;
    readonly leader: number;
    target: number;
  }[] = [];
  /** The successful gets, the errors and the mean latency of each episode's overload. */
  const records: { episode: TrainingEpisode; gets: number; errors: number; meanMs: number }[] = [];
  for (const episode of episodes) {
    simulator.run(atSecond(episode.startS));
    background.rates = episode;
    const target = targetOf(cluster, episode);
    const before = { ...overload.record };
    const undo = inject(cluster, overload, target, episode, setting);
    const { scrapeIntervalS } = setting;
    const firstScrapeSec = (Math.floor(episode.startS / scrapeIntervalS) + 1) * scrapeIntervalS;
    for (let timeS = firstScrapeSec; timeS < episode.endS; timeS += scrapeIntervalS) {
      // Stop just before the scrape to see who leads at that moment.
      simulator.run(atSecond(timeS) - 1);
      scrapes.push({ episode, timeS, leader: cluster.leader?.id ?? target.id, target: target.id });
    }
    simulator.run(atSecond(episode.endS));
    undo();
    const gets = overload.record.gets - before.gets;
    records.push({
      episode,
      gets,
      errors: overload.record.errors - before.errors,
      meanMs: gets === 0 ? 0 : (overload.record.totalUs - before.totalUs) / gets / 1000,
    });
  }
  // The responses to the last scrapes are still in flight.
  simulator.run(simulator.nowUs + 5e6);

  // Label each scrape, and compute its features.
  const { windowS } = setting;
  const rows = scrapes.map(({ episode, timeS, leader, target }, i): WindowRow => {
    const sinceChangeS = timeS - episode.startS;
    const inWindow = scrapes.slice(0, i).filter((scrape) => scrape.timeS >= timeS - windowS);
    return {
      episode,
      timeS,
      leader,
      target,
      sinceChangeS,
      state: leader === target ? stateOfTarget(episode) : 0,
      steady: sinceChangeS >= windowS && inWindow.every((scrape) => scrape.leader === leader),
      features: monitor.ratesAt(leader, atSecond(timeS), windowS * 1e6),
    };
  });
  return {
    session: number,
    rows,
    records,
    leaderChanges,
    failedScrapes: monitor.failedScrapes,
    events: simulator.eventCount,
  };
}

/** 0 idle, 1 delayed, 2 overloaded, 3 both. */
function stateOfTarget({ delayMs, clients }: TrainingEpisode): LeaderCondition {
  return ((delayMs > 0 ? 1 : 0) + (clients > 0 ? 2 : 0)) as LeaderCondition;
}

/** The affected member: the leader, or a follower in the `follower-*` regimes. */
function targetOf({ leader, members }: Cluster, { regime }: TrainingEpisode): Member {
  const leading = leader ?? members[0]!;
  if (regime !== 'follower-delay' && regime !== 'follower-overload') return leading;
  return members.find((member) => member !== leading)!;
}

/** Injects the episode's fault. @returns a function that ends it */
function inject(
  cluster: Cluster,
  overload: OverloadTool,
  target: Member,
  { regime, delayMs, clients, inFlight }: TrainingEpisode,
  { readsPerClient, connections = clients }: TrainingSetting,
): () => void {
  const { simulator, members } = cluster;
  const undos: (() => void)[] = [];
  if (delayMs > 0)
    undos.push(cluster.network.disturbEgress(target.address.host, { delayUs: delayMs * 1000, jitterUs: 0 }));
  if (clients > 0) undos.push(overload.start(target.name, { clients, connections, inFlight, count: readsPerClient }));
  if (regime === 'slow-disk') undos.push(slowDisk.inject(cluster, target, { factor: 1, extraUs: SLOW_DISK_US })!);
  if (regime === 'lossy-link')
    undos.push(cluster.network.disturbEgress(target.address.host, { lossRatio: LOSS_RATIO }));
  if (regime === 'moving-leader') {
    let moving = true;
    const move = (): void => {
      if (!moving) return;
      const next = members[(members.indexOf(cluster.leader ?? target) + 1) % members.length]!;
      moveLeader.inject(cluster, next, {});
      simulator.schedule(MOVE_INTERVAL_SEC * 1e6, move, undefined);
    };
    simulator.schedule(MOVE_INTERVAL_SEC * 1e6, move, undefined);
    undos.push(() => {
      moving = false;
    });
  }
  return () => {
    for (const undo of undos) undo();
  };
}

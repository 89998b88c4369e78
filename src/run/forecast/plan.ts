/*
 * Plans a data set for training a classifier of the leader's state (idle, delayed, overloaded, or both).
 *
 * A *session* is a series of training episodes on one cluster. A *regime* is another kind of fault, such as a slow disk,
 * that an episode can have instead. Names that end in `S` are in seconds.
 */

import { type Stream, Streams } from '../../engine/index.ts';
import type { LeaderCondition } from '../../model/forecast/features.ts';
import type { IntegerRange, Regime, TrainingEpisode, TrainingSetting } from './training-episode.ts';

export interface RecordingSession {
  readonly number: number;
  readonly episodes: readonly TrainingEpisode[];
}

/** What a classifier should say about the leader in each regime: 0 idle, 1 network delay, 2 overload, 3 both. */
const STATE_OF: Readonly<Record<Regime, LeaderCondition>> = {
  none: 0,
  'slow-disk': 0,
  'lossy-link': 0,
  'follower-delay': 0,
  'follower-overload': 0,
  'moving-leader': 2,
};
/** Quiet time before the first episode, in which the value that the load reads is written. */
export const LEAD_IN_SEC = 10;

/**
 * Draws all episodes of a data set.
 *
 * Each group of four episodes has every state once, in random order, so that no state is rare. Regimes take turns in the
 * same way. A session's draws depend only on its number and the seed.
 */
export function planSessions(setting: TrainingSetting, episodes: number, seed: string): RecordingSession[] {
  const streams = new Streams(`${seed}/forecast/${setting.name}`);
  const sessions: RecordingSession[] = [];
  for (let number = 0; number * setting.episodesPerSession < episodes; number++) {
    const draws = streams.stream(`session${number}`);
    const first = number * setting.episodesPerSession;
    const count = Math.min(setting.episodesPerSession, episodes - first);
    let endS = LEAD_IN_SEC;
    const planned = drawKinds(setting.regimes, count, draws).map((kind, i): TrainingEpisode => {
      const startS = endS;
      endS += drawWithin(setting.durationS, draws);
      return { ...drawEpisode(setting, kind, draws), episode: first + i, startS, endS };
    });
    sessions.push({ number, episodes: planned });
  }
  return sessions;
}

type Kind = Pick<TrainingEpisode, 'state' | 'regime'>;

function drawKinds(regimes: readonly Regime[], count: number, draws: Stream): Kind[] {
  const states = ([0, 1, 2, 3] as const).map((state): Kind => ({ state, regime: 'none' }));
  const round = regimes.length === 0 ? states : regimes.map((regime) => ({ state: STATE_OF[regime], regime }));
  const kinds: Kind[] = [];
  while (kinds.length < count) kinds.push(...draws.shuffled(round));
  return kinds.slice(0, count);
}

function drawEpisode(setting: TrainingSetting, { state, regime }: Kind, draws: Stream) {
  // All values are drawn even if they are not needed, so that episodes of different states differ in nothing else.
  const delayMs = Math.round(drawWithin(setting.delayMs, draws) / 10) * 10;
  const clients = drawWithin(setting.clients, draws);
  const inFlight = drawWithin(setting.inFlight, draws);
  const delayed = state === 1 || state === 3 || regime === 'follower-delay';
  const loaded = state === 2 || state === 3 || regime === 'follower-overload';
  return {
    state,
    regime,
    delayMs: delayed ? delayMs : 0,
    clients: loaded ? clients : 0,
    inFlight: loaded ? inFlight : 0,
    putsPerSec: drawWithin(setting.putsPerSec, draws),
    getsPerSec: drawWithin(setting.getsPerSec, draws),
  };
}

function drawWithin({ min, max }: IntegerRange, draws: Stream): number {
  return min + draws.below(max - min + 1);
}

import { commandCache } from '../../../host/cache/cache.ts';
import { simulate } from '../../../host/jobs/simulate.ts';
import { leaderChangesSinceStart } from '../../../run/measuring/meters/leader-changes.ts';
import { timesText } from '../../../words/number.ts';
import type { ImportedCluster } from '../imported.ts';

/** Election timeouts are random, so one stall may cost an election or not. This many seeds are tried at most. */
const MAX_SEEDS = 10;

/** How a replay of the logs' incident went. */
export interface Replayed {
  /** The first seed with which the leader changes as often as in the logs; undefined if there is none. */
  readonly seed: number | undefined;
  /** The number of leader changes with each seed that was tried, from seed 1 on. */
  readonly leaderChanges: readonly number[];
}

/** Simulates the imported incident with seeds 1, 2, ... until the leader changes as often as in the logs. */
export async function runReplay({ text, replay }: ImportedCluster): Promise<Replayed> {
  const leaderChanges: number[] = [];
  while (leaderChanges.length < MAX_SEEDS && !leaderChanges.includes(replay!.leaderChanges)) {
    const set = [{ path: 'seed', value: String(leaderChanges.length + 1) }];
    const task = { text, fileName: 'the imported cluster', set, plugIns: [], replication: 0 };
    const { count } = await simulate(
      task,
      {
        // Part of the cache key.
        about: ['replay'],
        observe:
          () =>
          ({ result }) => ({ count: leaderChangesSinceStart(result.metrics)! }),
      },
      { cache: commandCache() },
    );
    leaderChanges.push(count);
  }
  return { seed: leaderChanges.indexOf(replay!.leaderChanges) + 1 || undefined, leaderChanges };
}

export function replayText({ seed, leaderChanges }: Replayed, loggedChanges: number): string {
  const often = (count: number): string => (count === 0 ? 'never' : timesText(count));
  if (seed === undefined) {
    const [min, max] = [Math.min(...leaderChanges), Math.max(...leaderChanges)];
    const replayed = min === max ? often(max) : `${min} to ${max} times`;
    return `The replay differs from the logs: the leader changes ${replayed} with ${MAX_SEEDS} seeds, and ${often(loggedChanges)} there. An assumption above may be wrong.`;
  }
  const chosen =
    seed === 1
      ? ''
      : ` That depends on chance: it holds for seed ${seed}, which the file uses, but not for any lower seed.`;
  return `In the replay, the leader ${loggedChanges === 0 ? 'does not change' : `changes ${often(loggedChanges)}`}, as in the logs.${chosen}`;
}

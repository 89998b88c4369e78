import type { Stream } from '../../../engine/index.js';
import type { ScheduleConstraints } from '../members/random-schedule.js';
import type { CoreSchedule, CoreSettings } from './schedule.js';

/** What a user has chosen for the runs of the core. */
export interface CoreSearch {
  readonly constraints?: ScheduleConstraints;
}

/** Draws a cluster. Its steps are drawn while it runs, since they depend on the messages that it sends. */
export function drawCluster(
  draws: Stream,
  { constraints = {} }: CoreSearch,
  fixed = coreSettingsOf(constraints),
): CoreSchedule {
  const spares = fixed.spares ?? draws.pickFrom([0, 0, 0, 1, 2]);
  const settings: CoreSettings = {
    voters: draws.pickFrom([3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 2, 1]),
    spares,
    learners: draws.below(spares + 1),
    electionTicks: 3,
    preVote: draws.chance(1 / 3),
    checkQuorum: draws.chance(1 / 3),
    asyncWrites: draws.chance(1 / 3),
    maxInflight: draws.pickFrom([1, 2, 64]),
    maxMessageBytes: draws.pickFrom([1, 1, 40, 1_048_576]),
    ...fixed,
  };
  const schedule = { level: 'core', seed: draws.below(1e9), settings, steps: [] } as const;
  if (!draws.chance(0.25)) return schedule;
  return {
    ...schedule,
    healsWithout: settings.voters >= 3 && draws.chance(0.5) ? 1 + draws.below(settings.voters) : 0,
  };
}

/** Delays and timeouts mean nothing to the core, which tries every timing. */
function coreSettingsOf({ settings = {} }: ScheduleConstraints): Partial<CoreSettings> {
  const shared = ['voters', 'spares', 'names', 'variant', 'preVote', 'checkQuorum', 'maxInflight', 'maxMessageBytes'];
  return Object.fromEntries(Object.entries(settings).filter(([name]) => shared.includes(name)));
}

/*
 * A schedule's seed decides its races, and any correction of the model decides them anew. So a test that needs a certain course of
 * events looks for a seed that has it, instead of pinning one.
 */

const MAX_SEEDS = 500;

/**
 * The schedule with the first seed, counted from its own, whose run `reaches` the situation that a test is about.
 *
 * @throws if there is none, which means that the test needs new steps
 */
export function withSeedThat<Schedule extends { readonly seed: number }>(
  schedule: Schedule,
  reaches: (reseeded: Schedule) => boolean,
): Schedule {
  for (let i = 0; i < MAX_SEEDS; i++) {
    const reseeded = { ...schedule, seed: schedule.seed + i };
    if (reaches(reseeded)) return reseeded;
  }
  throw new Error(`the schedule no longer reaches its situation with any of ${MAX_SEEDS} seeds from ${schedule.seed}`);
}

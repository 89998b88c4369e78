// Measures how close unchanged etcd comes to a false alarm of liveness in `etcdsim check` on long links.
//
//   node scripts/liveness-margin.ts [--seed TEXT] [--schedules N]
//
// The slowest healthy recoveries follow a power cut in etcd 3.5.15, where only TCP's keepalive ends a dead stream. So the script
// draws schedules as a search does, and runs only those with such a power cut: N for each delay (default: 300).
// A run fails only if it also misses the *longer limit* of its repetition, so each wait is given as a fraction of that limit.
// The exit code is 1 if any run has a violation.

import { parseArgs } from 'node:util';
import { Stream } from '../src/engine/index.ts';
import { drawSchedule } from '../src/search/members/random-schedule.ts';
import { runSchedule } from '../src/search/members/run.ts';
import { hasFault, type Schedule } from '../src/search/members/schedule.ts';
import { LONGER_LIMIT_FACTOR } from '../src/search/slow-recovery.ts';

const DELAYS_MS = [50, 90, 150, 300];

/** Yields the drawn schedules that cut the power in etcd 3.5.15, which is the release of a schedule that names none. */
function* riskySchedules(seed: string, delayMs: number): Generator<Schedule, never> {
  for (let draw = 1; ; draw++) {
    const schedule = drawSchedule(new Stream(`${seed}/${delayMs}/${draw}`), { settings: { delayMs } });
    if (schedule.settings.release === undefined && hasFault(schedule.steps, 'power-off')) yield schedule;
  }
}

type Margin = Record<'violations' | 'slowRuns' | 'longestFraction', number>;

function measure(delayMs: number, { seed, count }: { seed: string; count: number }): Margin {
  const result = { violations: 0, slowRuns: 0, longestFraction: 0 };
  const schedules = riskySchedules(seed, delayMs);
  for (let i = 0; i < count; i++) {
    const schedule = schedules.next().value;
    const { violation, waits = [], slowWait } = runSchedule(schedule);
    if (violation !== undefined) {
      result.violations++;
      console.error(`violated: ${violation.property}: ${violation.text}\n${JSON.stringify(schedule)}`);
      continue;
    }
    if (slowWait !== undefined) result.slowRuns++;
    const fractions = waits.map(({ waitedUs, limitUs }) => waitedUs / (LONGER_LIMIT_FACTOR * limitUs));
    result.longestFraction = Math.max(result.longestFraction, ...fractions);
  }
  return result;
}

const options = { seed: { type: 'string', default: '1' }, schedules: { type: 'string', default: '300' } } as const;
const { seed, schedules } = parseArgs({ options }).values;
const count = Number(schedules);
if (!Number.isInteger(count) || count < 1) {
  console.error(`error: --schedules ${schedules}: expected a whole number from 1`);
  process.exit(2);
}

console.log('| one-way delay | schedules | violations | slow recoveries | longest wait / longer limit |');
console.log('|---|---|---|---|---|');
for (const delayMs of DELAYS_MS) {
  const { violations, slowRuns, longestFraction } = measure(delayMs, { seed, count });
  console.log(`| ${delayMs} ms | ${count} | ${violations} | ${slowRuns} | ${longestFraction.toFixed(2)} |`);
  if (violations > 0) process.exitCode = 1;
}

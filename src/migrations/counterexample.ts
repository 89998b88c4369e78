/*
 * Upgrades the *counterexamples* of earlier releases: files with a *schedule* (the settings and steps of one run of `etcdsim check`)
 * that violated a property. Each fault of a schedule has an `action` with `options`, and may wait for a member's event, which
 * `after.step` names.
 */

import { faults } from '../model/faults/index.ts';

type Data = Readonly<Record<string, unknown>>;

/** Current event names by their old names. Files of the first format have the old (commit 123462c4) or current ones (b9bc0c0). */
const RENAMED_EVENTS: Readonly<Record<string, string>> = {
  'vote-persisted': 'vote-stored',
  'log-append': 'entries-stored',
  'commit-advanced': 'committed',
  'config-applied': 'configured',
  'snapshot-installed': 'snapshot-stored',
  restart: 'started',
};

/** Converts a counterexample of an earlier format to `currentFormat`. Anything unexpected is left for the validation that follows. */
export function upgradeCounterexample(stored: unknown, currentFormat: string): unknown {
  const { format, schedule } = Object(stored);
  const number = /^etcdsim-counterexample-([1-9]|10)$/.exec(format)?.[1];
  if (number === undefined) return stored;
  if (!Array.isArray(schedule?.steps)) return { ...Object(stored), format: currentFormat };

  const { edition = 1, ...upgraded } = schedule;
  if (number === '1') upgraded.steps = upgraded.steps.map(currentStep);
  // `edition` numbered the rules of the check. Under the first, up to etcdsim 1.3, complete members had no precaution against torn writes.
  if (Number(number) < 9 && edition === 1 && !('level' in upgraded)) upgraded.without = ['store-commit-first'];
  return { ...Object(stored), format: currentFormat, schedule: upgraded };
}

function currentStep(step: Data): Data {
  const { after, action, options } = Object(step) as Data;
  const eventName = Object(after).step;
  return {
    ...step,
    ...(Object.hasOwn(RENAMED_EVENTS, String(eventName)) && {
      after: { ...Object(after), step: RENAMED_EVENTS[eventName] },
    }),
    ...(options !== undefined && { options: withUnits(String(action), Object(options)) }),
  };
}

/** Adds the unit to durations, which the first format stored as numbers of microseconds. */
function withUnits(action: string, options: Data): Data {
  const declared = faults.find(({ name }) => name === action)?.options ?? {};
  const entries = Object.entries(options).map(([name, value]) => {
    const isBare = declared[name]?.type === 'duration' && typeof value === 'number';
    return [name, isBare ? `${value}us` : value];
  });
  return Object.fromEntries(entries);
}

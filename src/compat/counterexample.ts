/*
 * Upgrades *counterexamples* of the first release: files with a schedule of faults that violated a safety property. Each step of
 * a schedule has an `action` with `options`, and may wait for a member's event, which `after.step` names.
 */

import { faults } from '../model/faults/index.js';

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

/** Converts the first format to the current one. Anything unexpected is left as it is, for the validation that follows. */
export function fromFirstFormat(counterexample: Data): Data {
  const schedule = Object(counterexample['schedule']) as Data;
  const { steps } = schedule;
  if (!Array.isArray(steps)) return counterexample;
  return { ...counterexample, schedule: { ...schedule, steps: steps.map(currentStep) } };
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

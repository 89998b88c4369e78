import { faults } from '../model/faults/index.js';

type Data = Readonly<Record<string, unknown>>;

/** What 123462c4 called the events that a fault can wait for. b9bc0c0 wrote the same number of the format, with today's names. */
const EARLIER_MOMENTS: Readonly<Record<string, string>> = {
  'vote-persisted': 'vote-stored',
  'log-append': 'entries-stored',
  'commit-advanced': 'committed',
  'config-applied': 'configured',
  'snapshot-installed': 'snapshot-stored',
  restart: 'started',
};

/** A counterexample in the first format, in today's. What it has no place for stays as it is, for the check that follows. */
export function fromFirstFormat(counterexample: Data): Data {
  const schedule = Object(counterexample['schedule']) as Data;
  const { steps } = schedule;
  if (!Array.isArray(steps)) return counterexample;
  return { ...counterexample, schedule: { ...schedule, steps: steps.map(currentStep) } };
}

function currentStep(step: Data): Data {
  const { after, action, options } = Object(step) as Data;
  const moment = Object(after).step;
  return {
    ...step,
    ...(Object.hasOwn(EARLIER_MOMENTS, String(moment)) && {
      after: { ...Object(after), step: EARLIER_MOMENTS[moment] },
    }),
    ...(options !== undefined && { options: withUnits(String(action), Object(options)) }),
  };
}

/** Durations were numbers of microseconds. */
function withUnits(action: string, options: Data): Data {
  const declared = faults.find(({ name }) => name === action)?.options ?? {};
  const entries = Object.entries(options).map(([name, value]) => {
    const isBare = declared[name]?.type === 'duration' && typeof value === 'number';
    return [name, isBare ? `${value}us` : value];
  });
  return Object.fromEntries(entries);
}

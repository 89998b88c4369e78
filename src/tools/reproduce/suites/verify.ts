import { readFileSync } from 'node:fs';
import { REPLICATIONS, rangeOf, rowOf } from '../../../run/verify/agreement.js';
import { allowanceOf } from '../../../run/verify/allowance.js';
import { unitOf, type Values } from '../../../run/verify/observed.js';
import { simulatedValues } from '../../../run/verify/simulated.js';
import { RAW_MEASUREMENTS } from '../measurements.js';
import type { Runs } from '../runs.js';
import type { Measurement, Suite } from '../suite.js';

/** A trial as `scripts/verify-random.mjs` stores it. */
interface StoredTrial {
  readonly name: string;
  /** With the release and the disk that it had. */
  readonly scenario: Readonly<Record<string, unknown>>;
  readonly values: Values;
  readonly conditions: Parameters<typeof allowanceOf>[0];
}

/**
 * Trials of `etcdsim verify` as rows, which are judged as that command judges them.
 *
 * @param calibrated the trials whose disagreement has led to a change. All their rows are calibration.
 */
export function verifiedRows(file: string, calibrated: readonly string[]): Pick<Suite, 'runs' | 'figures'> {
  const trials: readonly StoredTrial[] = JSON.parse(readFileSync(`${RAW_MEASUREMENTS}${file}`, 'utf8'));
  const all = trials.map(({ name: trial, scenario, values, conditions }) => {
    const runs: Runs = {
      scenario: 'reproduce/verify',
      set: Object.fromEntries(Object.entries(scenario).map(([section, value]) => [section, JSON.stringify(value)])),
      replications: REPLICATIONS,
      simulate: (resolved, replication) => [simulatedValues(resolved, replication, allowanceOf(conditions))],
    };
    const figures = Object.entries(values).map(([name, measured]): Measurement => {
      const unit = unitOf(name);
      return {
        name,
        cell: { trial },
        unit,
        measured,
        absolute: unit === 'count' || measured === 0,
        isOneTrial: true,
        role: calibrated.includes(trial) ? 'calibration' : 'validation',
        simulated(results) {
          const simulated = results.values(runs, name);
          const { median, least, most } = rangeOf(simulated);
          return { mean: median, ciLow: least, ciHigh: most, n: simulated.length };
        },
        tolerance: ({ mean, ciLow, ciHigh }) =>
          rowOf(name, measured, { median: mean, least: ciLow, most: ciHigh }).tolerance,
      };
    });
    return { runs, figures };
  });
  return { runs: all.map(({ runs }) => runs), figures: all.flatMap(({ figures }) => figures) };
}

/** Source: `node scripts/verify-random.mjs`, on etcd 3.4.23 and 3.5.30. */
export const verify: Suite = {
  name: 'verify',
  summary: 'random scenarios with one or two faults, each run once on real etcd by etcdsim verify',
  ...verifiedRows('verify/trials.json', ['random-1-04', 'random-1-13', 'random-1-15', 'random-1-21', 'random-1-37']),
  notes: [
    'Each measured value is one trial. The simulated one is the median of 20 runs, and the interval is their range.',
    'Accepted beyond that range: 10 % or 1 ms for latency, 20 % or 1 s for times, 35 % or 10 for counts.',
    'measurements/verify/trials.json has the scenario of each trial.',
  ],
};

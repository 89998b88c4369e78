// Reads the results of the sweeps in results/rules/, with one outcome per combination of axis values.

import { parse } from 'yaml';
import { readJson } from './results.ts';

/** Each outcome has the `axes` of its runs, as in the scenario file, and the mean of each of the `figures`. */
export function outcomesOf(scenario) {
  const outcomes = new Map();
  for (const { cell, metric, mean } of readJson(`rules/${scenario}/sweep.json`)) {
    const key = JSON.stringify(cell);
    if (!outcomes.has(key)) {
      const values = Object.entries(cell).map(([path, text]) => [path, parse(text)]);
      outcomes.set(key, { axes: Object.fromEntries(values), figures: {} });
    }
    outcomes.get(key).figures[metric] = mean;
  }
  return [...outcomes.values()];
}

/** `1.5s` -> 1500 */
export function inMs(duration) {
  const [, value, unit] = /^([\d.]+)(us|ms|s|m)$/.exec(duration);
  return Number(value) * { us: 0.001, ms: 1, s: 1000, m: 60_000 }[unit];
}

/** The outcome whose quantity is closest to `value`. */
export function nearestTo(outcomes, value) {
  const distance = ({ quantity }) => Math.abs(Math.log(quantity / value));
  return outcomes.reduce((best, each) => (distance(each) < distance(best) ? each : best));
}

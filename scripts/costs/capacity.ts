/* Finds the highest load of lists, and of watchers, that a lone leader *carries*: at least 95 % of the work ends while the load lasts. */

import { parseScenario, runScenario } from '../../src/index.ts';
import type { RunTrial } from './cpu-trial.ts';
import { LENGTH_SEC, type Mix, rounded, SET_UP_SEC, scenarioOf, trialOf, WRITES_ALONE } from './mixes.ts';

/** Ten watchers share a connection. */
const WATCHERS_PER_CONNECTION = 10;
const CARRIED_SHARE = 0.95;
/** The search halves the logarithm of its range this often, which leaves 4 % on either side. */
const STEPS = 5;

/** Each `range` is searched at speed 1. */
export const LOADS = {
  lists: {
    range: [30, 300],
    mixOf: (load: number): Mix => ({ ...WRITES_ALONE, listsPerSec: Math.round(load), listedKeys: 300 }),
  },
  watchers: {
    range: [250, 2500],
    mixOf: (load: number): Mix => {
      const connections = Math.round(load / WATCHERS_PER_CONNECTION);
      return { ...WRITES_ALONE, connections, watchers: connections * WATCHERS_PER_CONNECTION };
    },
  },
} as const;
type Load = keyof typeof LOADS;

/** @param endedIn how many lists or watch events of a mix end while it lasts */
function highestLoad(load: Load, speed: number, endedIn: (mix: Mix) => number): number {
  const range = LOADS[load].range.map((end) => end * speed);
  let [low, high] = range;
  for (let step = 0; step < STEPS; step++) {
    const middle = Math.sqrt(low! * high!);
    const mix = LOADS[load].mixOf(middle);
    const offered = LENGTH_SEC * (mix.listsPerSec + mix.watchers * mix.writesPerSec);
    if (endedIn(mix) >= CARRIED_SHARE * offered) low = middle;
    else high = middle;
  }
  if (low === range[0] || high === range[1])
    throw new Error(`the capacity for ${load} is not inside ${range.join('..')}`);
  return rounded(Math.sqrt(low! * high!));
}

export function measureCapacity(runTrial: RunTrial, load: Load, speed: number): number {
  return highestLoad(load, speed, (mix) => runTrial(trialOf(mix, 'pick-leader')).streams[1]!.count);
}

export function simulateCapacity(load: Load, speed: number): number {
  const metric = load === 'lists' ? 'latency_lists_count' : 'watch_event_latency_watchers-m1_count';
  return highestLoad(load, speed, (mix) => {
    const scenario = parseScenario(JSON.stringify(scenarioOf(mix, 'pick-leader', { speed })));
    const { metrics } = runScenario(scenario, { set: { 'stop.after': `${SET_UP_SEC + LENGTH_SEC}s` } }).result;
    return metrics[metric]?.value ?? 0;
  });
}

/*
 * Compares the simulator with real members that each have a CPU quota, under the drawn loads of mixes.ts:
 *
 *     node scripts/costs/compare-mixes.ts speed ETCD      measures a small read, which gives the machine's speed
 *     node scripts/costs/compare-mixes.ts predict SEED    draws the mixes and simulates them; needs a build
 *     node scripts/costs/compare-mixes.ts measure ETCD    runs them on real members; needs root, and resumes if it is interrupted
 *
 * Each step adds to measurements/costs/mixes.json. The last one prints how often the two sides agree.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { median } from 'd3-array';
import { trialsWith } from './cpu-trial.ts';
import { SMALL_READ } from './kinds-of-work.ts';
import { BALANCERS, type Balancer, drawMixes, LENGTH_SEC, type Mix, SET_UP_SEC, scenarioOf, trialOf } from './mixes.ts';

/** The built library. Its types are those of the sources, since the type check needs no build. */
const { parseScenario, runScenario }: typeof import('../../src/index.js') = createRequire(import.meta.url)('etcdsim');

const FILE = join(import.meta.dirname, '../../measurements/costs/mixes.json');

/** The simulated time of a small read at speed 1, in the scenario `reproduce/costs`. */
const SMALL_READ_US = 171;
/** A balancer wins if the other one's median write takes this many times as long. Anything closer is a tie. */
const WINNING_FACTOR = 1.5;
const CPU_TOLERANCE = 0.2;

type Outcomes = Record<Balancer, { readonly writeMedianMs: number; readonly leaderCores: number }>;

interface Comparison {
  readonly smallReadUs: number;
  seed?: string;
  mixes?: (Mix & { readonly predicted: Outcomes; measured?: Outcomes })[];
}

const read = (): Comparison => JSON.parse(readFileSync(FILE, 'utf8'));
const store = (comparison: Comparison): void => writeFileSync(FILE, `${JSON.stringify(comparison, null, 2)}\n`);
const rounded = (value: number): number => Number(value.toPrecision(3));

function byBalancer(
  outcomeOf: (balancer: Balancer) => readonly [writeMedianMs: number, leaderCores: number],
): Outcomes {
  const entries = BALANCERS.map((balancer) => {
    const [writeMedianMs, leaderCores] = outcomeOf(balancer).map(rounded);
    return [balancer, { writeMedianMs, leaderCores }];
  });
  return Object.fromEntries(entries);
}

function measureSpeed(etcd: string): void {
  const runTrial = trialsWith(etcd);
  const trial = { lengthMs: 700, streams: [{ ...SMALL_READ, previousValues: false }] };
  const outcomes = Array.from({ length: 5 }, () => runTrial(trial));
  // A follower is idle meanwhile.
  store({ smallReadUs: rounded(median(outcomes, ({ cpuUs, streams }) => (cpuUs[0] - cpuUs[1]) / streams[0]!.count)!) });
}

function predict(seed: string): void {
  const { smallReadUs } = read();
  const mixes = drawMixes(seed, smallReadUs).map((mix) => {
    const predicted = byBalancer((balancer) => {
      const scenario = parseScenario(JSON.stringify(scenarioOf(mix, balancer, SMALL_READ_US / smallReadUs)));
      const { metrics } = runScenario(scenario).result;
      const setUp = runScenario(scenario, { set: { 'stop.after': `${SET_UP_SEC}s` } }).result.metrics;
      return [
        metrics['latency_writes_median']!.value,
        (metrics['cpu_m1']!.value - setUp['cpu_m1']!.value) / LENGTH_SEC,
      ];
    });
    return { ...mix, predicted };
  });
  store({ smallReadUs, seed, mixes });
}

function winnerOf(outcomes: Outcomes): Balancer | 'tie' {
  const ratio = outcomes['pick-leader'].writeMedianMs / outcomes['round-robin'].writeMedianMs;
  if (ratio >= WINNING_FACTOR) return 'round-robin';
  return ratio <= 1 / WINNING_FACTOR ? 'pick-leader' : 'tie';
}

function measure(etcd: string): void {
  const comparison = read();
  const runTrial = trialsWith(etcd);
  const agreements = { winner: 0, leaderCpu: 0 };
  for (const mix of comparison.mixes!) {
    mix.measured ??= byBalancer((balancer) => {
      const { streams, cpuUs, seconds } = runTrial(trialOf(mix, balancer));
      return [streams[0]!.medianMs, cpuUs[0] / 1e6 / seconds];
    });
    store(comparison);

    const { predicted, measured } = mix;
    const errors = BALANCERS.map((balancer) => predicted[balancer].leaderCores / measured[balancer].leaderCores - 1);
    if (winnerOf(predicted) === winnerOf(measured)) agreements.winner++;
    if (errors.every((error) => Math.abs(error) <= CPU_TOLERANCE)) agreements.leaderCpu++;
    const errorsText = errors.map((error) => `${Math.round(100 * error)} %`).join(' and ');
    console.log(
      `${mix.name}: predicted ${winnerOf(predicted)}, measured ${winnerOf(measured)}; CPU off by ${errorsText}`,
    );
  }
  console.log(`The winner agrees in ${agreements.winner} mixes, and the leader's CPU time in ${agreements.leaderCpu}.`);
}

const STEPS: Readonly<Record<string, (argument: string) => void>> = { speed: measureSpeed, predict, measure };
const [step = '', argument] = process.argv.slice(2);
if (STEPS[step] === undefined || argument === undefined) {
  console.error('usage: compare-mixes.ts speed ETCD | predict SEED | measure ETCD');
  process.exit(2);
}
STEPS[step](argument);

/*
 * Compares the simulator with real members that each have a CPU quota, under the drawn loads of mixes.ts:
 *
 *     node scripts/costs/compare-mixes.ts speed ETCD      fits the machine's speed to one further mix
 *     node scripts/costs/compare-mixes.ts predict SEED    draws the mixes and simulates them
 *     node scripts/costs/compare-mixes.ts measure ETCD    runs them on real members, and resumes if it is interrupted
 *
 * It needs Go and root. Each step adds to measurements/costs/mixes.json. The last one prints how often the two sides agree.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { median } from 'd3-array';
import { parseScenario, runScenario } from '../../src/index.ts';
import { type TrialOutcome, trialsWith } from './cpu-trial.ts';
import {
  BALANCERS,
  type Balancer,
  CALIBRATION_MIX,
  drawMixes,
  LENGTH_SEC,
  type Mix,
  SET_UP_SEC,
  scenarioOf,
  trialOf,
} from './mixes.ts';

const FILE = join(import.meta.dirname, '../../measurements/costs/mixes.json');

/** The simulated time of a small read at speed 1, in the scenario `reproduce/costs`. */
const SMALL_READ_US = 171;
/** A balancer wins if the other one's median write takes this many times as long. Anything closer is a tie. */
const WINNING_FACTOR = 1.5;
const CPU_TOLERANCE = 0.2;

interface Outcome {
  readonly writeMedianMs: number;
  readonly leaderCores: number;
}
type Outcomes = Record<Balancer, Outcome>;

interface Comparison {
  /** As in `cluster.cpu.speed`. */
  readonly speed: number;
  seed?: string;
  mixes?: (Mix & { readonly predicted: Outcomes; measured?: Outcomes })[];
}

const read = (): Comparison => JSON.parse(readFileSync(FILE, 'utf8'));
const store = (comparison: Comparison): void => writeFileSync(FILE, `${JSON.stringify(comparison, null, 2)}\n`);
const rounded = (value: number): number => Number(value.toPrecision(3));

function byBalancer(outcomeOf: (balancer: Balancer) => Outcome): Outcomes {
  return { 'round-robin': outcomeOf('round-robin'), 'pick-leader': outcomeOf('pick-leader') };
}

function simulated(mix: Mix, balancer: Balancer, speed: number): Outcome {
  const scenario = parseScenario(JSON.stringify(scenarioOf(mix, balancer, speed)));
  const { metrics } = runScenario(scenario).result;
  const setUp = runScenario(scenario, { set: { 'stop.after': `${SET_UP_SEC}s` } }).result.metrics;
  const leaderCores = (metrics['cpu_m1']!.value - setUp['cpu_m1']!.value) / LENGTH_SEC;
  return { writeMedianMs: rounded(metrics['latency_writes_median']!.value), leaderCores: rounded(leaderCores) };
}

function measuredIn({ streams, cpuUs, seconds }: TrialOutcome): Outcome {
  return { writeMedianMs: rounded(streams[0]!.medianMs), leaderCores: rounded(cpuUs[0] / 1e6 / seconds) };
}

/** Finds the speed at which the simulated leader needs as much CPU time for `CALIBRATION_MIX` as the real one. */
function fitSpeed(etcd: string): void {
  const runTrial = trialsWith(etcd);
  const trials = [1, 2, 3].map(() => measuredIn(runTrial(trialOf(CALIBRATION_MIX, 'pick-leader'))));
  const realCores = median(trials, ({ leaderCores }) => leaderCores)!;
  // CPU time is almost inversely proportional to the speed.
  let speed = 4;
  for (let step = 0; step < 4; step++)
    speed *= simulated(CALIBRATION_MIX, 'pick-leader', speed).leaderCores / realCores;
  store({ speed: rounded(speed) });
}

function predict(seed: string): void {
  const { speed } = read();
  const mixes = drawMixes(seed, SMALL_READ_US / speed).map((mix) => ({
    ...mix,
    predicted: byBalancer((balancer) => simulated(mix, balancer, speed)),
  }));
  store({ speed, seed, mixes });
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
    mix.measured ??= byBalancer((balancer) => measuredIn(runTrial(trialOf(mix, balancer))));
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

const STEPS: Readonly<Record<string, (argument: string) => void>> = { speed: fitSpeed, predict, measure };
const [step = '', argument] = process.argv.slice(2);
if (STEPS[step] === undefined || argument === undefined) {
  console.error('usage: compare-mixes.ts speed ETCD | predict SEED | measure ETCD');
  process.exit(2);
}
STEPS[step](argument);

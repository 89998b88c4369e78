/*
 * Compares the simulator with real members under load. N numbers the draw, which is stored in measurements/costs/draw-N.json.
 *
 *     node scripts/costs/compare-mixes.ts speed N ETCD      fits the machine's speed to three light mixes; 1 minute
 *     node scripts/costs/compare-mixes.ts predict N SEED    draws twelve mixes, and simulates them and the other trials
 *     node scripts/costs/compare-mixes.ts measure N ETCD    runs all on real members; 17 minutes, and resumes if interrupted
 *     node scripts/costs/compare-mixes.ts score N           prints how well the two sides agree
 *
 * The real trials need Go, root and an idle machine. Commit the predictions before you measure.
 */

import { LOADS, measureCapacity, simulateCapacity } from './capacity.ts';
import { trialsWith } from './cpu-trial.ts';
import { drawMixes, geometricMean, hasDraw, readDraw, storeDraw } from './draws.ts';
import { BALANCERS, type Mix, measureMix, rounded, simulateMix, WRITES_ALONE } from './mixes.ts';
import { joined, scoreLines } from './score-draw.ts';
import { measureGain, simulateGain, WRITERS } from './writers.ts';

const TRIALS = 2;
const PAIRS_OF_WRITERS = 5;
const LOAD_NAMES = Object.keys(LOADS) as (keyof typeof LOADS)[];

const CALIBRATION_MIXES: readonly Mix[] = [
  { ...WRITES_ALONE, name: 'lists', listsPerSec: 20, listedKeys: 200 },
  { ...WRITES_ALONE, name: 'watchers', watchers: 240, connections: 30 },
  {
    ...WRITES_ALONE,
    name: 'both',
    delayMs: 5,
    listsPerSec: 10,
    listedKeys: 200,
    watchers: 60,
    leases: 300,
    connections: 30,
  },
];

function refuse(reason: string): never {
  console.error(`error: ${reason}`);
  process.exit(2);
}

/** Finds the speed at which the simulated leader needs as much CPU time as the real one, on average over the calibration mixes. */
function fitSpeed(name: string, etcd: string): void {
  if (hasDraw(name)) refuse(`draw ${name} exists; take another number`);
  const runTrial = trialsWith(etcd);
  const calibration = CALIBRATION_MIXES.map((mix) => ({
    ...mix,
    measured: Array.from({ length: TRIALS }, () => measureMix(runTrial, mix, 'pick-leader')),
    afterwards: [],
  }));
  // CPU time is almost inversely proportional to the speed.
  let speed = 2;
  for (let step = 0; step < 4; step++) {
    speed *= geometricMean(
      calibration.map(
        (mix) => simulateMix(mix, 'pick-leader', { speed }).leaderCores / joined(mix.measured).leaderCores,
      ),
    );
  }
  storeDraw(name, { speed: rounded(speed), calibration });
}

function predict(name: string, seed: string): void {
  const draw = readDraw(name);
  const { speed } = draw;
  if (draw.mixes !== undefined) refuse(`draw ${name} already has its predictions`);
  const mixes = drawMixes(seed, speed).map((mix) => ({
    ...mix,
    predicted: {
      'round-robin': simulateMix(mix, 'round-robin', { speed }),
      'pick-leader': simulateMix(mix, 'pick-leader', { speed }),
    },
    measured: { 'round-robin': [], 'pick-leader': [] },
  }));
  const capacities = LOAD_NAMES.map((load) => [load, { predicted: simulateCapacity(load, speed), measured: [] }]);
  const gains = WRITERS.map((writers) => [writers, { predicted: simulateGain(writers, speed), measured: [] }]);
  storeDraw(name, {
    ...draw,
    seed,
    mixes,
    capacities: Object.fromEntries(capacities),
    gains: Object.fromEntries(gains),
  });
}

function measure(name: string, etcd: string): void {
  const draw = readDraw(name);
  const runTrial = trialsWith(etcd);
  const fillUpTo = <T>(count: number, outcomes: T[], what: string, trial: () => T): void => {
    while (outcomes.length < count) {
      console.error(`${what}, trial ${outcomes.length + 1}`);
      outcomes.push(trial());
      storeDraw(name, draw);
    }
  };
  // The trials of a cell are far apart, since the machine's speed drifts.
  for (let count = 1; count <= TRIALS; count++) {
    for (const mix of draw.mixes!) {
      for (const balancer of BALANCERS)
        fillUpTo(count, mix.measured[balancer], `${mix.name}, ${balancer}`, () => measureMix(runTrial, mix, balancer));
    }
    for (const load of LOAD_NAMES)
      fillUpTo(count, draw.capacities![load]!.measured, load, () => measureCapacity(runTrial, load, draw.speed));
  }
  for (const writers of WRITERS) {
    const { measured } = draw.gains![writers]!;
    fillUpTo(PAIRS_OF_WRITERS, measured, `${writers} writers`, () => measureGain(runTrial, writers));
  }
  for (const mix of draw.calibration!)
    fillUpTo(1, mix.afterwards, mix.name, () => measureMix(runTrial, mix, 'pick-leader'));
  score(name);
}

const score = (name: string): void => console.log(scoreLines(readDraw(name)).join('\n'));

const STEPS: Readonly<Record<string, (name: string, argument: string) => void>> = {
  speed: fitSpeed,
  predict,
  measure,
  score,
};
const [step = '', ...operands] = process.argv.slice(2);
if (STEPS[step]?.length !== operands.length) {
  console.error('usage: compare-mixes.ts speed N ETCD | predict N SEED | measure N ETCD | score N');
  process.exit(2);
}
STEPS[step]!(operands[0]!, operands[1]!);

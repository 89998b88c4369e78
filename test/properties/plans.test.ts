/*
 * "This step did that" is true. The test draws plans whose guilty and innocent steps are known by construction, and checks their
 * step-by-step verdicts. A *guilty* step takes the leader or a serving member away, or delays the leader. An *innocent* step works on an
 * almost empty database, or changes nothing that requests depend on.
 *
 * `npm run properties -- 6 test/properties/plans.test.ts` draws 60 fresh plans, and prints the counts.
 */
// @module-tag long

import { range, sum } from 'd3-array';
import { expect, test } from 'vitest';
import { Streams } from '../../src/engine/index.js';
import { stepByStep } from '../analysis/judging/experiments/step-by-step.js';
import { LONG_DEADLINE_MS } from '../set-up/deadlines.js';
import { PROPERTY_SEEDS, PROPERTY_TIMES } from './property.js';

const PLANS_PER_SEED = 10 * PROPERTY_TIMES;

const GUILTY = [
  { action: 'crash', target: 'leader', for: '4s' },
  { action: 'pause', target: 'leader', for: '4s' },
  { action: 'partition', target: 'leader', for: '4s' },
  { action: 'power-off', target: 'follower', for: '5s' },
];
/** No request becomes slow enough to count as damage. */
const ONLY_SLOWS = { action: 'egress-delay', target: 'leader', delay: '35ms', for: '6s' };
const INNOCENT = [
  { action: 'compact', target: 'follower' },
  { action: 'save-snapshot', target: 'follower' },
  { action: 'disarm', target: 'leader' },
  { action: 'clock-jump', target: 'follower', by: '1s' },
];

function drawPlan(seed: string, index: number) {
  const draws = new Streams(seed).stream('plan');
  // Three to six steps, in a drawn order. Every second plan has a step that only slows requests.
  const unordered = [
    ...range(draws.below(2) + 1).map(() => draws.pickFrom(GUILTY)),
    ...range(draws.below(2) + 2).map(() => draws.pickFrom(INNOCENT)),
    ...(index % 2 === 0 ? [ONLY_SLOWS] : []),
  ];
  const steps = range(unordered.length).map(() => unordered.splice(draws.below(unordered.length), 1)[0]!);
  let second = 0;
  const faults = steps.map((step) => {
    second += 8 + draws.below(10);
    return { at: `${second}s`, ...step };
  });

  const isLossy = index % 3 === 0;
  const scenario = {
    name: 'plan',
    seed,
    cluster: { members: draws.pickFrom([3, 3, 5]), disk: 'ssd' },
    network: { members: { egress: { delay: draws.pickFrom(['1ms', '5ms']), ...(isLossy && { loss: '1%' }) } } },
    workload: { kind: 'open-loop', operations: draws.pickFrom(['put', { put: 1, lget: 1 }]), rate: '30/s' },
    faults,
    stop: { after: `${second + 20}s` },
  };
  const guilty = [...steps.keys()].filter((i) => !INNOCENT.some((innocent) => innocent === steps[i]));
  return { text: JSON.stringify(scenario), guilty, stepCount: steps.length };
}

test('a verdict by steps blames no innocent step, and finds most guilty ones', {
  timeout: LONG_DEADLINE_MS * PROPERTY_TIMES,
}, () => {
  const plans = PROPERTY_SEEDS.flatMap((seed) => range(PLANS_PER_SEED).map((i) => drawPlan(`plan-${seed}-${i}`, i)));
  const results = plans.map(({ text, guilty, stepCount }) => {
    const { steps, blamed, cause } = stepByStep(text);
    return {
      isAnswered: steps.length > 0,
      guilty: guilty.length,
      innocent: stepCount - guilty.length,
      missed: guilty.filter((step) => !blamed.includes(step)).map((step) => `step ${step} of ${text}\n${cause}`),
      accused: blamed.filter((step) => !guilty.includes(step)).map((step) => `step ${step} of ${text}\n${cause}`),
    };
  });

  const answers = results.filter(({ isAnswered }) => isAnswered).length;
  const [missed, accused] = [results.flatMap((each) => each.missed), results.flatMap((each) => each.accused)];
  const [guilty, innocent] = [sum(results, (each) => each.guilty), sum(results, (each) => each.innocent)];
  console.info(
    [
      ...missed.map((text) => `missed: ${text}`),
      `${answers} of ${plans.length} plans got an answer; ${missed.length} of ${guilty} guilty steps were missed; ${accused.length} of ${innocent} innocent steps were blamed`,
    ].join('\n'),
  );
  expect(accused).toEqual([]);
  expect(answers).toBeGreaterThanOrEqual(0.9 * plans.length);
  // A verdict that blamed nobody would accuse no innocent step either.
  expect(missed.length).toBeLessThanOrEqual(guilty / 5);
});

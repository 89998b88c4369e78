/*
 * "This step did that" and "this step helped" are true. The tests draw plans in which the role of each step is known by construction, and
 * check their step-by-step verdicts. A third of the plans run on a lossy network.
 *
 * - A *guilty* step takes the leader or a serving member away, or delays the leader.
 * - An *innocent* step works on an almost empty database, or changes nothing that requests depend on.
 * - An *incident* is a guilty step that lasts for good, and its *remedy* is what an operator does about it.
 * - A *needless* step is a remedy that comes when the trouble is over. It may do damage, but cannot help.
 *
 * `npm run properties -- 6 test/properties/plans.test.ts` draws 60 fresh plans for each test, and prints the counts.
 *
 * With `ETCDSIM_TEST_SEED=871010469`, all 120 plans got an answer. Of 60 remedies, 59 got credit, which includes "probably helps". None
 * of the 483 other steps got credit, and none of the 243 innocent steps was blamed. One of the 210 guilty steps was left undecided, because
 * the test's budget of 8,000,000 events ran out.
 */
// @module-tag slow

import { range, sum } from 'd3-array';
import { expect, test } from 'vitest';
import { type Stream, Streams } from '../../src/engine/index.ts';
import { stepByStep } from '../analysis/judging/experiments/step-by-step.ts';
import { LONG_DEADLINE_MS } from '../set-up/deadlines.ts';
import { PROPERTY_SEEDS, PROPERTY_TIMES } from './property.ts';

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

type Fault = Readonly<Record<string, unknown>>;

/** The faults that are due at one time. */
interface Step {
  readonly role: 'guilty' | 'innocent' | 'remedy' | 'needless';
  readonly faults: readonly Fault[];
}

/** Incidents and their remedies, for a cluster with these members. */
function incidentsFor(members: readonly string[]): readonly (readonly [readonly Fault[], readonly Fault[]])[] {
  const majority = members.slice(Math.floor(members.length / 2));
  const moveLeader = { action: 'move-leader', target: 'follower' };
  return [
    [
      majority.map((target) => ({ action: 'crash', target })),
      majority.map((target) => ({ action: 'restart', target })),
    ],
    [
      [{ action: 'pause', target: 'm3' }],
      [{ action: 'change-endpoints', target: 'm1', endpoints: members.filter((name) => name !== 'm3') }],
    ],
    [[{ action: 'partition', target: 'm3' }], [{ action: 'crash', target: 'm3' }]],
    [[{ action: 'power-off', target: 'm3' }], [{ action: 'replace-member', target: 'm3' }]],
    [[{ action: 'egress-delay', target: 'leader', delay: '35ms' }], [moveLeader]],
    [[{ action: 'slow-disk', target: 'leader', extra: '150ms' }], [moveLeader]],
  ];
}

const NEEDLESS = [
  { action: 'restart', target: 'follower' },
  { action: 'move-leader', target: 'follower' },
  { action: 'defragment', target: 'follower' },
];

const step = (role: Step['role'], ...faults: readonly Fault[]): Step => ({ role, faults });

/** Three to six guilty and innocent steps, in a drawn order. Every second plan has a step that only slows requests. */
function drawMaintenance(draws: Stream, index: number): readonly Step[] {
  const unordered = [
    ...range(draws.below(2) + 1).map(() => step('guilty', draws.pickFrom(GUILTY))),
    ...range(draws.below(2) + 2).map(() => step('innocent', draws.pickFrom(INNOCENT))),
    ...(index % 2 === 0 ? [step('guilty', ONLY_SLOWS)] : []),
  ];
  return range(unordered.length).map(() => unordered.splice(draws.below(unordered.length), 1)[0]!);
}

/** An incident, its remedy, and a late step. An innocent step may come in between, and every second plan begins with a needless step. */
function drawRunbook(draws: Stream, index: number, members: readonly string[]): readonly Step[] {
  const [incident, remedy] = draws.pickFrom(incidentsFor(members));
  const innocent = (): Step => step('innocent', draws.pickFrom(INNOCENT));
  const pastTrouble = [step('guilty', draws.pickFrom(GUILTY)), step('needless', draws.pickFrom(NEEDLESS))];
  return [
    ...(index % 2 === 0 ? pastTrouble : []),
    step('guilty', ...incident),
    ...range(draws.below(2)).map(innocent),
    step('remedy', ...remedy),
    innocent(),
  ];
}

/** Draws a plan, and judges it. @returns each step with what the verdict says of it */
function judgePlan(seed: string, index: number, drawSteps: typeof drawRunbook) {
  const draws = new Streams(seed).stream('plan');
  const members = range(draws.pickFrom([3, 3, 5])).map((i) => `m${i + 1}`);
  const steps = drawSteps(draws, index, members);
  let second = 0;
  const faults = steps.flatMap(({ faults }) => {
    second += 8 + draws.below(10);
    return faults.map((fault) => ({ at: `${second}s`, ...fault }));
  });

  const isLossy = index % 3 === 0;
  const text = JSON.stringify({
    name: 'plan',
    seed,
    cluster: { members: members.length, disk: 'ssd' },
    network: { members: { egress: { delay: draws.pickFrom(['1ms', '5ms']), ...(isLossy && { loss: '1%' }) } } },
    workload: { kind: 'open-loop', operations: draws.pickFrom(['put', { put: 1, lget: 1 }]), rate: '30/s' },
    faults,
    stop: { after: `${second + 20}s` },
  });

  const verdict = stepByStep(text);
  return steps.map(({ role }, i) => {
    const firstFault = sum(steps.slice(0, i), (earlier) => earlier.faults.length);
    return {
      role,
      isAnswered: verdict.steps.length > 0,
      isBlamed: verdict.blamed.includes(firstFault),
      isCredited: verdict.credited.includes(firstFault),
      text: `${role} step ${i} of ${text}\n${verdict.cause}`,
    };
  });
}

test.each([
  ['maintenance plans', drawMaintenance],
  ['incidents with a remedy', drawRunbook],
])(
  'verdicts on %s blame and credit no wrong step, and find most right ones',
  {
    timeout: LONG_DEADLINE_MS * PROPERTY_TIMES,
  },
  (name, drawSteps) => {
    const plans = PROPERTY_SEEDS.flatMap((seed) =>
      range(PLANS_PER_SEED).map((i) => judgePlan(`plan-${seed}-${i}`, i, drawSteps)),
    );
    const steps = plans.flat();
    const withRole = (wanted: Step['role']) => steps.filter(({ role }) => role === wanted);
    const [guilty, innocent, remedies] = [withRole('guilty'), withRole('innocent'), withRole('remedy')];
    const answers = plans.filter(([first]) => first!.isAnswered).length;
    const missed = guilty.filter(({ isBlamed }) => !isBlamed);
    const accused = innocent.filter(({ isBlamed }) => isBlamed);
    const uncredited = remedies.filter(({ isCredited }) => !isCredited);
    const praised = steps.filter(({ role, isCredited }) => isCredited && role !== 'remedy');

    console.info(
      [
        ...[...missed, ...uncredited].map(({ text }) => `missed: ${text}`),
        `${name}: ${answers} of ${plans.length} plans got an answer`,
        `${missed.length} of ${guilty.length} guilty steps were missed; ${accused.length} of ${innocent.length} innocent steps were blamed`,
        `${uncredited.length} of ${remedies.length} remedies were missed; ${praised.length} of ${steps.length - remedies.length} other steps got credit`,
      ].join('\n'),
    );
    expect([...accused, ...praised].map(({ text }) => text)).toEqual([]);
    expect(answers).toBeGreaterThanOrEqual(0.9 * plans.length);
    // A verdict that named no step would name no wrong step either.
    expect(missed.length).toBeLessThanOrEqual(guilty.length / 5);
    expect(uncredited.length).toBeLessThanOrEqual(remedies.length / 5);
  },
);

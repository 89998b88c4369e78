/*
 * Step-by-step verdicts on simulated plans. Simpler rules give false statements about the plans in plans/.
 */
// @module-tag long

import { readFileSync } from 'node:fs';
import { sum } from 'd3-array';
import { expect, test } from 'vitest';
import { stepByStep } from './step-by-step.ts';

const plan = (name: string): string => readFileSync(new URL(`plans/${name}.yaml`, import.meta.url), 'utf8');

const withSteps = (rate: string, ...faults: readonly string[]): string => `
  name: plan
  cluster: { members: 3, leader: m1, disk: ssd }
  workload: { kind: open-loop, operations: put, rate: ${rate} }
  faults: [${faults.join(', ')}]
  stop: { after: 90s }`;

test.each(['reboots', 'quick-reboots'])(
  'in %s, each reboot gets its share of one episode of failures',
  { tags: 'slow' },
  (name) => {
    const { steps, summary, blamed } = stepByStep(plan(name));
    const shares = steps.slice(0, 3).map(({ adds }) => adds.find(({ measure }) => measure.kind === 'failed')!.amount);
    expect(blamed).toEqual([0, 1, 2]);
    expect(sum(shares)).toBe(summary.metrics['errors']);
    for (const share of shares) expect(share).toBeGreaterThan(sum(shares) / 4);
  },
);

test.each([
  ['lossy-leader', [0]],
  ['all-lossy', [0, 1]],
] as const)(
  'in %s, no compaction or backup is blamed for the outages of packet loss',
  { tags: 'slow' },
  (name, guilty) => {
    for (const replication of [0, 5]) expect(stepByStep(plan(name), replication).blamed).toEqual(guilty);
  },
);

test('restarts are not blamed for the slow requests of a lossy network', { tags: 'slow' }, () => {
  const { steps, cause } = stepByStep(plan('lossy-restarts'));
  expect(steps.flatMap(({ adds }) => adds).filter(({ measure }) => measure.kind === 'slow')).toEqual([]);
  expect(cause).toMatch(
    /Not traced to a step: .*the slow responses\. Without any step, \d+ successful (or open )?requests take/,
  );
});

test('a step that harms only together with an earlier one is named with it', { tags: 'slow' }, () => {
  expect(stepByStep(plan('slow-then-crash')).cause).toMatch(
    /^- With m3's crash \(25 to 40 s\) during m2's slow disk, [\d,]+ successful (or open )?requests take over 100 ms and the mean latency/m,
  );
});

test('the removals of a move are named as the steps that fail requests', { tags: 'slow' }, () => {
  const { cause, blamed } = stepByStep(plan('move'));
  for (const member of ['m1', 'm2', 'm3']) {
    expect(cause).toMatch(new RegExp(`^- With the removal of ${member} \\(at \\d+ s\\), \\w+ requests fail\\.$`, 'm'));
  }
  // The first learner neither fails a request nor becomes part of the nearest quorum.
  expect(blamed).not.toContain(0);
});

test.each([60, 3])(
  'a delay that only raises the latency for %i s is found, with the latency that it adds',
  { tags: 'slow' },
  (seconds) => {
    const { steps, blamed } = stepByStep(
      withSteps(
        '100/s',
        '{ at: 5s, action: compact, target: m2 }',
        `{ at: 10s, action: egress-delay, target: m1, delay: 40ms, for: ${seconds}s }`,
        '{ at: 30s, action: save-snapshot, target: m3 }',
      ),
    );
    expect(blamed).toEqual([1]);
    // Every write waits for the delay of the leader at least once, and at most twice.
    const [{ measure, amount, insteadOf }] = steps[1]!.adds as [(typeof steps)[0]['adds'][0]];
    expect(measure).toEqual({ kind: 'latency', window: { fromUs: 10e6, toUs: (10 + seconds) * 1e6 } });
    expect(amount - insteadOf).toBeGreaterThan(40_000);
    expect(amount - insteadOf).toBeLessThan(85_000);
  },
);

test('a step is charged only with the damage until a later step repairs it', { tags: 'slow' }, () => {
  const { steps, summary } = stepByStep(
    withSteps('50/s', '{ at: 10s, action: power-off, target: m3 }', '{ at: 20s, action: replace-member, target: m3 }'),
  );
  expect(steps.map(({ adds }) => adds.find(({ measure }) => measure.kind === 'failed')?.amount)).toEqual([
    summary.metrics['errors'],
    undefined,
  ]);
});

test('the restart that restores the quorum is not blamed for the requests that had waited for it', {
  tags: 'slow',
}, () => {
  const { blamed } = stepByStep(
    `${withSteps(
      '50/s',
      '{ at: 10s, action: pause, target: m2 }',
      '{ at: 15s, action: pause, target: m3 }',
      '{ at: 19s, action: restart, target: m3 }',
      '{ at: 25s, action: restart, target: m2 }',
    )}
  allow-quorum-loss: true`,
  );
  expect(blamed).toEqual([0, 1]);
});

test('a crash that is the first step is not taken for earlier damage', () => {
  const faults = ['{ at: 10s, action: pause, target: m1, for: 5s }', '{ at: 40s, action: compact, target: m2 }'];
  expect(stepByStep(withSteps('50/s', ...faults)).blamed).toEqual([0]);
});

test('of the steps that repair a full database, the one after which writes resume gets the credit', () => {
  const { cause, credited } = stepByStep(plan('raise-quota'), 0, { testsRepairs: true });
  expect(cause).toMatch(/^The damage began before the first step, which is due at 12 s\./);
  expect(cause).toMatch(/^- The disarming of the NOSPACE alarm \(at 24 s\) helps by ending the outage: /m);
  expect(credited).toEqual([3]);
});

test('with the smaller budget, nothing is run for a full database, but the step after which writes resume is named', () => {
  const { cause, runs } = stepByStep(plan('raise-quota'));
  expect(cause).toMatch(/ Writes resumed at 24(\.\d)? s, after the disarming of the NOSPACE alarm \(at 24 s\)\.$/m);
  expect(runs).toBe(0);
});

test('a step that turns slow requests into failures gets no credit', () => {
  const faults = ['{ at: 10s, action: slow-disk, target: m1, extra: 200ms }', '{ at: 20s, action: crash, target: m2 }'];
  const text = withSteps('10/s', ...faults, '{ at: 20s, action: crash, target: m3 }');
  expect(stepByStep(`${text}\n  allow-quorum-loss: true`)).toMatchObject({ blamed: [0, 1, 2], credited: [] });
});

test('a leadership transfer gets credit for undoing a rise of the latency, until the delay would have ended anyway', {
  tags: 'slow',
}, () => {
  const { steps, credited } = stepByStep(
    withSteps(
      '20/s',
      '{ at: 10s, action: egress-delay, target: m1, delay: 25ms, for: 30s }',
      '{ at: 20s, action: move-leader, target: m2 }',
    ),
  );
  expect(credited).toEqual([1]);
  expect(steps[1]!.benefits).toMatchObject([{ measure: { kind: 'latency', window: { toUs: 40e6 } } }]);
});

test('a higher latency is reported only until a later step undoes it', { tags: 'slow' }, () => {
  const { steps } = stepByStep(plan('there-and-back'));
  const { measure } = steps[0]!.adds.find((gain) => gain.measure.kind === 'latency')!;
  expect(measure.window.toUs).toBe(14e6);
});

test('a full database does not hide that two steps lose the quorum', { tags: 'slow' }, () => {
  expect(stepByStep(plan('quota-then-power-loss')).blamed).toEqual([0, 1]);
});

test('a rollout that does not finish gets a lower bound', { tags: 'slow' }, () => {
  expect(stepByStep(plan('slow-rollout')).cause).toMatch(/the rollout takes over \d+ s instead of \d+ s/);
});

test("an outage is traced to its step although an earlier step's repetitions cause as long ones", {
  tags: 'slow',
}, () => {
  const { steps } = stepByStep(
    withSteps(
      '20/s',
      '{ at: 5s, every: 40s, action: crash, target: leader, for: 3s }',
      '{ at: 20s, action: pause, target: leader, for: 3s }',
    ),
  );
  expect(steps.map(({ adds }) => adds.some(({ measure }) => measure.kind === 'outage'))).toEqual([true, true]);
});

test('a step is not said to happen during the crash of a member that has been removed', () => {
  const { steps } = stepByStep(
    withSteps(
      '20/s',
      '{ at: 5s, action: crash, target: m3 }',
      '{ at: 15s, action: change-members, target: m3 }',
      '{ at: 40s, action: pause, target: m1, for: 3s }',
    ),
  );
  expect(steps.map(({ during }) => during)).toEqual([[], [0], []]);
});

test("a higher latency that outlasts a step's other damage is reported too", () => {
  const { steps } = stepByStep(
    withSteps(
      '30/s',
      '{ at: 10s, action: pause, target: m2, for: 12s }',
      '{ at: 10s, action: egress-delay, target: m1, delay: 20ms, for: 20s }',
      '{ at: 45s, action: compact, target: m3 }',
    ),
  );
  expect(steps[0]!.adds.find(({ measure }) => measure.kind === 'latency')?.measure.window.toUs).toBe(30e6);
});

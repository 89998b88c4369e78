import { expect, test } from 'vitest';
import { withFaults } from '../../src/analysis/judging/experiments/experiment-runner.ts';
import { Observations, parseScenario, runScenario, type Settings } from '../../src/index.ts';
import { notInjectedIn } from '../../src/run/measuring/not-injected.ts';
import { withDrawnTimes } from '../../src/scenario/fault-times.ts';

const TEXT = `
name: drawn
workload: { kind: open-loop, operations: put, rate: 5/s }
faults:
  - { at: { uniform: { min: 1s, max: 3s } }, action: pause, target: m2, for: 100ms }
  - { at: { uniform: { min: 1s, max: 3s } }, action: pause, target: m3, for: 100ms }
stop: { after: 4s }
`;
const { settings } = parseScenario(TEXT);
const timesIn = (replication: number, of = settings) => withDrawnTimes(of, replication).faults.map(({ atUs }) => atUs);

function run(set: Settings, replication = 3) {
  const observations = new Observations();
  const injectedUs: number[] = [];
  observations.subscribe('faults', (event) => {
    if (event.kind === 'fault-struck') injectedUs[event.index] = event.atUs;
  });
  const { startUs, result } = runScenario(parseScenario(TEXT, { set }), { replication, observations });
  return { timesUs: injectedUs.map((us) => us - startUs), metrics: result.metrics };
}

test('the random times of two faults are uniform and independent', () => {
  const quadrants = [0, 0, 0, 0];
  for (let replication = 0; replication < 1000; replication++) {
    const [first, second] = timesIn(replication).map((us) => Math.floor(us / 1e6) - 1);
    quadrants[2 * first! + second!]!++;
  }
  expect(Object.keys(quadrants)).toHaveLength(4);
  // Three standard deviations.
  for (const count of quadrants) expect(Math.abs(count - 250)).toBeLessThan(41);
});

test('a replication draws the same fault times in every cell, and when another fault is removed', () => {
  for (const set of [{}, { balancer: 'pick-leader', delay: '20ms', members: 5 }])
    expect(run(set).timesUs).toEqual(timesIn(3));
  expect(timesIn(3, withFaults(settings, [1]))).toEqual(timesIn(3).slice(1));
});

test('drawing fault times does not affect any other random number', () => {
  const [first, second] = timesIn(3);
  expect(run({ 'faults[0].at': `${first}us`, 'faults[1].at': `${second}us` })).toEqual(run({}));
});

test('a randomly timed fault that is not injected is reported with its time range', () => {
  expect(notInjectedIn(run({ 'stop.after': '1s' }).metrics)[0]!.what).toBe('faults[0] (pause at 1 s to 3 s)');
});

test('a fault time range whose max is below its min is rejected', () => {
  expect(() => run({ 'faults[0].at.uniform.max': '0.5s' })).toThrow('max not below min');
});

test('a fault time written as an axis range gets a hint with the correct syntax', () => {
  expect(() => run({ 'faults[0].at': '1.5s..2s' })).toThrow('{ uniform: { min: 1.5s, max: 2s } }');
});

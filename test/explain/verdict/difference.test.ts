import { describe, expect, test } from 'vitest';
import { distanceChange } from '../../../src/explain/sentence/comparison.ts';
import { differenceVerdict } from '../../../src/explain/verdict/difference.ts';
import { durationText } from '../../../src/words/duration.ts';
import { recorded } from '../../page/recorded.ts';

const START = 'name: start\ncluster: { leader: m1 }\nworkload: { kind: kube-apiserver-init }\n';
const DELAY = 'network.members.egress.delay';

describe('the verdict on a change', () => {
  const [near, far] = ['0ms', '10ms'].map((delay) => recorded(START, { [DELAY]: delay }));
  const totalS = (run: typeof near): number => run!.result.metrics['total']!.value;

  test('reports the time that the change costs, or saves if it is reversed', () => {
    const took = durationText((totalS(far) - totalS(near)) * 1e6);
    const { subject } = distanceChange(far!.settings, near!.settings)!;
    expect(differenceVerdict(far!, near!, subject)!.answer).toBe(`10 ms more one-way delay costs ${took} at start-up.`);
    expect(differenceVerdict(near!, far!)!.answer).toBe(`The change saves ${took} at start-up.`);
  });

  test('does not attribute the difference to the delay if another setting also changed', () => {
    const other = recorded(START, { 'client.balancer': 'pick-leader' });
    expect(distanceChange(far!.settings, other.settings)).toBeUndefined();
  });

  test('credits no saving to a run whose lead is due to unanswered requests', () => {
    const total = { value: totalS(near), unit: 's', withUnanswered: totalS(far) };
    const hanging = { ...near!, result: { ...near!.result, metrics: { ...near!.result.metrics, total } } };
    expect(differenceVerdict(hanging, far!)!.answer).toBe('The runs cannot be compared.');
  });

  test('gives only a bound if open requests would raise the higher value', () => {
    const total = { value: totalS(far), unit: 's', withOpen: 2 * totalS(far) };
    const overloaded = { ...far!, result: { ...far!.result, metrics: { ...far!.result.metrics, total } } };
    expect(differenceVerdict(overloaded, near!)!.answer).toMatch(/^The change costs at least \d/);
    expect(differenceVerdict(near!, overloaded)!.answer).toMatch(/^The change saves at least \d/);
  });

  test('says so if there is no difference', () => {
    expect(differenceVerdict(near!, near!)!.answer).toBe('The change makes no difference.');
  });
});

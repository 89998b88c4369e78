import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { NumberInput } from '../../../src/explain/sentence/control.ts';
import { applyEdits, withEdits } from '../../../src/explain/sentence/edit.ts';
import { valueAfter } from '../../../src/explain/sentence/number-control.ts';
import { sentenceOf } from '../../../src/explain/sentence/sentence.ts';
import { checkTypedNumber, typedValue } from '../../../src/explain/sentence/typed-number.ts';
import { read, SHIPPED } from './shipped.ts';

const inputIn = (unit: string): NumberInput => ({
  kind: 'number',
  value: 1,
  min: 0,
  max: 9999,
  step: 1,
  unit,
  edit: () => [],
});

function numbersOf(text: string): readonly { readonly id: string; readonly input: NumberInput }[] {
  const { settings, data } = read(text);
  return sentenceOf(settings, { data }).flatMap((part) =>
    typeof part !== 'string' && part.input.kind === 'number' ? [{ id: part.id, input: part.input }] : [],
  );
}

test.each([
  ['MB', '700 kB', 0.7],
  ['s', '2 min', 120],
  ['s', '700ms', 0.7],
  ['ms', '20', 20],
  ['ms', '10 s', 10_000],
  ['ms', '1 500', 1500],
  ['ms', '1,500 ms', 1500],
  ['%', '2.5 %', 2.5],
  ['', '.5', 0.5],
])('a field in "%s" reads %s as %s', (unit, text, value) => {
  expect(typedValue(inputIn(unit), text)).toEqual({ value });
});

test.each([
  ['ms', '7,5', 'as in 7.5'],
  ['s', '0,500', 'as in 0.500'],
  ['ms', '1,5000', 'as in 1.5000'],
  ['ms', '5ms 10ms', 'Expected'],
  ['ms', '1 500ms', 'Expected'],
  ['ms', '5%', 'Expected'],
  ['', '5%', 'Expected'],
  ['', '0x10', 'Expected'],
  ['ms', '-5', 'Expected'],
  ['ms', '-5ms', 'Expected'],
])('a field in "%s" refuses %s', (unit, text, reason) => {
  expect(typedValue(inputIn(unit), text)).toEqual({ problem: expect.stringContaining(reason) });
});

test('a number is refused if the scenario would round it', () => {
  const text =
    'name: test\nnetwork: { members: { egress: { delay: 30ms } } }\nworkload: { kind: kube-apiserver-init }\n';
  const delay = numbersOf(text).find(({ input }) => input.value === 30)!;
  expect(checkTypedNumber(text, delay, '7.5')).toEqual({ value: 7.5 });
  expect(checkTypedNumber(text, delay, '7.5004')).toHaveProperty('problem');
});

test.each([
  ['balancer-lost-third', 'faults[0].for', '0'],
  ['kubernetes-rolling-update', 'deployments', '20000'],
])('in %s, a number for %s is refused if its setting would be deleted', (name, id, text) => {
  const scenario = SHIPPED.get(name)!;
  const number = numbersOf(scenario).find(({ input }) => input.edit(1).some(({ path }) => path.endsWith(id)))!;
  expect(checkTypedNumber(scenario, number, text)).toEqual({ problem: expect.stringContaining(id) });
});

test('a step up does not lower a number that is beyond the range for dragging', () => {
  const text = 'name: test\nworkload: { kind: open-loop, operations: put, rate: 4000/s }\nstop: { after: 1s }\n';
  const { input } = numbersOf(text).find((number) => number.input.value === 4000)!;
  expect(valueAfter(input, 1)).toBeGreaterThanOrEqual(4000);
});

test('every number in the shipped scenarios accepts its own text, and an accepted number is kept, in a valid scenario', {
  tags: 'slow',
}, () => {
  let accepted = 0;
  for (const text of SHIPPED.values()) {
    for (const number of numbersOf(text)) {
      const { value, unit, step, edit } = number.input;
      expect(checkTypedNumber(text, number, `${value}${unit}`), number.id).toEqual({ value });
      for (const near of [0, value + step, value + 0.5, 100 * value]) {
        const typed = checkTypedNumber(text, number, String(Number(near.toPrecision(6))));
        if ('problem' in typed) continue;
        const edits = edit(typed.value);
        const changed = applyEdits(text, edits);
        expect(() => read(changed)).not.toThrow();
        expect(parse(changed), `${number.id}: ${near}`).toEqual(parse(withEdits(changed, edits)));
        accepted++;
      }
    }
  }
  expect(accepted).toBeGreaterThan(SHIPPED.size);
});

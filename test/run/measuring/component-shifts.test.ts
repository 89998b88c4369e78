import { expect, test } from 'vitest';
import { absencesOf, shiftsOf } from '../../../src/run/measuring/component-shifts.ts';

const began = (atUs: number, component: string, machine = 0) =>
  ({ atUs, kind: 'component-began', component, machine }) as const;

test("shiftsOf() and absencesOf() report which machine held each component's lease, and when none did", () => {
  const recording = {
    startUs: 10,
    endUs: 100,
    moments: [
      began(2, 'scheduler'),
      began(3, 'controller manager'),
      { atUs: 30, kind: 'component-lost-lease', component: 'scheduler', machine: 0 },
      { atUs: 40, kind: 'component-stopped', component: 'controller manager', machine: 0 },
      began(55, 'scheduler', 1),
    ],
  } as const;
  expect(shiftsOf(recording).map(({ component, machine, fromUs, toUs }) => [component, machine, fromUs, toUs])).toEqual(
    [
      ['scheduler', 0, 10, 30],
      ['controller manager', 0, 10, 40],
      ['scheduler', 1, 55, 100],
    ],
  );
  expect(absencesOf(recording)).toEqual([
    { component: 'scheduler', fromUs: 30, toUs: 55, cause: 'lost-lease', isOver: true },
    { component: 'controller manager', fromUs: 40, toUs: 100, cause: 'stopped', isOver: false },
  ]);
});

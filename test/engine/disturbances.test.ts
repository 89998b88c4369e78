import { expect, test } from 'vitest';
import { Disturbances, either } from '../../src/engine/index.ts';

const QUIET = { delayUs: 10, isCut: false };

function disturbed() {
  const heard: (typeof QUIET)[] = [];
  const disturbances = new Disturbances(QUIET, { delayUs: Math.max, isCut: either }, (now) => heard.push(now));
  return { disturbances, heard };
}

test('overlapping disturbances apply the worst value of each setting, whichever ends first', () => {
  const { disturbances, heard } = disturbed();
  const endShort = disturbances.begin({ delayUs: 50 });
  const endLong = disturbances.begin({ delayUs: 200, isCut: true });
  expect(disturbances.current).toEqual({ delayUs: 200, isCut: true });
  endLong();
  expect(disturbances.current).toEqual({ delayUs: 50, isCut: false });
  const endOther = disturbances.begin({ delayUs: 100 });
  endShort();
  expect(disturbances.current).toEqual({ delayUs: 100, isCut: false });
  endOther();
  expect(disturbances.current).toBe(QUIET);
  expect(heard.map(({ delayUs }) => delayUs)).toEqual([50, 200, 50, 100, 100, 10]);
});

test('ending a disturbance twice does not end another, identical disturbance', () => {
  const { disturbances } = disturbed();
  const changes = { isCut: true };
  const [endFirst, endSecond] = [disturbances.begin(changes), disturbances.begin(changes)];
  endFirst();
  endFirst();
  expect(disturbances.current.isCut).toBe(true);
  endSecond();
  expect(disturbances.current).toBe(QUIET);
});

test('a disturbance overrides a base value even with a milder one, but not with undefined', () => {
  const { disturbances } = disturbed();
  disturbances.begin({ delayUs: 1, isCut: undefined });
  expect(disturbances.current).toEqual({ delayUs: 1, isCut: false });
});

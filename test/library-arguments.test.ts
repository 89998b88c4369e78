import { expect, test, vi } from 'vitest';
import { explainRun, parseScenario, runScenario, runSweep } from '../src/library.js';

const TEXT = 'name: test\nworkload: { kind: sequential, operations: put, count: 5 }\n';
const scenario = parseScenario(TEXT);

test('runScenario takes seed and set as if the text had them', () => {
  const written = runScenario(parseScenario(`${TEXT.replace('5', '7')}seed: 2`)).result;
  expect(runScenario(scenario, { seed: 2, set: { count: 7 } }).result).toEqual(written);
  expect(runScenario(scenario, { set: { count: 7 } }).result.metrics).not.toEqual(written.metrics);
});

test('an unknown option warns once, and the run is made', () => {
  const warnings: unknown[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => void warnings.push(text));
  for (const _ of [1, 2]) expect(runScenario(scenario, { replications: 3 } as object).events).toBeGreaterThan(0);
  spy.mockRestore();
  expect(warnings).toEqual(['runScenario has no option "replications"; did you mean replication?']);
});

test.each([
  [runScenario, 'hello'],
  [runScenario, { name: 'test' }],
  [explainRun, undefined],
  [parseScenario, { name: 'test' }],
  [runSweep, scenario],
])('a wrong first argument is named: case %#', async (call, given) => {
  await expect(async () => (call as (given: unknown) => unknown)(given)).rejects.toThrow(
    /as the first argument, found .*\nhint: /,
  );
});

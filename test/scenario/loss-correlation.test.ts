import { expect, test } from 'vitest';
import { effectiveLossRatio } from '../../src/model/network/correlated-loss.ts';
import { invokeOn } from '../cli/invoke-scenario.ts';

test("the estimate of the effective loss matches the series for netem's variate", () => {
  // The variate is the sum of (1 - c) c^k U_k. With c = 1/2, its distribution is the Fabius function, and F(1/4) = 5/72.
  expect(effectiveLossRatio({ lossRatio: 0.25, lossCorrelation: 0.5 })).toBeCloseTo(5 / 72, 2);
  expect(effectiveLossRatio({ lossRatio: 0.125, lossCorrelation: 0.5 }) * 288).toBeCloseTo(1, 0);
  expect(effectiveLossRatio({ lossRatio: 0.05, lossCorrelation: 0 })).toBeCloseTo(0.05, 9);
});

async function lint(netem: string) {
  const scenario = `name: loss\nnetwork: { members: { egress: ${netem} } }\nworkload: { kind: sequential, operations: put, count: 1 }\n`;
  const { exitCode, text } = await invokeOn('lint', scenario);
  expect(exitCode, text).toBe(0);
  return text;
}

test.each([
  ['{ loss: 5%, loss-correlation: 25% }', 'only about 0.2% of the packets are lost, instead of 5%'],
  ['{ loss: 5%, loss-correlation: 50% }', 'hardly any packet is lost'],
  ['{ loss: 5%, loss-correlation: 100% }', 'hardly any packet is lost'],
])('%s gets a warning, since most of the loss disappears', async (netem, warning) => {
  expect(await lint(netem)).toContain(warning);
});

test.each([
  '{ loss: 5% }',
  '{ loss: 5%, loss-correlation: 1% }',
  '{ loss: 50%, loss-correlation: 50% }',
  '{ loss: 0%, loss-correlation: 50% }',
  '{ loss: { p: 1%, r: 20% } }',
])('%s gets no warning', async (netem) => {
  expect(await lint(netem)).not.toContain('warning');
});

import { expect, test } from 'vitest';
import { type Adjustable, RESOURCES } from '../../src/analysis/resources.ts';
import { parseScenario } from '../../src/index.ts';

test.each([
  'rtt: aws-regions, jitter: 10ms',
  'rtt: aws-regions, jitter: { us-east-1: { eu-west-1: 10ms } }, loss: 1%',
  'rtt: 2.01ms, jitter: 1.005ms',
])('the relief of a network with { %s } between zones is a valid scenario', (zones) => {
  const text = `name: far
network: { zones: { ${zones}, spread: [us-east-1, us-west-2, eu-west-1] } }
workload: { kind: sequential, operations: put, count: 1 }`;
  const { document, settings } = parseScenario(text);
  const { set } = RESOURCES.find(({ name }) => name === 'network')!.relief!({
    document,
    scenario: settings,
  } as Adjustable)!;
  expect(parseScenario(text, { set: set as Record<string, string> }).settings.network.config.zoneLinks).toBeUndefined();
});

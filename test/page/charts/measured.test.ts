import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type Experiment, measuredWith } from '../../../src/page/charts/measured.ts';
import { parseScenario } from '../../../src/scenario/parse.ts';

const fileAt = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const text = fileAt('scenarios/thesis-init-time.yaml');
const experiment: Experiment = {
  text,
  rows: JSON.parse(fileAt('results/reproduce/thesis-init.json')).rows,
  describe: ({ name }) => (name === 'initialisation time' ? 'until it was up' : undefined),
  source: 'thesis',
};

function measured(set: Readonly<Record<string, string>>) {
  const parsed = parseScenario(text, 'thesis.yaml', {
    set: Object.entries(set).map(([path, value]) => ({ path, value })),
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return measuredWith(parsed.scenario, [experiment]).map((each) => each.text);
}

test('a run is compared only with the measurement that has the same settings', () => {
  expect(measured({})).toEqual(['80.8 s until it was up']);
  expect(measured({ 'client.balancer': 'pick-leader', 'network.members.egress.delay': '45ms' })).toEqual([
    '82.5 s until it was up',
  ]);
  expect(measured({ seed: '7' })).toHaveLength(1);
  expect(measured({ 'network.members.egress.delay': '31ms' })).toEqual([]);
  expect(measured({ 'cluster.members': '5' })).toEqual([]);
});

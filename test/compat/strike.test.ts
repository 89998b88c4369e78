import { expect, test } from 'vitest';
import { type Fault, type FaultDefinition, fault, faults, parseScenario, runScenario } from '../../src/index.js';

const [crash, pause] = ['crash', 'pause'].map((name) => ({
  ...faults.find((each) => each.name === name)!,
  name: 'own',
  effect: 'unknown' as const,
}));
const named = { name: 'own', summary: 'kills its target' };
const withHelper = { ...named, inject: () => undefined, strike: crash!.strike };

test.each<[string, Fault | FaultDefinition]>([
  ['has only inject', { ...named, inject: crash!.inject }],
  ['has only strike', fault({ ...named, strike: (env, target) => crash!.strike(env, target, {}) })],
  ['has strike, and a helper called inject', withHelper],
  ['copies a built-in one', crash!],
  ['replaces strike in a copy', fault({ ...pause!, strike: (_env, target) => target.disturb({ isDown: true }) })],
  ['replaces inject in a copy', { ...pause!, inject: crash!.inject }],
  ['takes strike from one with inject', { ...named, strike: fault({ ...named, inject: crash!.inject }).strike }],
])('a fault is injected if it %s', (_, own) => {
  const text =
    '{ name: x, workload: { kind: idle }, stop: { after: 1s }, faults: [{ at: 0s, action: own, target: m3 }] }';
  expect(runScenario(parseScenario(text, { plugIns: [own] })).result.members[2]!.role).toBe('down');
});

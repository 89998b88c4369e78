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
  ['defines only inject()', { ...named, inject: crash!.inject }],
  ['defines only strike()', fault({ ...named, strike: (env, target) => crash!.strike(env, target, {}) })],
  ['defines strike() and an unrelated method named inject()', withHelper],
  ['copies a built-in fault', crash!],
  [
    'overrides strike() in a copy of a built-in fault',
    fault({ ...pause!, strike: (_env, target) => target.disturb({ isDown: true }) }),
  ],
  ['overrides inject() in a copy of a built-in fault', { ...pause!, inject: crash!.inject }],
  [
    'reuses strike() from a fault that defines inject()',
    { ...named, strike: fault({ ...named, inject: crash!.inject }).strike },
  ],
])('a plug-in fault is injected if it %s', (_, own) => {
  const text =
    '{ name: x, workload: { kind: idle }, stop: { after: 1s }, faults: [{ at: 0s, action: own, target: m3 }] }';
  expect(runScenario(parseScenario(text, { plugIns: [own] })).result.members[2]!.role).toBe('down');
});

import { expect, test } from 'vitest';
import { type FaultDefinition, parseScenario, runScenario } from '../../../src/index.ts';
import type { FaultEvent } from '../../../src/model/faults/index.ts';
import { Observations } from '../../../src/model/observations.ts';

function eventsOf(faults: string, plugIns: readonly FaultDefinition[] = []): readonly FaultEvent[] {
  const text = `{ name: s, cluster: { leader: m1 }, workload: { kind: idle }, stop: { after: 1s }, faults: ${faults} }`;
  const observations = new Observations();
  const events: FaultEvent[] = [];
  observations.subscribe('faults', (event) => events.push(event));
  runScenario(parseScenario(text, { plugIns }), { observations });
  return events;
}

test('simultaneous faults of the same kind each publish their own index and effect', () => {
  const events = eventsOf(`[
    { at: 100ms, for: 100ms, action: partition, target: leader, from: peers },
    { at: 100ms, for: 200ms, action: partition, target: follower, from: clients } ]`);
  expect(events).toMatchObject([
    { kind: 'fault-struck', index: 0, member: 'm1', effect: 'no-peers' },
    { kind: 'fault-struck', index: 1, member: 'm2', effect: 'no-clients' },
    { kind: 'fault-ended', index: 0, member: 'm1', effect: 'no-peers' },
    { kind: 'fault-ended', index: 1, member: 'm2', effect: 'no-clients' },
  ]);
});

test('a cut-link event names the peer at the other end', () => {
  expect(eventsOf('[{ at: 100ms, action: cut-link, target: m3 }]')).toMatchObject([{ effect: 'no-link', peer: 'm1' }]);
});

test.each([
  ['frozen', 'frozen'],
  [undefined, 'unknown'],
  ['whatever an earlier plug-in kept there', 'unknown'],
])('a plug-in with the effect %s is published as %s', (effect, published) => {
  const own = { name: 'own', summary: 'does nothing', effect, inject: () => undefined } as FaultDefinition;
  expect(eventsOf('[{ at: 100ms, action: own, target: m2 }]', [own])).toMatchObject([{ index: 0, effect: published }]);
});

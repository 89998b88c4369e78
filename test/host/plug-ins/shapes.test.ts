import { expect, test } from 'vitest';
import { type FaultDefinition, parseScenario, runScenario } from '../../../src/index.ts';

const CRASH = 'name: x\nworkload: { kind: idle }\nfaults: [{ at: 1s, action: crash, target: m2 }]\nstop: { after: 2s }';

const invariantWith = (members: object) => ({
  property: 'Mine',
  meaning: 'holds',
  start: () => ({ after: () => undefined }),
  ...members,
});

test('an invariant gets each event once and under its documented name, whatever words its code contains', () => {
  const kinds: string[] = [];
  const after = ({ kind }: { kind: string }) => {
    const fault = { kind: 'crash' };
    if (fault.kind === 'crash') kinds.push(kind);
  };
  runScenario(parseScenario(CRASH, { plugIns: [invariantWith({ start: () => ({ after }) })] }));
  expect(kinds.filter((kind) => kind.startsWith('crash'))).toEqual(['crashed']);
});

test.each([
  [{ eventNames: 'original' }, /has eventNames.*Remove it, and use the names in docs\/reference\/events\.md/],
  [{ eventNames: 'current' }, /has eventNames/],
  [{ events: ['restart'] }, /events has "restart".*use the names in docs\/reference\/events\.md/],
])('an invariant with %j might never fire, so it is refused', (members, message) => {
  expect(() => parseScenario(CRASH, { plugIns: [invariantWith(members)] })).toThrow(message);
});

test('a fault may be an instance of a class', () => {
  class Hang {
    name = 'hang';
    summary = 'pauses a member';
    targets: string[] = [];
    inject(...[, target]: Parameters<FaultDefinition['inject']>) {
      this.targets.push(target.name);
      return target.disturb({ isPaused: true });
    }
  }
  const hang = new Hang();
  runScenario(parseScenario(CRASH.replace('crash', 'hang'), { plugIns: [hang] }));
  expect(hang.targets).toEqual(['m2']);
});

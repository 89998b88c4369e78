/* Tests repeated admin operations whose requests keep getting lost. */
import { expect, test, vi } from 'vitest';
import { FaultAttempt } from '../../../src/model/faults/attempt.ts';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

const scenario = (faults: readonly object[], seconds: number) =>
  resolved(
    JSON.stringify({
      name: 'repeated',
      cluster: { leader: 'm1', prefill: { size: '10kB', keys: 10, prefix: '/old/' } },
      workload: { kind: 'open-loop', operations: 'put', rate: '2/s', timeout: '1s' },
      faults,
      stop: { after: `${seconds}s` },
    }),
  );

test.each([
  ['pause', { action: 'compact' }],
  ['partition', { action: 'compact' }],
  ['partition', { action: 'delete-keys', prefix: '/old/' }],
])('after a %s, repeating %j for twice as long takes about twice the simulation work', (action, operation) => {
  const [short, long] = [30, 60].map((seconds) => {
    const inspect = vi.spyOn(FaultAttempt.prototype, 'inspect');
    const faults = [
      { at: '1s', action, target: 'm3' },
      { at: '2s', every: '200ms', target: 'm3', ...operation },
    ];
    const { events } = runScenario(scenario(faults, seconds), OPTIONS);
    const inspections = inspect.mock.calls.length;
    inspect.mockRestore();
    return { events, inspections };
  });
  expect(long!.events / short!.events).toBeLessThan(2.5);
  expect(long!.inspections / short!.inspections).toBeLessThan(3);
});

test('an admin operation that is applied long after its timeout still counts as injected', () => {
  const faults = [
    { at: '0s', action: 'slow-disk', target: 'm2', extra: '12s', for: '13s' },
    { at: '0s', action: 'slow-disk', target: 'm3', extra: '12s', for: '13s' },
    { at: '100ms', action: 'delete-keys', target: 'm1', prefix: '/old/' },
  ];
  const { notInjected, metrics } = runScenario(scenario(faults, 40), OPTIONS).result;
  expect([notInjected, metrics['operations_refused']!.value]).toEqual([undefined, 0]);
});

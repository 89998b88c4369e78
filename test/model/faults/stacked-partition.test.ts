import { expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../../src/library.ts';

/** The share of requests that fail if each of three clients spreads them over all members, and m2 has this fault. */
function failedShare(topology: string, operations: string, fault: object): number {
  const scenario = {
    name: 'test',
    cluster: { leader: 'm1', topology, apiservers: 3 },
    client: { endpoints: ['m1', 'm2', 'm3'], 'request-timeout': '200ms' },
    workload: { kind: 'open-loop', operations, rate: '30/s', count: 45 },
    faults: [{ at: '0s', action: 'partition', target: 'm2', ...fault }],
  };
  return runScenario(parseScenario(JSON.stringify(scenario))).result.metrics['errors']!.value / 45;
}

test.each([
  [{ from: 'clients' }, 'sget', 1 / 3],
  [{ from: 'clients', direction: 'in' }, 'sget', 1 / 3],
  [{ from: 'clients', direction: 'out' }, 'put', 1 / 3],
  [{ from: 'peers' }, 'sget', 0],
  [{ from: 'peers' }, 'put', 1 / 3],
  [{ action: 'cut-link', peer: 'm3' }, 'put', 0],
])(
  'the network fault %j fails the same share of %s requests in stacked and external topologies',
  (fault, operations, share) => {
    for (const topology of ['external', 'stacked']) expect(failedShare(topology, operations, fault)).toBe(share);
  },
);

test('a partition with "from: all" isolates a stacked machine, but its client still reaches the local member', () => {
  expect(failedShare('stacked', 'sget', { from: 'all' })).toBe(4 / 9);
});

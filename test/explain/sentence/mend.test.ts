import { expect, test } from 'vitest';
import { withValidSweep } from '../../../src/explain/sentence/mend.ts';

const scenario = (sweep: string) => `name: page
cluster: { members: 3 }
workload: { kind: sequential, operations: put, count: 10 }
sweep:
  axes:
    network.members.egress.delay: [0ms, 5ms]
${sweep}`;

test.each([
  ['a value', '    cluster.leader: [m1, m5]\n', '    cluster.leader: [m1]\n'],
  ['a range', '    cluster.members: 0..5,step=1ms\n', ''],
  ['a condition', '  where: network.members.egress.delay > 1s\n', ''],
  ['samples', '  samples: 5\n', ''],
])('withValidSweep removes %s if the scenario would otherwise be invalid', (_, written, left) => {
  expect(withValidSweep(scenario(written))).toBe(scenario(left));
});

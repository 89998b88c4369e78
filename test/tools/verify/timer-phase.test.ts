// @module-tag slow
/* A real client's polls are not locked to the faults, so the simulated runs must cover every phase. */
import { expect, test } from 'vitest';
import { judgeValues, REPLICATIONS, ruleOf } from '../../../src/analysis/verify/agreement.ts';
import { simulatedValues } from '../../../src/analysis/verify/simulated.ts';
import { resolved } from '../../run/scenarios.ts';

const TRANSFERS = `
name: transfers
cluster: { members: 7, leader: m3, version: "3.6" }
network: { members: { egress: { delay: 35ms } } }
client: { balancer: pick-leader }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 20/s, timeout: 2s }
faults: [{ at: 6s, action: move-leader, target: m6 }, { at: 13s, action: pause, target: m6, for: 5s }]
stop: { after: 28s }
`;

test('verify accepts the write outages of 5.45 to 5.93 s that were measured on etcd 3.6.18', () => {
  const runs = Array.from({ length: REPLICATIONS }, (_, i) => simulatedValues(resolved(TRANSFERS), i));
  const outcomeOf = (seconds: number) =>
    judgeValues([{ no_writes: seconds }], ruleOf(runs)).find(({ metric }) => metric === 'no_writes')!.outcome;
  expect([5.45, 5.93].map(outcomeOf)).not.toContain('disagrees');
  expect(outcomeOf(9)).toBe('disagrees');
});

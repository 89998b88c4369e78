import { expect, it } from 'vitest';
import { differingTimeoutsText } from '../../../src/scenario/voters.ts';
import { situationOf } from '../../../src/tools/advise/situation.ts';
import { resolved } from '../../run/scenarios.ts';

const scenarioOf = (members: object[], network = {}) =>
  resolved(
    JSON.stringify({
      name: 'situation',
      cluster: { members },
      network,
      workload: { kind: 'idle' },
      stop: { after: '1s' },
    }),
  );

it.each([0, 1, 2])(
  'advise takes the shortest timeouts as the current ones if the member at index %i has longer ones',
  (slow) => {
    const raft = { 'heartbeat-interval': '500ms', 'election-timeout': '5s' };
    const scenario = scenarioOf([0, 1, 2].map((i) => ({ name: `m${i + 1}`, ...(i === slow && { raft }) })));
    expect(situationOf(scenario).today).toEqual({ heartbeatMs: 100, electionMs: 1000 });
    expect(differingTimeoutsText(scenario)).toContain(`m${slow + 1} has 500 / 5000 ms`);
  },
);

it('advise ignores spare members when it determines the RTT, timeouts and possible leaders', () => {
  const spare = { name: 'm4', spare: true, raft: { 'election-timeout': '500ms' } };
  const scenario = scenarioOf([{ name: 'm1' }, { name: 'm2' }, { name: 'm3' }, spare], {
    hosts: { m4: { egress: { delay: '150ms' } } },
  });
  const { roundTripMs, kinds, today } = situationOf(scenario);
  expect([roundTripMs < 1, kinds, today.electionMs]).toEqual([true, ['m1'], 1000]);
  expect(differingTimeoutsText(scenario)).toBeUndefined();
});

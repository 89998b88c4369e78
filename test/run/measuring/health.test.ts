import { expect, test } from 'vitest';
import { Observations, parseScenario, runScenario } from '../../../src/index.js';
import { health } from '../../../src/run/measuring/probes/health.js';

test('a cluster counts as leaderless from the moment its leader crashes', () => {
  const scenario = parseScenario(`
name: crash
allow-quorum-loss: true
cluster: { members: 1 }
workload: { kind: idle }
faults: [{ at: 2s, action: crash, target: m1 }]
stop: { after: 5s }
`);
  const observations = new Observations();
  const samplesOf = health(observations);
  expect(samplesOf(runScenario(scenario, { observations }))).toMatchObject({
    lost: [1],
    noQuorum: [0],
    leaderless: [3],
  });
});

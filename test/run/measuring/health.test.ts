import { expect, test } from 'vitest';
import { Observations } from '../../../src/model/observations.ts';
import { health } from '../../../src/run/measuring/probes/health.ts';
import { RequestTracker } from '../../../src/run/measuring/request-tracker.ts';
import { runScenario } from '../../../src/run/run.ts';
import { OPTIONS, resolved } from '../scenarios.ts';

test('a cluster counts as leaderless from the moment its leader crashes', () => {
  const scenario = resolved(`
name: crash
allow-quorum-loss: true
cluster: { members: 1 }
workload: { kind: idle }
faults: [{ at: 2s, action: crash, target: m1 }]
stop: { after: 5s }
`);
  const observations = new Observations();
  const requests = new RequestTracker();
  const samplesOf = health(observations, requests);
  expect(samplesOf(runScenario(scenario, { ...OPTIONS, observations, requests }))).toMatchObject({
    lost: [1],
    noQuorum: [0],
    leaderless: [3],
  });
});

import { expect, it } from 'vitest';
import { Observations } from '../../../src/model/observations.js';
import { runScenario } from '../../../src/run/index.js';
import { silences } from '../../../src/run/measuring/probes/silences.js';
import { RequestTracker } from '../../../src/run/measuring/request-tracker.js';
import { OPTIONS, resolved } from '../scenarios.js';

/** The longest time for which the leader did not hear from a quorum, when `paused` followers are paused for 3 s. */
function quorumSilenceSec(members: number, paused: number): number {
  const faults = Array.from({ length: paused }, (_, i) => ({
    at: '1s',
    action: 'pause',
    target: `m${i + 2}`,
    for: '3s',
  }));
  const cluster = { members, leader: 'm1', raft: { 'election-timeout': '10s' } };
  const document = {
    name: 'silences',
    cluster,
    workload: { kind: 'idle' },
    faults,
    stop: { after: '6s' },
    'allow-quorum-loss': true,
  };
  const observations = new Observations();
  const collect = silences(observations, new RequestTracker());
  const output = runScenario(resolved(JSON.stringify(document)), { ...OPTIONS, observations });
  return Math.round(collect(output)['quorum']![0]! / 1000);
}

it.each([2, 3, 4, 5, 6])(
  'a leader of %i members stops hearing from a quorum once at least half of the members are paused',
  (members) => {
    const fewestToBreakQuorum = Math.ceil(members / 2);
    expect(quorumSilenceSec(members, fewestToBreakQuorum)).toBe(3);
    expect(quorumSilenceSec(members, fewestToBreakQuorum - 1)).toBe(0);
  },
);

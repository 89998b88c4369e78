import { expect, onTestFinished, test, vi } from 'vitest';
import { optionValues, Simulator, sleep, spawn } from '../../../../src/engine/index.ts';
import { CLIENT_ERRORS, type Outcome } from '../../../../src/model/api/index.ts';
import { ApiClient } from '../../../../src/model/workload/apiserver/api-client.ts';
import { Health } from '../../../../src/model/workload/apiserver/health.ts';
import { ELECTION_OPTIONS, LeaderElector } from '../../../../src/model/workload/apiserver/leader-elector.ts';
import { KUBERNETES_RELEASES } from '../../../../src/model/workload/apiserver/release.ts';
import { newTally } from '../../../../src/model/workload/apiserver/tally.ts';

test.each([
  ['1.20', [0, 5, 9]],
  ['1.34', [0, 3, 6, 9]],
] as const)(
  'if each renewal fails after 3 s, a Kubernetes %s lease holder tries to renew at %j s',
  (version, expected) => {
    const simulator = new Simulator('1');
    const triedSec: number[] = [];
    const call = vi.spyOn(ApiClient.prototype, 'call').mockImplementation(function* () {
      triedSec.push(simulator.nowUs / 1e6);
      yield* sleep(simulator, 3e6);
      return { kind: 'failed', cause: 'timeout' };
    });
    onTestFinished(() => call.mockRestore());
    const elector = new LeaderElector({
      machine: { simulator, name: 'scheduler', worker: () => {} },
      apiserver: () => ({ release: KUBERNETES_RELEASES[version] }),
      election: optionValues(ELECTION_OPTIONS, {}),
    } as never);
    spawn(elector.hold());
    simulator.run(60e6);
    expect(triedSec).toEqual(expected);
  },
);

test('the startup health poll times out after 2 s on an unresponsive member, and retries', () => {
  const simulator = new Simulator('1');
  const sentSec: number[] = [];
  const health = new Health({
    simulator,
    release: KUBERNETES_RELEASES['1.34'],
    tally: newTally(),
    *send(_client, _request, timeoutUs) {
      if (sentSec.push(simulator.nowUs / 1e6) > 1) return { kind: 'range' } as Outcome;
      yield* sleep(simulator, timeoutUs);
      return CLIENT_ERRORS.deadlineExceeded;
    },
  });
  spawn(health.awaitLive());
  simulator.run(60e6);
  expect(sentSec).toEqual([0, 2.1]);
});

/* Tests how a member's Prometheus metrics count the calls whose clients have given up. */

import { expect, test } from 'vitest';
import type { Request } from '../../../src/model/api/index.ts';
import { get, put, TestCluster } from './cluster-fixture.ts';

/** Sends a request to the leader while both followers are paused for `pauseUs`, and returns what the leader exports for it. */
function exportedFor(request: Request, { pauseUs, timeoutUs }: Readonly<Record<'pauseUs' | 'timeoutUs', number>>) {
  const cluster = TestCluster.settled({ delay: '1ms' });
  const [{ metrics }, client] = [cluster.member('m1'), cluster.client('m1')];
  const resumes = ['m2', 'm3'].map((name) => cluster.inject('pause', cluster.member(name)));
  const call = cluster.send(client, request, timeoutUs);
  cluster.runFor(pauseUs);
  for (const resume of resumes) resume();
  cluster.runFor(10e6);

  const samples = metrics.registry.samples().filter(({ labels }) => labels['grpc_service'] === 'etcdserverpb.KV');
  const named = (name: string) => samples.filter((sample) => sample.name === name);
  return {
    hasSucceeded: call.outcome?.kind !== 'error',
    codes: named('grpc_server_handled_total').map(({ labels, value }) => [labels['grpc_code'], value]),
    handlingSec: named('grpc_server_handling_seconds')[0]!.value,
    failedProposals: metrics.proposalsFailed.value,
  };
}

test.each([
  ['write', put('a'), 1],
  ['read', get('a'), 0],
])('a %s that ends after its deadline is exported as a failure at that deadline', (_, request, failedProposals) => {
  expect(exportedFor(request, { pauseUs: 600_000, timeoutUs: 300_000 })).toEqual({
    hasSucceeded: false,
    codes: [['DeadlineExceeded', 1]],
    handlingSec: expect.closeTo(0.3, 2),
    failedProposals,
  });
});

test('a slow write that meets its deadline is exported as a success', () => {
  expect(exportedFor(put('a'), { pauseUs: 600_000, timeoutUs: 700_000 })).toEqual({
    hasSucceeded: true,
    codes: [['OK', 1]],
    handlingSec: expect.closeTo(0.6, 1),
    failedProposals: 0,
  });
});

test("a write that outlasts etcd's own timeout too keeps etcd's code, and is one failed proposal", () => {
  expect(exportedFor(put('a'), { pauseUs: 8e6, timeoutUs: 300_000 })).toMatchObject({
    codes: [['Unavailable', 1]],
    failedProposals: 1,
  });
});

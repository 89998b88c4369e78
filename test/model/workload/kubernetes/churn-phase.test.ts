import { expect, test } from 'vitest';
import { optionValues } from '../../../../src/engine/index.ts';
import { churnCycleUs } from '../../../../src/model/workload/kubernetes/churn-phase.ts';
import { OPTIONS } from '../../../../src/model/workload/kubernetes/options.ts';
import { runCluster } from './run-cluster.ts';

test.each([
  [{}, undefined],
  [{ podsPerSec: 0.2 }, 10],
  [{ podsPerSec: 0.2, replicas: 0 }, 5],
  [{ podsPerSec: 1, jobsPerSec: 0.2, podListsPerSec: 1 / 29 }, 10],
  [{ podsPerSec: 0.3, jobsPerSec: 0.2 }, 20],
  [{ podsPerSec: 0.07, jobsPerSec: 0.2 }, 28.571],
  [{ podsPerSec: 1, jobsPerSec: 1 / 60 }, 2],
])('with %o, the cycle of the churn takes %s s', (rates, seconds) => {
  const cycleUs = churnCycleUs({ ...optionValues(OPTIONS, {}), ...rates });
  expect(cycleUs && Math.round(cycleUs / 1000) / 1000).toBe(seconds);
});

test('users create Deployments and jobs, and list pods, at the same times of a run, however far away etcd is', {
  tags: 'slow',
}, () => {
  for (const delay of ['0ms', '20ms', '45ms']) {
    const workload = { nodes: 4, pods: '0.5/s', jobs: '0.2/s', 'job-duration': '1s', 'pod-lists': '0.125/s' };
    const { calls, startUs } = runCluster(workload, '11s', { network: { members: { egress: { delay } } } });
    const sentSec = (resource: string, verb = 'create') =>
      calls
        .filter((call) => call.caller === 'user' && call.verb === verb && call.resource === resource)
        .map(({ atUs }) => Math.round((atUs - startUs) / 1000) / 1000);
    expect({ deployments: sentSec('deployments'), jobs: sentSec('jobs'), lists: sentSec('pods', 'list') }).toEqual({
      deployments: [0, 4, 8],
      jobs: [0, 5, 10],
      lists: [0, 8],
    });
  }
});

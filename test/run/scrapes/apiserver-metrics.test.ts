import { expect, test } from 'vitest';
import { Observations } from '../../../src/model/observations.ts';
import { resourceAt } from '../../../src/run/scrapes/api-groups.ts';
import { ApiserverMetrics } from '../../../src/run/scrapes/apiserver-metrics.ts';

test.each([
  ['/registry/pods/default/a', '', 'pods'],
  ['/registry/minions/node-1', '', 'nodes'],
  ['/registry/services/specs/default/a', '', 'services'],
  ['/registry/services/endpoints/default/a', '', 'endpoints'],
  ['/registry/deployments/default/a', 'apps', 'deployments'],
  ['/registry/leases/kube-node-lease/node-1', 'coordination.k8s.io', 'leases'],
  ['/registry/apiregistration.k8s.io/apiservices/v1.apps', 'apiregistration.k8s.io', 'apiservices'],
])('the etcd key %s belongs to the API group "%s"', (key, group, resource) => {
  expect(resourceAt(key)).toEqual({ group, resource });
});

test('API server request metrics use the labels of the configured Kubernetes release', () => {
  const labelsIn = (release: string) => {
    const observations = new Observations();
    const metrics = new ApiserverMetrics(observations, release);
    observations.publisher('clients')!({
      kind: 'operation-ended',
      atUs: 1000,
      operation: {
        client: 'apiserver1/deployments',
        request: { kind: 'range', key: '/registry/deployments/', rangeEnd: '/registry/deployments0', countOnly: true },
        invokedUs: 0,
        returnedUs: 1000,
        outcome: { kind: 'range', header: { revision: 1 }, kvs: [], count: 0, more: false },
      },
    } as never);
    const [[, registry]] = metrics.registries as [[string, (typeof metrics.registries)[0][1]]];
    return registry.samples()[0]!.labels;
  };
  expect(labelsIn('1.36')).toEqual({ operation: 'listWithCount', group: 'apps', resource: 'deployments' });
  expect(labelsIn('1.20')).toEqual({ operation: 'listWithCount', type: 'deployments.apps' });
});

// @module-tag long
/* Tests the API server's CPU time for filling its caches, for lists from a cache, and for its clients' relists. */

import { describe, expect, test } from 'vitest';
import { GARBAGE_SHARE, OBJECT_BYTE_US } from '../../../../src/model/workload/apiserver/timing.ts';
import { runCluster } from './run-cluster.ts';

/** The values of the prefill, which are a little smaller than its file. */
const POD_BYTES = 97e6;
const withPods = (prefix = '/registry/pods/default/') => ({
  cluster: { leader: 'm1', prefill: { size: '100MB', keys: 1000, prefix } },
});
const KILL = { faults: [{ at: '1s', action: 'restart-apiserver', kill: true }] };
const RESTART_TIME = 'operation_time_restart-apiserver';

const seconds = (byteUs: number): number => (POD_BYTES * byteUs) / 1e6;
const cpuSeconds = (byteUs: number): number => seconds(byteUs) * (1 + GARBAGE_SHARE);
const about = (value: number, share = 0.15) =>
  expect.toSatisfy((found: number) => Math.abs(found / value - 1) <= share, `about ${value}`);

describe('a list of pods', () => {
  const costOfList = (version: string) => {
    const [idle, listing] = [{ gets: '1/s' }, { lists: '0.25/s' }].map((probe) =>
      runCluster({ version, nodes: 0, probe }, '7s', withPods()),
    );
    const lists = listing!.calls.filter(({ caller, verb }) => caller === 'probe' && verb === 'list').length;
    const added = (metric: string): number => (listing!.value(metric) - idle!.value(metric)) / lists;
    return { apiserverSec: added('cpu_clients'), etcdSec: added('cpu_m1') + added('cpu_m2') + added('cpu_m3') };
  };

  test('from the watch cache costs the API server CPU time by the byte, and etcd next to none', () => {
    const { apiserverSec, etcdSec } = costOfList('1.34');
    expect(apiserverSec).toEqual(about(cpuSeconds(OBJECT_BYTE_US.encode)));
    expect(etcdSec).toBeLessThan(0.01);
  });

  test('from etcd also has to be decoded', () => {
    const { apiserverSec, etcdSec } = costOfList('1.20');
    expect(apiserverSec).toBeGreaterThan(0.9 * cpuSeconds(OBJECT_BYTE_US.encode + OBJECT_BYTE_US.decode));
    expect(etcdSec).toBeGreaterThan(0.05);
  });
});

describe('a restarted API server', () => {
  const restart = (sections: object) => runCluster({ nodes: 20 }, '25s', { ...KILL, ...sections });
  const { decode, copy, encode } = OBJECT_BYTE_US;

  test('decodes and copies the pods before it is ready, and then serves relists without etcd', () => {
    const [empty, full] = [restart({}), restart(withPods())];
    const added = (metric: string): number => full.value(metric) - empty.value(metric);

    // Some of this work overlaps the start-up hooks.
    expect(added(RESTART_TIME)).toBeGreaterThan(seconds(decode + copy) - 2);
    // The scheduler and the controller manager list all pods. Each kubelet lists only its own.
    expect(full.value('informer_lists')).toBeGreaterThanOrEqual(20 + 2);
    expect(added('cpu_clients')).toEqual(about(cpuSeconds(decode + copy + 2 * encode), 0.2));
    // In the run's 25 s, etcd has sent the pods once.
    expect(added('bytes_from_etcd') * 25).toEqual(about(POD_BYTES));
  });

  test('does not copy a resource for which it has no informer', () => {
    const [pods, configMaps] = [withPods(), withPods('/registry/configmaps/default/')].map(restart);
    expect(pods!.value('cpu_clients') - configMaps!.value('cpu_clients')).toBeGreaterThan(0.9 * cpuSeconds(copy));
  });
});

test('a cluster that has long been running lists nothing, whatever it stores', () => {
  const [empty, full] = [{}, withPods()].map((sections) => runCluster({ nodes: 5 }, '5s', sections));
  expect(full!.value('informer_lists')).toBe(0);
  expect(full!.value('cpu_clients')).toBeLessThan(empty!.value('cpu_clients') + 0.1);
});

test('a watch cache that is reinitialized decodes and copies its objects again', () => {
  const crashes = ['m1', 'm2', 'm3'].map((target) => ({ at: '3s', action: 'crash', target, for: '500ms' }));
  const faults = [{ at: '2s', action: 'compact', target: 'm1' }, ...crashes];
  const workload = { nodes: 0, probe: { updates: '2/s' } };
  const [empty, full] = [{}, withPods()].map((sections) => runCluster(workload, '20s', { faults, ...sections }));
  const addedSec = full!.value('cpu_clients') - empty!.value('cpu_clients');
  expect(addedSec).toBeGreaterThan(0.9 * cpuSeconds(OBJECT_BYTE_US.decode + OBJECT_BYTE_US.copy));
});

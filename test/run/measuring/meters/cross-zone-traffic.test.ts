import { expect, it } from 'vitest';
import { parseScenario, runScenario } from '../../../../src/index.ts';

const VALUE_BYTES = 100_000;
const PUTS = 30;

/** The traffic between zones per put, in units of the value's size. The client is in the zone of m1. */
function valuesPerPut(zones: readonly string[], leader: string, balancer: unknown) {
  const document = {
    name: 'zones',
    cluster: { leader, members: zones.map((zone, i) => ({ name: `m${i + 1}`, zone })) },
    network: { zones: { rtt: '1ms', of: { client1: zones[0] } } },
    client: { balancer },
    workload: { kind: 'sequential', operations: 'put', 'value-size': `${VALUE_BYTES}B`, count: PUTS },
  };
  const { metrics } = runScenario(parseScenario(JSON.stringify(document))).result;
  const names = ['cross_zone_client_bytes', 'cross_zone_peer_bytes', 'cross_zone_bytes'];
  return names.map((name) => metrics[name] && Number((metrics[name].value / VALUE_BYTES / PUTS).toFixed(1)));
}

const to = (member: string) => ({ name: 'fixed', to: member });

it('cross-zone traffic counts a value each time it leaves a zone', () => {
  const zones = ['a', 'b', 'c'];
  expect(valuesPerPut(zones, 'm1', to('m1'))).toEqual([0, 2, 2]);
  expect(valuesPerPut(zones, 'm2', to('m2'))).toEqual([1, 2, 3]);
  // A follower forwards the value to the leader, which sends it back.
  expect(valuesPerPut(zones, 'm2', to('m1'))).toEqual([0, 3, 3]);
  expect(valuesPerPut(zones, 'm2', to('m3'))).toEqual([1, 3, 4]);
});

it('cross-zone traffic excludes traffic within a zone', () => {
  expect(valuesPerPut(['a', 'a', 'b'], 'm2', to('m1'))).toEqual([0, 1, 1]);
  expect(valuesPerPut(['a', 'a', 'a'], 'm2', to('m1'))).toEqual([undefined, undefined, undefined]);
});

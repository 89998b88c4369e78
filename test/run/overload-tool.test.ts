import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../src/run/cluster.ts';
import { OverloadTool } from '../../src/run/overload-tool.ts';
import { settle } from '../../src/run/settle.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { countingWrites } from '../model/network/writes.ts';

/** Builds the thesis's cluster, and stores the value that the load will read. */
function prepared() {
  const path = new URL('../../scenarios/forecast-thesis.yaml', import.meta.url);
  const parsed = parseScenario(readFileSync(path), 'forecast-thesis.yaml');
  if (!('scenario' in parsed)) throw new Error('the scenario must be well formed');
  const cluster = new Cluster(parsed.scenario, 'overload');
  settle(cluster, undefined);
  const tool = new OverloadTool(cluster, parsed.scenario);
  let ready = false;
  tool.prepare(700_000, () => {
    ready = true;
  });
  cluster.simulator.run(cluster.simulator.nowUs + 5_000_000);
  expect(ready).toBe(true);
  return { cluster, tool, leader: cluster.leader! };
}

const LOAD = { clients: 60, connections: 6, inFlight: 1, count: 0, valueBytes: 700_000 };

describe("etcd's benchmark tool", () => {
  test("saturates the leader's network interface without causing a leader change", () => {
    const { cluster, tool, leader } = prepared();
    const { simulator } = cluster;
    tool.start(leader.name, LOAD);
    simulator.run(simulator.nowUs + 2_000_000);
    const before = tool.record.gets;
    simulator.run(simulator.nowUs + 5_000_000);
    const bytesPerSec = ((tool.record.gets - before) * 700_000) / 5;
    // At 1 Gbit/s, 1448 of every 1538 bytes are payload. The bounds allow for one get more or fewer.
    expect(bytesPerSec).toBeGreaterThan(110e6);
    expect(bytesPerSec).toBeLessThan(121e6);
    expect(tool.record.errors).toBe(0);
    expect(cluster.leader).toBe(leader);
  });

  test('cancels its requests when it is stopped, and can be restarted', () => {
    const { cluster, tool, leader } = prepared();
    const { simulator, network } = cluster;
    const stop = tool.start(leader.name, LOAD);
    simulator.run(simulator.nowUs + 3_000_000);
    stop();
    const { gets, errors } = tool.record;
    simulator.run(simulator.nowUs + 500_000);
    const writes = countingWrites(network, leader.address.host);
    simulator.run(simulator.nowUs + 2_000_000);
    // Only Raft messages remain.
    expect(writes()).toBeLessThan(200);
    expect(tool.record).toMatchObject({ gets, errors });
    tool.start(leader.name, LOAD);
    simulator.run(simulator.nowUs + 3_000_000);
    expect(tool.record.gets).toBeGreaterThan(gets + 100);
  });

  test('sends the configured number of reads', () => {
    const { cluster, tool, leader } = prepared();
    tool.start(leader.name, { ...LOAD, clients: 5, count: 7 });
    cluster.simulator.run(cluster.simulator.nowUs + 20_000_000);
    expect(tool.record.gets).toBe(35);
  });
});

import { describe, expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../src/index.ts';
import { resultWarnings } from '../../src/run/measuring/result-warnings.ts';

function run(large: object, version = '3.6.18') {
  const streams = {
    small: { operation: 'put', rate: '5/s', arrivals: 'even', timeout: '3s', to: 'm1' },
    large: { operation: 'put', count: 1, at: '2s', to: 'm1', ...large },
  };
  const scenario = {
    name: 'large',
    cluster: { version, leader: 'm1', raft: { 'heartbeat-interval': '500ms', 'election-timeout': '8s' } },
    network: { members: { egress: { delay: '5ms', rate: '2Mbit' } } },
    workload: { kind: 'mixed', streams },
    stop: { after: '30s', 'when-done': false },
  };
  return runScenario(parseScenario(JSON.stringify(scenario))).result;
}

describe('a large value on a link of 2 Mbit/s', () => {
  // Two copies of 700 kB, with 66 bytes of headers per 1448, take 5.86 s. Real etcd 3.6.18 stopped writes for 5.9 s.
  test.each(['3.4', '3.6.18'])(
    'stops writes only while it is transferred, despite the read timeout of etcd %s',
    (version) => {
      const { metrics } = run({ 'value-size': '700kB' }, version);
      expect(metrics['no_writes']!.value).toBeGreaterThan(5.5);
      expect(metrics['no_writes']!.value).toBeLessThan(6.5);
    },
  );

  test('causes a warning only if its transfer outlasts the write timeout', () => {
    const [short, long] = [run({ 'value-size': '500kB' }), run({ 'value-size': '700kB' })];
    expect(resultWarnings([short])).toEqual([]);
    expect(resultWarnings([short, long])).toEqual([
      expect.stringMatching(/^in 1 of 2 runs, a single Raft message took 5\.\d s/),
    ]);
  });
});

import { describe, expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../../src/index.ts';

function run(workload: object, others: object = {}) {
  const scenario = { name: 'idle-time', cluster: { leader: 'm1' }, workload, 'allow-quorum-loss': true, ...others };
  const { result, startUs, endUs } = runScenario(parseScenario(JSON.stringify(scenario)));
  return {
    throughput: result.metrics['throughput']!,
    gap: result.metrics['longest_gap']!,
    latencyMs: result.metrics['put_latency_mean']!.value,
    seconds: (endUs - startUs) / 1e6,
  };
}

const mixed = (streams: object) => ({ kind: 'mixed', streams });
const JOB = { operation: 'put', count: 20 };
const WATCH = { operation: 'watch', prefix: '/other/', for: '6s' };

describe('throughput and longest_gap', () => {
  test('exclude the time during which only a watch is still running', () => {
    const network = { members: { egress: { delay: '10ms' } } };
    const { throughput, gap, seconds, latencyMs } = run(mixed({ job: { ...JOB, to: 'm1' }, watch: WATCH }), {
      network,
    });
    expect(seconds).toBe(6);
    // With one write in flight, the throughput is the inverse of the latency.
    expect(throughput.value).toBeCloseTo(1000 / latencyMs, 6);
    expect(gap.value).toBeLessThan(35);
  });

  test.each([
    { kind: 'sequential', operations: 'put', count: 20 },
    { kind: 'closed-loop', operations: 'put', count: 20, clients: 2 },
    { kind: 'open-loop', operations: 'put', count: 20, rate: '100/s' },
    { kind: 'benchmark-put', total: 20 },
    mixed({ job: JOB }),
  ])('are unchanged if the run continues after a $kind workload has finished', (workload) => {
    const longer = run(workload, { stop: { after: '3s', 'when-done': false } });
    expect(longer).toEqual({ ...run(workload), seconds: 3 });
  });

  test('count an outage in full while a request is open, even after its stream was due to end', () => {
    const faults = ['m2', 'm3'].map((target) => ({ at: '1.05s', action: 'crash', target }));
    const writes = { operation: 'put', rate: '10/s', arrivals: 'even', for: '2s', to: 'm1' };
    const { throughput, gap } = run(mixed({ writes, watch: WATCH }), { faults, stop: { after: '5s' } });
    expect(throughput.value).toBeCloseTo(10 / 5);
    expect(gap).toMatchObject({ value: expect.closeTo(4000, -1), isLowerBound: true });
  });
});

test("a caller's think time does not extend its stream beyond `for`", () => {
  const { seconds, gap } = run(mixed({ job: JOB, slow: { operation: 'put', for: '2s', 'think-time': '5m' } }));
  expect(seconds).toBe(2);
  expect(gap.isLowerBound).toBeUndefined();
});

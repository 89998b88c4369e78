import { describe, expect, it } from 'vitest';
import { type Assertion, readAssertion } from '../../../src/analysis/judging/assertions.ts';
import { untilFailedCollector } from '../../../src/analysis/judging/early-stop.ts';
import { simulate } from '../../../src/host/jobs/simulate.ts';
import { Sample } from '../../../src/run/measuring/sample.ts';

const PUTS = `
name: puts
cluster: { leader: m1 }
client: { balancer: round-robin, request-timeout: 1s }
workload: { kind: open-loop, operations: put, rate: 30/s }
faults: [{ at: 1s, action: crash, target: m1 }]
stop: { after: 12s }
`;

function run(...texts: readonly string[]) {
  const assertions = texts.map((text) => readAssertion(text, { failures: [] }) as Assertion);
  const task = { text: PUTS, fileName: 'puts.yaml', set: [], plugIns: [], replication: 0 };
  return simulate(task, untilFailedCollector(assertions), undefined);
}

describe('a run that stops early on a failed assertion', () => {
  it.each([
    'errors = 0',
    'errors <= 3',
    'leader_changes = 0',
    'wait_max < 900ms',
    'wait_p99 < 500ms',
    'wait_mean < 20ms',
  ])('reports only the failed metric, as a lower bound: %s', async (assertion) => {
    const [metric = ''] = assertion.split(' ');
    const [{ metrics, untilStopped }, whole] = [await run(assertion, 'throughput > 1/s'), await run()];
    expect(Object.keys(metrics)).toEqual([metric]);
    expect(metrics[metric]!.isLowerBound).toBe(true);
    expect(metrics[metric]!.value).toBeLessThanOrEqual(whole.metrics[metric]!.value);
    expect(untilStopped!['virtual_time']!.value).toBeLessThan(8);
  });

  // After 3 s, a third of all requests so far have been slow.
  it.each(['wait_median < 100ms', 'wait_mean < 200ms', 'errors < 1000', 'leader_changes <= 1', 'operations > 1000'])(
    'continues as long as the assertion is not certain to fail: %s',
    async (assertion) => {
      const { metrics, untilStopped } = await run(assertion);
      expect([metrics, untilStopped]).toEqual([(await run()).metrics, undefined]);
    },
  );
});

it('quantile() with extra zeros equals the quantile of a sample that contains those zeros', () => {
  const [without, withZeros] = [new Sample(), new Sample()];
  for (const value of [3, 1, 4, 1, 5]) for (const sample of [without, withZeros]) sample.add(value);
  for (let zeros = 1; zeros < 9; zeros++) {
    withZeros.add(0);
    for (const q of [0, 0.3, 0.5, 0.95, 1]) expect(without.quantile(q, zeros)).toBeCloseTo(withZeros.quantile(q), 9);
  }
});

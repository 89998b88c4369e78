import { describe, expect, test } from 'vitest';
import type { RunResult } from '../../../../src/run/result.ts';
import { invoke } from '../../../cli/invoke.ts';

async function run(settings: Readonly<Record<string, string>>, ...more: readonly string[]) {
  const set = Object.entries(settings).flatMap(([path, value]) => ['--set', `${path}=${value}`]);
  const { stdout, exitCode } = await invoke('run', 'hello', ...set, ...more, '--format', 'json');
  const { metrics } = JSON.parse(stdout) as RunResult;
  return { metrics, exitCode, count: (name: string): number => metrics[name]!.value };
}

const WRITES = { workload: '{kind: open-loop, operations: put, rate: 20/s}', 'stop.after': '12s' };
const crashOf = (...members: readonly string[]) => ({
  faults: `[${members.map((target) => `{at: 2s, action: crash, target: ${target}}`).join()}]`,
  'allow-quorum-loss': 'true',
});

describe('the share of failed requests', () => {
  test.each(['0s', '3s'])('counts failed and unanswered requests after a warm-up of %s', async (warmUp) => {
    const { count } = await run({ ...WRITES, ...crashOf('m1', 'm2'), 'warm-up': warmUp });
    expect(Math.min(count('errors'), count('unanswered'))).toBeGreaterThan(0);
    const unsuccessful = count('errors') + count('unanswered');
    expect(count('failed_request_share')).toBe(unsuccessful / (unsuccessful + count('operations')));
  });

  test('can be asserted as a percentage', async () => {
    const assertion = ['--expect', 'failed_request_share < 1%'];
    expect((await run(WRITES, ...assertion)).exitCode).toBe(0);
    expect((await run({ ...WRITES, ...crashOf('leader') }, ...assertion)).exitCode).toBe(1);
  });

  test('is absent if there are no requests, so an assertion on it does not pass', async () => {
    const idle = { workload: '{kind: idle}', 'stop.after': '1s' };
    const { metrics, exitCode } = await run(idle, '--expect', 'failed_request_share < 1%');
    expect(Object.keys(metrics).filter((name) => name.startsWith('failed_'))).toEqual([]);
    expect(exitCode).toBe(1);
  });

  test('is reported for API calls as failed_api_call_share', { tags: 'long' }, async () => {
    const { count } = await run({
      workload: '{kind: kubernetes, nodes: 5}',
      'stop.after': '20s',
      ...crashOf('m1', 'm2'),
    });
    const [failed, unanswered] = [count('api_calls_failed'), count('api_calls_unanswered')];
    expect(failed).toBeGreaterThan(0);
    expect(count('failed_api_call_share')).toBe((failed + unanswered) / (count('api_calls') + unanswered));
  });
});

test('wait_* metrics include a withoutFailed value only if some requests failed', async () => {
  const { metrics, count } = await run({ ...WRITES, ...crashOf('leader') });
  for (const statistic of ['mean', 'p99', 'max']) {
    expect(metrics[`wait_${statistic}`]!.withoutFailed).toBeCloseTo(count(`put_latency_${statistic}`), 6);
  }
  expect((await run(WRITES)).metrics['wait_mean']).not.toHaveProperty('withoutFailed');
});

/* Tests the benchmarks that exit after a failed request, as etcd's do. */

import { describe, expect, test } from 'vitest';
import { invokeOn } from '../../cli/invoke-scenario.ts';

describe.each([
  ['watch-latency', 'faults=[{ at: 500ms, action: partition, target: leader }]'],
  // The client repeats a lease grant that times out, but not one that etcd refuses.
  ['lease-keepalive', 'cluster.prefill={ size: 4MB, keys: 100 }'],
])('benchmark %s', (command, trouble) => {
  const scenario = `
name: benchmark
cluster: { leader: m1, raft: { quota-backend-bytes: 2MB } }
workload: { kind: benchmark-${command}, total: 300 }
stop: { after: 60s }
expect: [benchmark_total < 50s]
`;

  test('has no result after a failed request, and the verdict says that it aborted', async () => {
    const { exitCode, stdout, text } = await invokeOn('run', scenario, '--set', trouble, '--format', 'json');
    expect(exitCode).toBe(1);
    expect(JSON.parse(stdout).metrics).not.toHaveProperty('benchmark_average');
    expect(text).toContain('the benchmark aborted, so it has no result');
    expect(text).toContain('The benchmark aborted after a failed request');
    expect(text).not.toContain('stop.after');
  });

  test('finishes in a healthy cluster', async () => {
    const { exitCode } = await invokeOn('run', scenario, '--expect', 'benchmark_aborted = 0');
    expect(exitCode).toBe(0);
  });
});

describe('if only a long partition aborts the benchmark', { tags: 'long' }, () => {
  const scenario = `
name: benchmark
cluster: { leader: m1 }
workload: { kind: benchmark-watch-latency, total: 300 }
faults: [{ at: 500ms, action: partition, target: leader, for: 1s }]
stop: { after: 60s }
`;
  const once = ['--replications', '1', '--jobs', '1'];

  test('a sweep names the abort, and asks for no longer run', async () => {
    const { text } = await invokeOn('sweep', scenario, '--vary', 'faults[0].for=100ms,20s', ...once);
    expect(text).toContain('The benchmark aborts after a failed request');
    expect(text).not.toContain('stop.after');
  });

  test('so do a sweep and limit of the outage, which the abort cuts short', async () => {
    const sweep = await invokeOn(
      'sweep',
      scenario,
      '--vary',
      'faults[0].for=100ms,20s',
      '--metrics',
      'no_writes',
      ...once,
    );
    const options = ['--vary', 'faults[0].for=1s..20s', '--expect', 'no_writes < 30s', ...once];
    for (const { text } of [sweep, await invokeOn('limit', scenario, ...options)]) {
      expect(text).toContain('The benchmark aborts after a failed request');
      expect(text).not.toContain('stop.after');
    }
  });

  test('a sweep still asks for a longer run if another cell has only run out of time', async () => {
    const axes = ['--vary', 'faults[0].for=100ms,20s', '--vary', 'workload.total=300,100000'];
    const { text } = await invokeOn('sweep', scenario, ...axes, '--set', 'stop.after=10s', ...once);
    expect(text).toContain('Raise stop.after to give the runs time to finish. The benchmark aborts');
  });

  test('compare names each metric that the abort leaves unfinished', async () => {
    const options = ['--set', 'faults[0].for=20s', '--vary', 'faults[0].at=500ms,900ms', '--replications', '2'];
    const text = (await invokeOn('compare', scenario, ...options, '--jobs', '1')).stdout.replace(/\s+/g, ' ');
    expect(text).toMatch(/Time without writes with [^:]*500 ms: 2 of 2 did not finish/);
    expect(text).toMatch(/Benchmark duration with [^:]*500 ms: 2 of 2 did not finish/);
  });

  test.each([
    ['finishes', 'stop.after=60s'],
    ['runs out of time', 'stop.after=1500ms'],
  ])('compare says once, and of no single metric, that a design that %s never met its fault', async (_, stop) => {
    const designs = ['--set', 'faults[0].for=20s', '--vary', 'faults[0].at=500ms,100s'];
    const options = [...designs, '--set', stop, '--replications', '2'];
    const text = (await invokeOn('compare', scenario, ...options, '--jobs', '1')).stdout.replace(/\s+/g, ' ');
    expect(text).toContain('With faults[0].at = 100 s, 2 of 2 runs ended before');
    expect(text.match(/runs ended before/g)).toHaveLength(1);
  });

  test("limit's answer names the abort", async () => {
    const options = ['--vary', 'faults[0].for=100ms..20s', '--expect', 'benchmark_p99 < 1s', ...once];
    const { stdout } = await invokeOn('limit', scenario, ...options);
    expect(stdout.replace(/\s+/g, ' ')).toContain('is not measured (the benchmark aborted');
  });
});

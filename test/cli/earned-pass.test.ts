/* Exit code 0 means that the assertions were tested: lost requests, unfinished steps and missing runs earn no pass. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder, invoke } from './invoke.ts';
import { invokeOn } from './invoke-scenario.ts';

const OPEN_LOOP = '{ kind: open-loop, operations: put, rate: 40/s, timeout: 1s }';
const CLOSED_LOOP = '{ kind: closed-loop, operations: put, clients: 2, think-time: 100ms, timeout: 1s }';
const STREAMS = `{ kind: mixed, streams: {
  paced: { operation: put, rate: 20/s, timeout: 1s },
  looping: { operation: put, think-time: 100ms, timeout: 1s } } }`;
/** A third of the requests time out for 6 s, while the others succeed at once. */
const HANG = '{ at: 1s, action: pause, target: m2, for: 6s }';

function scenarioWith(assertions: readonly string[], { workload = OPEN_LOOP, faults = HANG } = {}): string {
  return `
name: gate
cluster: { members: [m1, m2, m3, { name: m4, spare: true }], leader: m1 }
allow-quorum-loss: true
workload: ${workload}
faults: [${faults}]
stop: { after: 12s }
expect: [${assertions.join()}]
`;
}

const run = (scenario: string) => invokeOn('run', scenario, '--jobs', '1');

describe('a bound on a latency', { tags: 'long' }, () => {
  test.each([
    [1, OPEN_LOOP, ['put_latency_p99 < 3s']],
    [1, OPEN_LOOP, ['put_latency_p95 < 3s']],
    [1, OPEN_LOOP, ['put_latency < 3s']],
    [1, OPEN_LOOP, ['wait_max < 3s']],
    [0, OPEN_LOOP, ['put_latency_p50 < 3s']],
    [0, OPEN_LOOP, ['put_latency_p99 > 1us']],
    [0, OPEN_LOOP, ['put_latency_p99 < 3s', 'errors < 500']],
    [0, OPEN_LOOP, ['put_latency_p99 < 3s', 'failed_request_share < 50%']],
    [1, OPEN_LOOP, ['put_latency_p99 < 3s', 'no_writes < 3s', 'longest_gap < 9s', 'unanswered = 0', 'errors > 0']],
    [1, CLOSED_LOOP, ['put_latency_p99 < 3s']],
    [1, CLOSED_LOOP, ['put_latency_p99 < 3s', 'no_writes < 9s']],
    [0, CLOSED_LOOP, ['put_latency_p99 < 3s', 'errors < 500']],
    [1, STREAMS, ['latency_looping_p99 < 3s', 'no_writes < 9s']],
    [1, STREAMS, ['latency_paced_p99 < 3s', 'no_writes < 9s']],
    [1, STREAMS, ['latency_paced_p99 < 3s', 'errors_looping < 500']],
    [0, STREAMS, ['latency_paced_p99 < 3s', 'errors_paced < 500']],
    [1, STREAMS, ['put_latency_p99 < 3s', 'errors_looping < 500']],
    [0, STREAMS, ['put_latency_p99 < 3s', 'errors_looping < 500', 'errors_paced < 500']],
  ])('gives exit code %i if requests of %s time out, with %j', async (code, workload, assertions) => {
    const { exitCode, text } = await run(scenarioWith(assertions, { workload }));
    expect([exitCode, text.includes('within its limit, but')], text).toEqual([code, code === 1]);
  });

  test('names an assertion with which the run passes', async () => {
    const { text } = await run(scenarioWith(['put_latency_p99 < 3s']));
    const [, accepted] = /but 1\d % of the requests failed .* also assert (failed_request_share <= \d+%)/.exec(text)!;
    expect((await run(scenarioWith(['put_latency_p99 < 3s', accepted!]))).exitCode).toBe(0);
  });

  test.each([
    [0, HANG],
    [1, `${HANG}, { at: 10s, action: pause, target: m3, for: 1ms }`],
  ])('gives exit code %i beside a bound on the errors after the last of %s', async (code, faults) => {
    const { exitCode, text } = await run(
      scenarioWith(['put_latency_p99 < 3s', 'after_fault_errors < 500'], { faults }),
    );
    expect([exitCode, text.includes('within its limit, but')], text).toEqual([code, code === 1]);
  });

  test('depends only on its own kind of request', async () => {
    const workload = OPEN_LOOP.replace('put', '{ put: 1, sget: 1 }');
    const faults = ['m2', 'm3'].map((target) => `{ at: 3s, action: crash, target: ${target}, for: 4s }`).join();
    const { text } = await run(scenarioWith(['sget_latency_p99 < 3s', 'put_latency_p99 < 3s'], { workload, faults }));
    expect(text).toMatch(/passed: sget_latency_p99 < 3s failed: put_latency_p99/);
  });

  test.each([
    ['sweep', ['--vary', 'seed=1,2', '--replications', '1']],
    ['compare', ['--vary', 'balancer=round-robin,random', '--replications', '2']],
  ])('fails in %s too', async (command, options) => {
    const { exitCode, text } = await invokeOn(
      command,
      scenarioWith(['put_latency_p99 < 3s']),
      ...options,
      '--jobs',
      '1',
    );
    expect([exitCode, text.includes('within its limit, but')]).toEqual([1, true]);
  });

  test.each([
    [1, []],
    [1, ['errors < 500', 'drill.leader-dies.no_writes < 9s']],
    [0, ['drill.leader-dies.failed_requests < 500']],
  ])('gives exit code %i in a drill, with %j', async (code, others) => {
    const scenario = scenarioWith(['drill.leader-dies.p99 < 9s', ...others], { faults: '' });
    const options = ['--failures', 'leader-dies', '--replications', '1', '--jobs', '1'];
    expect((await invokeOn('drill', scenario, ...options)).exitCode).toBe(code);
  });

  test('lets limit find the rate at which the database fills up', async () => {
    const scenario = scenarioWith(['put_latency_p99 < 100ms'], { faults: '' });
    const set = ['--set', 'cluster.raft.quota-backend-bytes=2MB', '--set', 'workload.value-size=20kB'];
    const { text } = await invokeOn(
      'limit',
      scenario,
      ...set,
      '--vary',
      'rate=1/s..200/s',
      '--replications',
      '1',
      '--jobs',
      '1',
    );
    // 2 MB hold about 100 values of 20 kB, which 12 s reach at 8 per second.
    expect(text).toMatch(/passes up to a request rate of [5-9][.\d]*\/s .* bottleneck is the storage quota/);
    expect(text).toMatch(/If that is acceptable, also assert failed_request_share/);
  });
});

describe('errors = 0', { tags: 'long' }, () => {
  const judged = (faults: string) => run(scenarioWith(['errors = 0'], { faults }));

  test('fails if a learner is never promoted', async () => {
    const learner = '{ at: 2s, action: add-learner, target: m4, promote: true }';
    expect((await judged(learner)).exitCode).toBe(0);
    const { exitCode, text } = await judged(`{ at: 1s, action: partition, target: m4 }, ${learner}`);
    expect([exitCode, text.includes('faults[1] (add-learner at 2 s) never finished')]).toEqual([1, true]);
  });

  test('passes beside a step that never finishes only if operations_unfinished accepts that step', {
    tags: 'slow',
  }, async () => {
    const faults = '{ at: 1s, action: crash, target: m3 }, { at: 2s, action: save-snapshot, target: m3 }';
    const judgedWith = (...more: string[]) => run(scenarioWith(['no_writes < 5s', ...more], { faults }));
    const { exitCode, text } = await judgedWith();
    expect([exitCode, /assert\s+operations_unfinished\s+=\s+1/.test(text)], text).toEqual([1, true]);
    expect((await judgedWith('operations_unfinished = 1')).exitCode).toBe(0);
    expect((await judgedWith('operations_unfinished <= 1')).exitCode).toBe(0);
    expect((await judgedWith('operations_unfinished = 0')).exitCode).toBe(1);
  });

  test('passes if the end of the run cuts off a repetition, but not the only attempt', async () => {
    const backup = (when: string) => `{ ${when}, action: save-snapshot, target: m3 }`;
    const { exitCode, text } = await judged(backup('at: 1.9999s, every: 5s'));
    expect([exitCode, text.includes('began, but did not finish')], text).toEqual([0, true]);
    expect((await judged(backup('at: 11.9999s'))).exitCode).toBe(1);
  });

  test('fails if a leadership transfer fails', async () => {
    const { exitCode, text } = await run(
      scenarioWith(['no_writes < 3s'], {
        faults: '{ at: 1s, action: crash, target: m2, for: 9s }, { at: 2s, action: move-leader, target: m2 }',
      }),
    );
    expect([exitCode, text.includes('leader transfer took too long')]).toEqual([1, true]);
  });
});

test('merge --partial passes no assertion while the shard that fails it is missing', { tags: 'long' }, async () => {
  const shards = emptyFolder();
  const scenario = scenarioWith(['put_latency_p99 < 50ms'], { faults: '' });
  const sweep = ['--vary', 'delay=1ms,30ms,2ms,3ms', '--replications', '1', '--jobs', '1'];
  await invokeOn('sweep', scenario, ...sweep, '--shard', '1/2', '--out', join(shards, '1'));
  const partial = await invoke('merge', shards, '--partial');
  expect(partial.exitCode).toBe(1);
  expect(partial.stderr).toContain('not decided, since 2 of its 4 runs are missing');
  expect(partial.stdout + partial.stderr).not.toMatch(/passed: |passes/);
});

test('merge keeps the verdict of 1.12.0 on a repetition that the end of the run cut off', {
  tags: 'long',
}, async () => {
  const shards = emptyFolder();
  const faults = '{ at: 1.9999s, every: 5s, action: save-snapshot, target: m3 }';
  const sweep = ['--vary', 'delay=1ms,2ms', '--replications', '1', '--jobs', '1'];
  for (const shard of ['1', '2']) {
    const out = join(shards, shard);
    await invokeOn('sweep', scenarioWith(['errors = 0'], { faults }), ...sweep, '--shard', `${shard}/2`, '--out', out);
    // Remove what 1.12.0 did not record.
    const stored = readFileSync(join(out, 'cells.jsonl'), 'utf8');
    expect(stored).toContain('"isCutOff":true');
    writeFileSync(join(out, 'cells.jsonl'), stored.replace(/,"isCutOff":true|,"operations_unfinished":\{.*?\}/g, ''));
  }
  const { exitCode, stderr } = await invoke('merge', shards);
  expect(exitCode, stderr).toBe(0);
});

test("a latency's share of lost requests says what it counts if other requests fared better", {
  tags: 'long',
}, async () => {
  const workload = '{ kind: open-loop, operations: { put: 1, sget: 1 }, rate: 40/s, timeout: 1s }';
  const faults = '{ at: 1s, action: partition, target: m2, for: 6s }';
  const { text } = await run(scenarioWith(['put_latency_p99 < 3s'], { workload, faults }));
  expect(text.replace(/\s+/g, ' ')).toMatch(/% of the requests that put_latency_p99 covers failed/);
});

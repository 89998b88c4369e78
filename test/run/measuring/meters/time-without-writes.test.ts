import { describe, expect, it } from 'vitest';
import { invoke } from '../../../cli/invoke.ts';

const LOAD = [
  ...['--set', 'workload={kind: open-loop, operations: {put: 1, lget: 1}, rate: 40/s, timeout: 2s}'],
  ...['--set', 'stop.after=20s'],
];

async function metrics(...args: readonly string[]) {
  const { stdout, exitCode } = await invoke('run', 'hello', ...LOAD, '--format', 'json', ...args);
  const all: Record<string, { value: number }> = JSON.parse(stdout).metrics;
  return { exitCode, ...Object.fromEntries(Object.entries(all).map(([name, { value }]) => [name, value])) } as Record<
    string,
    number
  >;
}

const faults = (...list: readonly string[]) => ['--set', `faults=[${list.join(', ')}]`];
const LEADER_DIES = faults('{at: 4s, action: crash, target: leader}');

describe('no_writes', () => {
  it('is 0 without a fault, even if writes are rare', async () => {
    expect(await metrics('--set', 'workload.rate=1/s')).toMatchObject({ no_writes: 0 });
  });

  it('is absent for a read-only workload', async () => {
    expect(await metrics('--set', 'workload.operations=lget', ...LEADER_DIES)).not.toHaveProperty('no_writes');
  });

  it('does not grow if a compactor write times out long after the outage', async () => {
    const compacted = [
      '--set',
      'workload.compaction-interval=10ms',
      '--set',
      'workload.rate=4/s',
      ...faults('{at: 2s, action: partition, target: leader}'),
    ];
    const load = [...compacted, '--set', 'client.endpoints=m2', '--set', 'cluster.leader=m1'];
    expect((await metrics(...load, '--set', 'stop.after=6s'))['no_writes']).toBe((await metrics(...load))['no_writes']);
  });

  it('extends to the end of the run if the quorum is never restored', async () => {
    const lost = faults('{at: 4s, action: pause, target: m2}', '{at: 4s, action: pause, target: m3}');
    const forever = ['--set', 'allow-quorum-loss=true', '--set', 'workload.timeout=0s'];
    expect((await metrics(...lost, ...forever))['no_writes']).toBeCloseTo(16, 0);
  });
});

describe('the recovery metric', () => {
  it('is computed only on request', async () => {
    expect(await metrics(...LEADER_DIES)).not.toHaveProperty('recovery');
    expect(await metrics(...LEADER_DIES, '--expect', 'recovery < 10s')).toMatchObject({ exitCode: 0 });
    expect(await metrics(...LEADER_DIES, '--set', 'expect=[recovery < 0.5s]')).toMatchObject({ exitCode: 1 });
  });

  it('is measured from the fault with the longest trouble', async () => {
    const two = faults('{at: 2s, action: pause, target: m2, for: 1s}', '{at: 9s, action: pause, target: m3, for: 2s}');
    expect((await metrics(...two, '--metrics', 'recovery'))['recovery']).toBeCloseTo(2, 0);
  });

  it('fails an assertion if the cluster does not recover', async () => {
    const hangs = faults('{at: 4s, action: pause, target: m2}');
    expect(await metrics(...hangs, '--expect', 'recovery < 100s')).toMatchObject({ exitCode: 1 });
  });

  it('has the same value in `run` and `drill`, as does no_writes', async () => {
    const one = ['--failures', 'leader-dies', '--replications', '1', '--format', 'json'];
    const [drilled] = JSON.parse((await invoke('drill', 'hello', ...LOAD, ...one)).stdout);
    const run = await metrics(...LEADER_DIES, '--metrics', 'recovery,no_writes');
    expect(run['no_writes']).toBeGreaterThan(0.8);
    expect(run['no_writes']).toBeCloseTo(drilled.withoutWritesSec.median, 3);
    expect(run['recovery']).toBeCloseTo(drilled.recoverySec.median, 3);
  });
});

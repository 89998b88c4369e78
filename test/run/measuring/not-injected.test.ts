import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../../src/library.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const BASE = {
  name: 'test',
  cluster: { leader: 'm1' },
  client: { balancer: 'pick-leader' },
  workload: { kind: 'open-loop', operations: 'put', rate: '5/s' },
  stop: { after: '15s' },
};
const notInjected = (more: object) =>
  runScenario(parseScenario(JSON.stringify({ ...BASE, ...more }))).result.notInjected;

const crash = { at: '1s', action: 'crash', target: 'm3' };
const removal = { at: '8s', action: 'change-members', change: 'remove', target: 'm2' };

function command(name: string, ...args: string[]) {
  const file = join(emptyFolder(), 'refused.yaml');
  writeFileSync(file, JSON.stringify({ ...BASE, faults: [crash, removal] }));
  return invoke(name, file, '--jobs', '1', ...args);
}

describe('an admin operation that etcd refuses', () => {
  test("is listed in the result with etcd's error", () => {
    expect(notInjected({ faults: [crash, removal] })).toEqual([
      { what: 'faults[1] (change-members at 8 s)', reason: 'refused', error: 'etcdserver: unhealthy cluster' },
    ]);
    expect(notInjected({ faults: [crash, { at: '2s', action: 'defragment', target: 'm3' }] })).toMatchObject([
      { reason: 'refused' },
    ]);
  });

  test.each([
    [[], 0],
    [['errors = 0'], 1],
    [['operations_refused = 0'], 1],
    [['operations_refused <= 1'], 1],
    [['errors = 0', 'operations_refused <= 1'], 1],
    [['errors = 0', 'operations_refused = 1'], 0],
  ])(
    'fails a run with assertions unless one of them requires the refusal (assertions %j, exit code %i)',
    async (assertions, exitCode) => {
      expect(
        await command('run', '--format', 'json', ...assertions.flatMap((each) => ['--expect', each])),
      ).toMatchObject({ exitCode });
    },
  );

  test.each([
    ['connection refused', [crash, { at: '2s', action: 'delete-keys', target: 'm3' }]],
    ['connection refused', [crash, { at: '2s', action: 'disarm', target: 'm3' }]],
    ['timed out', [crash, { ...crash, target: 'm2', for: '20s' }, { at: '2s', action: 'compact', target: 'm1' }]],
    ['bad leader transferee', [removal, { at: '10s', action: 'move-leader', target: 'm2' }]],
  ])('is reported with the error "%s" for the faults %j', (error, faults) => {
    expect(notInjected({ faults })).toMatchObject([{ reason: 'refused', error: expect.stringContaining(error) }]);
  });

  test('prevents a sweep from naming a winner, unless the scenario asserts the refusal', async () => {
    const args = ['--vary', 'delay=1ms,20ms', '--baseline', '1ms', '--replications', '3', '--metrics', 'wait_mean'];
    const winner = /slower|times as/;
    const { stdout } = await command('sweep', ...args);
    expect(stdout.split('\n\n')[0]).not.toMatch(winner);
    expect(stdout).toContain('not injected');
    expect((await command('sweep', ...args, '--set', 'expect=[operations_refused = 1]')).stdout).toMatch(winner);
  });

  test('is reported by a sweep, which excludes the cell from comparisons', async () => {
    const args = [
      '--vary',
      'faults[1].target=m3,m2',
      '--replications',
      '2',
      '--metrics',
      'wait_mean',
      '--baseline',
      'faults[1].target=m3',
    ];
    const { stdout, stderr } = await command('sweep', ...args);
    expect((stdout + stderr).replace(/\s+/g, ' ')).toContain('etcd refused faults[1]');
    const [, refused] = JSON.parse((await command('sweep', ...args, '--format', 'json')).stdout);
    expect(refused.notInjected).toBe(2);
    expect(refused.ratio).toBeUndefined();
  });
});

test.each([
  ['a fault that adds zero delay', [{ at: '1s', action: 'egress-delay', target: 'm2', delay: '0ms' }]],
  [
    'an admin operation that repeats until it succeeds',
    [
      { ...crash, for: '1s' },
      { ...removal, at: '3s', every: '9s' },
    ],
  ],
  [
    'an admin operation that a later entry retries',
    [
      { ...crash, for: '1s' },
      { ...removal, at: '3s' },
      { ...removal, at: '12s' },
    ],
  ],
])('%s counts as injected', (_, faults) => {
  expect(notInjected({ faults })).toBeUndefined();
});

test.each([BASE.workload, { ...BASE.workload, 'dial-first': true }, { kind: 'benchmark-put', total: 5 }])(
  'the workload %j is reported as never begun if clients cannot connect',
  (workload) => {
    expect(notInjected({ workload, network: { clients: { egress: { loss: '100%' } } } })).toEqual([
      { what: 'the workload', reason: 'never-began' },
    ]);
  },
);

test('a drill whose workload never began is reported as not tested', { tags: 'long' }, async () => {
  const args = [
    '--set',
    'network.clients.egress.loss=100%',
    '--failures',
    'leader-dies',
    '--replications',
    '1',
    '--jobs',
    '1',
  ];
  const { stdout, exitCode } = await invoke(
    'drill',
    'hello',
    ...args,
    '--expect',
    'drill.leader-dies.leader_changes = 1',
  );
  expect(stdout).toContain('A leader crash was not tested, since the workload never began.');
  expect(exitCode).toBe(1);
});

test('a compaction with nothing left to compact counts as injected', () => {
  const faults = ['3s', '6s'].map((at) => ({ at, action: 'compact', target: 'leader' }));
  expect(notInjected({ workload: { kind: 'idle' }, faults })).toBeUndefined();
});

describe('a repeated operation whose last attempt fails', () => {
  const defragment = { at: '2s', action: 'defragment', target: 'm2', every: '5s' };
  const lateCrash = { at: '10s', action: 'crash', target: 'm2' };
  const run = async (faults: readonly object[], ...expectations: string[]) => {
    const file = join(emptyFolder(), 'repeated.yaml');
    writeFileSync(file, JSON.stringify({ ...BASE, faults, expect: ['errors = 0', ...expectations] }));
    const { exitCode, stdout, stderr } = await invoke('run', file, '--jobs', '1');
    return { exitCode, text: (stdout + stderr).replaceAll(/\s+/g, ' ') };
  };

  test('fails the assertions, with a hint', async () => {
    const { exitCode, text } = await run([defragment, lateCrash]);
    expect(text).toMatch(/the last repetition of faults\[0\].* assert an upper bound on operations_refused/);
    expect(exitCode).toBe(1);
  });

  test.each([
    ['operations_refused <= 1', 0],
    ['operations_refused < 1', 1],
    ['operations_refused >= 0', 1],
  ])('with the assertion %s has the exit code %d', async (assertion, exitCode) => {
    expect((await run([defragment, lateCrash], assertion)).exitCode).toBe(exitCode);
  });

  test('is not accepted by an upper bound if it has never succeeded', async () => {
    expect((await run([defragment, { ...lateCrash, at: '1s' }], 'operations_refused <= 9')).exitCode).toBe(1);
  });

  const backups = (target: string, crashAt: string) => ({
    cluster: { leader: 'm1', prefill: { size: '20MB', keys: 200 } },
    network: { members: { 'line-rate': '80Mbit' } },
    faults: [
      { at: '1s', action: 'save-snapshot', target, every: '5s' },
      { at: crashAt, action: 'crash', target: 'm1' },
    ],
  });

  test('includes a backup that breaks off', () => {
    expect(notInjected(backups('m1', '12s'))).toMatchObject([{ reason: 'refused', hasSucceededBefore: true }]);
  });

  test('does not include a backup that later succeeds at the new leader', () => {
    expect(notInjected(backups('leader', '7s'))).toBeUndefined();
  });
});

/* Scenarios whose exit code depends on how assertions treat lost requests, failing reads and steps that were cut off. */
// @module-tag long

import { describe, expect, test } from 'vitest';
import { parseScenario, runScenario } from '../../../src/index.ts';
import { invokeOn } from '../invoke-scenario.ts';

const command = (name: string, scenario: string, ...args: readonly string[]) =>
  invokeOn(name, `name: case\n${scenario}`, '--jobs', '1', ...args);

const expecting = (...assertions: readonly string[]) => assertions.flatMap((assertion) => ['--expect', assertion]);

describe('a leader crash that fails under 1 % of the writes', () => {
  const CRASH = `
cluster: { members: 3, leader: m1 }
workload: { kind: open-loop, operations: put, rate: 20/s }
faults: [{ at: 20s, action: crash, target: leader }]
stop: { after: 5m }`;

  test.each(['put_latency_max < 100ms', 'put_latency_mean < 10ms'])('fails %s', { tags: 'slow' }, async (assertion) => {
    const { exitCode, text } = await command('run', CRASH, ...expecting(assertion));
    expect(exitCode).toBe(1);
    expect(text).toContain('also assert failed_request_share <= 1%');
  });

  test.each([['put_latency_p99 < 100ms'], ['wait_max < 10s'], ['put_latency_max < 100ms', 'errors < 100']])(
    'passes %s',
    { tags: 'slow' },
    async (...assertions) => {
      expect((await command('run', CRASH, ...expecting(...assertions))).exitCode).toBe(0);
    },
  );

  test('a sweep advises one bound, which all of its runs pass', async () => {
    const args = ['--set', 'stop.after=30s', '--replications', '6', ...expecting('put_latency_max < 10s')];
    const bounds = (await command('sweep', CRASH, ...args)).text.match(/failed_request_share <= \d+%/g)!;
    expect(bounds).toHaveLength(1);
    expect((await command('sweep', CRASH, ...args, ...expecting(bounds[0]))).exitCode).toBe(0);
  });
});

test('a bound on no_writes accepts no failures of a closed loop, but the advised bound on errors does', async () => {
  const scenario = `
cluster: { members: 3, leader: m1 }
workload: { kind: closed-loop, clients: 3, operations: put, think-time: 500ms, timeout: 200ms }
faults: [{ at: 0s, action: pause, target: m3 }]
stop: { after: 60s }
expect: [put_latency_p99 < 100ms, no_writes < 1s]`;
  const { exitCode, text } = await command('run', scenario);
  expect(exitCode).toBe(1);
  const [advised] = /errors <= \d+/.exec(text)!;
  expect((await command('run', scenario, ...expecting(advised))).exitCode).toBe(0);
});

describe('failing reads', () => {
  const noWrites = (streams: string, faults: string, members = 3) => {
    const scenario = `{ name: reads, cluster: { members: ${members}, leader: m1 }, allow-quorum-loss: true,
      workload: { kind: mixed, streams: { ${streams} } }, faults: [${faults}], stop: { after: 60s } }`;
    return runScenario(parseScenario(scenario)).result.metrics['no_writes']!.value;
  };
  const readsAt = (member: string) => `reads: { operation: get, to: ${member}, rate: 50/s, timeout: 1s }`;
  const writes = (rate: string, more = '') =>
    `writes: { operation: put, to: m1, rate: ${rate}, arrivals: even, timeout: 2s${more} }`;

  test.each([
    ['partition', ''],
    ['partition', ', for: 5s'],
    ['pause', ''],
    ['crash', ''],
  ])('are no outage if a %s hits a member that no writer uses%s', (action, end) => {
    expect(
      noWrites(`${writes('1/s', end)}, ${readsAt('m3')}`, `{ at: 2s, action: ${action}, target: m3, for: 12s }`),
    ).toBe(0);
  });

  test.each([
    ['pause', 1, ['m1']],
    ['crash', 1, ['m1']],
    ['pause', 3, ['m1', 'm2', 'm3']],
  ])('show a %s of all %i members between two rare writes', (action, members, targets) => {
    const faults = targets.map((target) => `{ at: 35s, action: ${action}, target: ${target}, for: 10s }`);
    expect(noWrites(`${writes('2/min')}, ${readsAt('m1')}`, faults.join(), members)).toBeGreaterThan(9);
  });

  test('show an election between two rare writes, wherever they were sent', () => {
    const crash = '{ at: 35s, action: crash, target: m1, for: 5s }';
    expect(noWrites(`${writes('2/min')}, ${readsAt('m3')}`, crash)).toBeGreaterThan(0.9);
  });
});

describe.each([
  ['a member that hangs for good', '{ at: 2s, action: pause, target: m2 }', '0.5/s'],
  ['packet loss that never ends', '{ at: 2s, action: packet-loss, target: m1, ratio: 0.5% }', '20/s'],
])('the recovery from %s', (_, fault, rate) => {
  const scenario = (faults: string) => `
cluster: { members: 5, leader: m1 }
workload: { kind: open-loop, operations: put, rate: ${rate}, timeout: 2s }
faults: [${faults}]
stop: { after: 60s }
expect: [recovery < 30s]`;

  test.each([
    'action: clock-drift, rate: 1.001',
    'action: egress-delay, delay: 0.1ms',
    'action: compact',
    'action: crash',
    'action: restart',
  ])('still fails with a harmless further fault: %s', { tags: 'slow' }, async (further) => {
    expect((await command('run', scenario(`${fault}, { at: 30s, target: m3, ${further} }`))).exitCode).toBe(1);
  });
});

test.each(['{ at: 3s, action: rolling-restart, target: m2 }', '{ at: 20s, action: restart, target: m2 }'])(
  "if the workload's end cuts off %s, the advice makes the run pass",
  async (fault) => {
    const scenario = `
cluster: { members: 3, leader: m1 }
workload: { kind: open-loop, operations: { put: 1, lget: 2 }, rate: 100/s, count: 1000 }
faults: [${fault}]
stop: { after: 40s }
expect: [acknowledged_writes_lost = 0]`;
    const { exitCode, text } = await command('run', scenario);
    expect([exitCode, text.includes('set stop.when-done: false'), text.includes('operations_unfinished = 1')]).toEqual([
      1,
      true,
      false,
    ]);
    expect((await command('run', scenario, '--set', 'stop.when-done=false')).exitCode).toBe(0);
  },
);

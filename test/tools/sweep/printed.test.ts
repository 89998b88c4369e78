import { expect, test } from 'vitest';
import { withoutDistantQuota } from '../../../src/analysis/judging/projections.ts';
import { findBaseline } from '../../../src/analysis/sweep/baseline.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { sweepFigure } from '../../../src/explain/sweep/sweep-report.ts';
import { analysisOf, type SweptScenario } from '../../../src/explain/sweep/swept-scenario.ts';
import { colors } from '../../../src/report/table.ts';
import { printedSweep } from '../../../src/tools/sweep/printed.ts';
import { invoke } from '../../cli/invoke.ts';
import { DISK, madeUpSweep } from '../../explain/sweep/made-up-sweep.ts';

const printed = (swept: SweptScenario, asked?: readonly string[]): string => printedSweep(swept, asked, colors(false));

const FAULTS = [
  '[]',
  ...['pause', 'crash', 'partition'].flatMap((action) =>
    ['m1', 'm2', 'm3'].map((target) => `[{ at: 0s, action: ${action}, target: ${target} }]`),
  ),
];
const CLIENTS = ['{ balancer: nearest }', '{ balancer: round-robin }', '{ balancer: follow-leader, proxy: true }'];

/** The proxy halves the latency, but loses requests when m1 crashes. */
const MATRIX: SweptScenario = {
  ...madeUpSweep({ faults: FAULTS, client: CLIENTS }, ([fault, client]) => ({
    wait_mean: (10 + FAULTS.indexOf(fault!)) * (client === CLIENTS[2] ? 1 : 2),
    errors: client === CLIENTS[2] && fault === FAULTS[4] ? 40 : 0,
    throughput: 100 + CLIENTS.indexOf(client!),
  })),
  metric: 'wait_mean',
};

test('a sweep over faults and balancers shows each balancer next to round robin', () => {
  const text = printed({ ...MATRIX, typed: ['faults'] });
  expect(text).toMatch(/^faults +round-robin +nearest +follow-leader, proxy$/m);
  expect(text).toMatch(/^pause m1 +22 ms +22 ms \(1\) +11 ms \(2\) faster$/m);
  expect(text.split('\n').length).toBeLessThan(30);
  expect(sweepAnswer(MATRIX).answer).toBe(
    'Request latency: with faults = (partition m3), "follow-leader, proxy" is 2 times as fast as round-robin (19 ms versus 38 ms).',
  );
  const series = ['nearest', 'round-robin', 'follow-leader, proxy'].map((name) => ({ name }));
  expect(sweepFigure(MATRIX)).toMatchObject({ panels: [{ series }] });
});

test('a sweep prints a second metric only if it reveals a harm or was requested', () => {
  expect(printed(MATRIX)).toMatch(/^Failed requests \(.*\n.*\ncrash m1 +0 +0 +40 worse\n\n/m);
  expect(printed(MATRIX)).not.toMatch(/throughput/i);
  expect(printed(MATRIX, ['wait_mean', 'throughput'])).toMatch(/^throughput \(1\/s\) +none +100 +101 +102/m);
});

test('a sweep mentions a harm that is the same in all cells', () => {
  const sweep = madeUpSweep({ [DISK]: ['ssd', 'slow'] }, ([disk]) => ({ wait_mean: disk!.length, errors: 70 }));
  expect(printed(sweep)).toContain('Not in the tables: failed requests (70).');
});

test('a sweep compares along the faults axis only if the baseline selects it', () => {
  expect(analysisOf({ ...MATRIX, axis: 'faults', baseline: '[]' }).focus.axis).toBe('faults');
  const sizes = madeUpSweep({ faults: FAULTS, 'cluster.members': ['3', '5'] }, () => ({ wait_mean: 1 }));
  expect(analysisOf(sizes).focus.axis).toBe('cluster.members');
});

test('among named cases, the default baseline is round robin without a proxy', () => {
  const direct = { 'client.balancer': 'round-robin' };
  const cases = { proxied: { ...direct, 'client.proxy': true }, direct };
  expect(findBaseline([{ path: 'way', values: Object.keys(cases), cases }])).toEqual({ axis: 'way', value: 'direct' });
});

test('a fault that was never injected is named, even in a cell without a value', () => {
  const sweep = madeUpSweep({ [DISK]: ['ssd', 'gp3', 'slow'] }, ([disk]) =>
    disk === 'slow' ? { 'not_injected: faults[0] (crash at 9 s)': 1 } : { after_fault_new_leader: 1 },
  );
  expect(printed({ ...sweep, metric: 'after_fault_new_leader' }).replace(/\s+/g, ' ')).toMatch(
    /With disk = slow, 3 of 3 .*crash at 9 s/,
  );
});

test('the summary of a sweep without requests uses peer traffic as its metric', () => {
  const idle = madeUpSweep({ 'cluster.members': ['3', '5'] }, ([members]) => ({
    peer_sent: Number(members),
    virtual_time: 10,
  }));
  expect(analysisOf(idle).focus.metric).toBe('peer_sent');
});

test.each([
  [{ time_to_quota: 57_600, virtual_time: 30 }, false],
  [{ time_to_quota: 900, virtual_time: 3 }, true],
  [{ time_to_quota: 57_600, virtual_time: 3600 }, true],
  [{ time_to_quota: 57_600, virtual_time: 30, time_to_compaction: 300 }, true],
])('whether the metrics %j warrant a quota warning: %s', (values, isKept) => {
  const metrics = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, { value }]));
  expect('time_to_quota' in withoutDistantQuota(metrics)).toBe(isKept);
});

test.for(['sweep', 'compare'])('%s warns of a member that never connects', { tags: 'long' }, async (command) => {
  const flags = '--set count=3 --vary network.hosts.m3.egress.loss=0%,100% --replications 1 --jobs 1'.split(' ');
  expect((await invoke(command, 'hello', ...flags)).stderr).toContain(
    'in 1 of 2 runs, a client had no connection to m3',
  );
});

test('a sweep prints no extra table for a difference of one failed request between single runs', () => {
  const sweep = madeUpSweep(
    { [DISK]: ['ssd', 'slow'] },
    ([disk]) => ({ wait_mean: disk!.length, errors: disk!.length - 2 }),
    1,
  );
  expect(printed(sweep)).toContain('Not in the tables: failed requests (1 to 2).');
});

test('a sweep with many balancers and few faults prints the balancers as rows', () => {
  const balancers = ['round-robin', 'random', 'nearest', 'pick-leader', 'peak-ewma', 'pick-first'];
  const sweep = madeUpSweep({ faults: FAULTS.slice(0, 2), 'client.balancer': balancers }, ([fault, balancer]) => ({
    wait_mean: (fault === '[]' ? 10 : 30) * (balancer === 'nearest' ? 1 : 2),
  }));
  expect(printed(sweep)).toMatch(/^nearest +10 ms \(2\) faster +30 ms \(2\) faster$/m);
});

test('a large difference in two runs is undecided, whereas a small one is not significant', () => {
  const startUps = (slowSec: readonly number[]): SweptScenario =>
    madeUpSweep({ [DISK]: ['ssd', 'slow'] }, ([disk], run) => ({ total: disk === 'ssd' ? 26 : slowSec[run]! }), 2);
  expect(sweepAnswer(startUps([45, 53]))).toMatchObject({
    answer: 'Start-up time: undecided (49 s with disk = slow and 26 s with disk = ssd).',
    caveats: expect.stringContaining('Add replications'),
    reason: '',
  });
  expect(sweepAnswer(startUps([26, 27])).answer).toContain('no significant difference');
});

test('a sweep does not list a metric under "Not in the tables" if --metrics selects it', () => {
  const sweep = madeUpSweep({ [DISK]: ['ssd', 'slow'] }, ([disk]) => ({
    wait_mean: disk === 'ssd' ? 1 : 2,
    errors: 70,
  }));
  expect(printed(sweep, ['wait_mean'])).toContain('Not in the tables');
  expect(printed(sweep, ['wait_mean', 'errors'])).not.toContain('Not in the tables');
});

test('a sweep advises only the flags that were not given', () => {
  const sweep = madeUpSweep({ [DISK]: ['ssd', 'slow'] }, () => ({ wait_mean: 1 }));
  expect(printed(sweep, ['wait_mean'])).toContain('For more, add --format csv or --out DIR.');
  expect(printedSweep(sweep, ['wait_mean'], colors(false), { isStored: true })).not.toContain('For more');
});

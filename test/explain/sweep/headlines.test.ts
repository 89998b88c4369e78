// @module-tag long

import { describe, expect, test } from 'vitest';
import { type Assertion, readAssertion } from '../../../src/analysis/judging/assertions.ts';
import { plainAxes } from '../../../src/explain/sweep/axis-words.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { firstVarying } from '../../../src/explain/sweep/sweep-focus.ts';
import { invoke } from '../../cli/invoke.ts';
import { BALANCER, DELAY, DISK, madeUpSweep } from './made-up-sweep.ts';

const NODES = 'workload.nodes';
const asserted = (...texts: readonly string[]) =>
  texts.map((text) => readAssertion(text, { failures: [] }) as Assertion);

/** The summary of a sweep with a latency assertion. @param p99 gives the p99 latency of API calls in each cell */
function answerTo(axes: Readonly<Record<string, readonly string[]>>, p99: (values: readonly string[]) => number) {
  return sweepAnswer({
    ...madeUpSweep(axes, (values) => ({
      leases_lost: p99(values) > 1000 ? 2 : 0,
      api_latency_p99: p99(values),
      unanswered: 0,
    })),
    text: 'name: a\ncluster: { prefill: kubernetes }\nworkload: { kind: kubernetes }\nstop: { after: 9s }',
    assertions: asserted('api_latency_p99 < 1s'),
  });
}

describe('a sweep with assertions', () => {
  const nodes = { [NODES]: ['1000', '5000', '10000', '20000'] };

  test('leads with the failing cells, focuses on the asserted metric, and mentions a full database', () => {
    const { answer, reason, caveats } = answerTo(nodes, ([count]) => (Number(count) > 5000 ? 6000 : 20));
    expect(answer).toBe('Failed: api_latency_p99 < 1s, at nodes = 10000 and above (passed up to nodes = 5000).');
    expect(caveats).toContain('Wherever it fails, the database is over its quota from the start.');
    expect(reason).toMatch(/^API call latency, p99: /);
  });

  test.each([
    [() => 20, 'api_latency_p99 < 1s passes in all 4 cells.'],
    [() => 2000, 'Failed: api_latency_p99 < 1s, in all 4 cells.'],
    [([count]: readonly string[]) => (count === '5000' ? 2000 : 20), 'Failed: api_latency_p99 < 1s, at nodes = 5000.'],
  ])('reports exactly which cells fail (case %#)', (p99, answer) => {
    expect(answerTo(nodes, p99).answer).toBe(answer);
  });

  test('does not say that each assertion fails everywhere if only their combination does', () => {
    const sweep = madeUpSweep(nodes, ([count]) => ({ api_latency_p99: Number(count), unanswered: 0 }));
    const assertions = asserted('api_latency_p99 < 2s', 'api_latency_p99 > 2s');
    expect(
      sweepAnswer({ ...sweep, text: 'name: a\nworkload: { kind: kubernetes }\nstop: { after: 9s }', assertions })
        .answer,
    ).toMatch(/^Failed: .*; at least one of them fails in all 4 cells/);
  });

  test.each([
    [20, 'api_latency_p99 < 1s passes in both cells.'],
    [2000, 'Failed: api_latency_p99 < 1s, in both cells.'],
  ])('with a p99 of %d ms in two cells, says "%s"', (p99, answer) => {
    expect(answerTo({ [NODES]: ['10', '20'] }, () => p99).answer).toBe(answer);
  });

  test('reports the failure threshold separately for each value of a second axis', () => {
    const axes = { [NODES]: ['10', '20', '30'], [DISK]: ['ssd', 'slow'] };
    const { answer } = answerTo(axes, ([count, disk]) => (disk === 'slow' ? 40 : 1) * Number(count));
    expect(answer).toContain(', with disk = slow at nodes = 30 (passed up to nodes = 20).');
  });
});

test.each([
  [4.5, "The difference is small: 1.30 ms, against Kubernetes' SLO of 1 s."],
  [450, ''],
])('the summary calls a difference small only if it is small relative to the SLO: %d ms', (ms, caveat) => {
  const sweep = madeUpSweep({ [DISK]: ['gp3', 'ssd'] }, ([disk]) => ({ api_latency_mean: disk === 'ssd' ? 3.2 : ms }));
  expect(sweepAnswer(sweep).reason).toBe(caveat);
});

test('sweep warns about a cell whose database starts over its quota', async () => {
  const flags = ['--set', 'cluster.prefill={size: 30MB, keys: 100}', '--set', 'workload.count=1', '--jobs', '1'];
  const { stderr } = await invoke(
    'sweep',
    'hello',
    '--vary',
    'cluster.raft.quota-backend-bytes=1GB,20MB,2GB',
    ...flags,
  );
  expect(stderr).toContain('warning: with cluster.raft.quota-backend-bytes=20MB, the database is full from the start');
});

describe('the subject of a headline', () => {
  const axes = {
    [DELAY]: ['0ms', '30ms'],
    [BALANCER]: ['round-robin', 'pick-leader'],
    'cluster.members': ['3', '5', '7'],
  };
  const sweep = madeUpSweep(axes, ([delay, balancer, members]) => ({
    wait_mean: Number.parseFloat(delay!) + balancer!.length + Number(members),
  }));

  test("is the baseline's axis, with a note on the axes that the scenario file adds", () => {
    const { answer, caveats } = sweepAnswer({
      ...sweep,
      axis: 'cluster.members',
      baseline: '3',
      typed: ['cluster.members'],
    });
    expect(answer).toMatch(
      /^Request latency: with no added delay and round robin, members = 7 takes 1.29 times as long as members = 3/,
    );
    expect(caveats).toContain('The scenario file itself varies one-way delay and balancer.');
  });

  test('defaults to the balancer, even if the command line varies other axes', () => {
    expect(sweepAnswer({ ...sweep, typed: [DELAY, 'cluster.members'] }).answer).toBe(
      'Request latency: pick leader is identical to round robin.',
    );
  });

  test.each(['put_latency', 'operations,put_latency_mean'])(
    'is a metric that varies: --metrics %s',
    async (metrics) => {
      const { stdout } = await invoke(
        'sweep',
        'hello',
        '--vary',
        'balancer=random,pick-leader',
        '--metrics',
        metrics,
        '--jobs',
        '1',
      );
      expect(stdout).toMatch(/^Write latency, in one run each: pick-leader is 1\.\d+ times as fast as random/);
    },
  );
});

test('the headline uses the metric that varies most among those that match a wildcard', () => {
  const { cells } = madeUpSweep({ [DISK]: ['ssd', 'gp3'] }, ([disk]) => ({
    breakdown_cpu: disk === 'ssd' ? 1 : 1.1,
    breakdown_disk: disk === 'ssd' ? 1 : 9,
  }));
  const names = ['breakdown_cpu', 'breakdown_disk'];
  expect([firstVarying(cells, names, ['breakdown_*']), firstVarying(cells, names, names)]).toEqual(names.toReversed());
});

test.each([
  [80, /At the other end, .*81 s versus 101 s/],
  [50.51, /^$/],
])(
  'the other end of a gain is given only if its printed means differ (50.5 s and %d s)',
  (onSlowDisksSec, expected) => {
    const axes = { [BALANCER]: ['round-robin', 'pick-leader'], [DISK]: ['nvme', 'slow'] };
    const sweep = madeUpSweep(axes, ([balancer, disk], replication) => {
      const pickLeaderSec = disk === 'slow' ? onSlowDisksSec : 50.5;
      return { total: (balancer === 'round-robin' ? 100 : pickLeaderSec) + replication };
    });
    expect(sweepAnswer(sweep).reason).toMatch(expected);
  },
);

test.each([
  ['u', 'us'],
  ['the micro sign', '\u00b5s'],
  ['the Greek letter', '\u03bcs'],
])('an axis is numeric if its microseconds are written with %s', (_, unit) => {
  const [axis] = plainAxes([{ path: DELAY, values: [`500${unit}`, '2ms'] }]);
  expect(axis!.values.map(({ number }) => number)).toEqual([0.5, 2]);
});

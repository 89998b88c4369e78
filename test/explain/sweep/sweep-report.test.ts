// @module-tag long
import { describe, expect, test } from 'vitest';
import type { ReportSection } from '../../../src/explain/report/section.ts';
import { comparisonTablesText } from '../../../src/explain/report/section-text.ts';
import { comparisonTable } from '../../../src/explain/sweep/comparison-table.ts';
import { sweepAnswer } from '../../../src/explain/sweep/sweep-answer.ts';
import { comparisonsOf } from '../../../src/explain/sweep/sweep-comparison.ts';
import { sweepFigure, sweepReport } from '../../../src/explain/sweep/sweep-report.ts';
import { analysisOf } from '../../../src/explain/sweep/swept-scenario.ts';
import { figureSvg, type PaperFigure, paperSvg } from '../../../src/report/figures/figure.ts';
import { colors } from '../../../src/report/table.ts';
import { BALANCER, DELAY, DISK, madeUpSweep } from './made-up-sweep.ts';

const NOISE = [0.3, -0.4, 0.1];

describe('the headline metric of a sweep', () => {
  const about = (figures: (isSlow: number, noise: number) => Readonly<Record<string, number>>): string => {
    const sweep = madeUpSweep({ [DISK]: ['ssd', 'gp3'] }, ([disk], run) =>
      disk === 'ssd' ? figures(0, 0) : figures(1, NOISE[run]!),
    );
    return analysisOf(sweep).focus.metric;
  };

  test('is not a metric whose difference is zero, small or insignificant', () => {
    const metric = about((isSlow, noise) => ({
      leases_lost: noise > 0.2 ? 1 : 0,
      nodes_not_ready: 0,
      pod_start_mean: 1 + 0.02 * isSlow,
      api_latency_mean: 9 + 7 * isSlow + noise,
      api_latency_p99: 20 + 30 * isSlow,
    }));
    expect(metric).toBe('api_latency_mean');
  });

  test('is the most severe harm that differs consistently', () => {
    expect(about((isSlow) => ({ leases_lost: isSlow, api_latency_mean: 9 + 7 * isSlow }))).toBe('leases_lost');
  });

  test('is the p99 latency if the mean does not differ', () => {
    expect(about((isSlow) => ({ wait_mean: 10, wait_p99: 20 + 30 * isSlow }))).toBe('wait_p99');
  });

  test('is the start-up time, even if it differs only slightly', () => {
    expect(about((isSlow) => ({ total: 60 + 2 * isSlow, wait_mean: 9 + 7 * isSlow }))).toBe('total');
  });

  test('differs between the values that are compared, not only along the other axis', () => {
    const sweep = madeUpSweep({ [DELAY]: ['1ms', '9ms'], [BALANCER]: ['random', 'nearest'] }, ([delay, balancer]) => ({
      wait_mean: Number.parseFloat(delay!),
      errors: balancer === 'random' ? 40 : 0,
    }));
    expect(sweepAnswer(sweep)).toMatchObject({
      answer: 'Failed requests: nearest is better than random (0 versus 40).',
    });
  });
});

describe('the summary and the table of a sweep', () => {
  const TIMES: Readonly<Record<string, number>> = { ssd: 10, gp3: 11, gp2: 17.5 };
  const disks = (names: readonly string[]) =>
    madeUpSweep({ [DISK]: names }, ([disk]) => ({ wait_mean: TIMES[disk!]! }));

  test('use the first value as the reference by default', () => {
    const [{ answer, reason }, { table }] = sweepReport(disks(['gp3', 'ssd', 'gp2'])).sections as [
      ReportSection,
      ReportSection,
    ];
    expect(answer).toBe('Request latency: disk = ssd is 1.10 times as fast as disk = gp3 (10 ms versus 11 ms).');
    expect(reason).toBe('But disk = gp2 is slower than disk = gp3 (17.5 ms versus 11 ms).');
    expect(table!.rows[1]!.cells.slice(1, -1)).toEqual(['+6.50 ms', '0.629']);
  });

  test('use the baseline as the reference if one is given', () => {
    expect(sweepAnswer({ ...disks(['ssd', 'gp3', 'gp2']), axis: DISK, baseline: 'gp2' }).answer).toBe(
      'Request latency: disk = ssd is 1.75 times as fast as disk = gp2 (10 ms versus 17.5 ms).',
    );
  });

  test('treat higher throughput as better', () => {
    const sweep = madeUpSweep({ [DISK]: ['gp3', 'ssd'] }, ([disk]) => ({ throughput: 1100 / TIMES[disk!]! }));
    expect(sweepAnswer(sweep).answer).toBe(
      'Throughput: disk = ssd is 1.10 times as fast as disk = gp3 (110/s versus 100/s).',
    );
  });

  test('agree on a difference that is not significant', () => {
    const sweep = madeUpSweep({ [DISK]: ['ssd', 'gp3'] }, ([disk], run) => ({
      wait_mean: disk === 'ssd' ? 10 : 11 + 10 * NOISE[run]!,
    }));
    const [summary, comparison] = sweepReport(sweep).sections;
    expect(summary!.answer).toContain(
      'disk = gp3 shows no significant difference from disk = ssd (11 ms versus 10 ms).',
    );
    expect(comparison!.table!.rows[0]!.cells.at(-1)).toMatchObject({ text: 'not significant' });
  });

  test('suggest more replications if only the ratio shows a difference', () => {
    const notesWith = (slow: readonly number[]): string => {
      const sweep = madeUpSweep({ [DISK]: ['gp3', 'ssd'] }, ([disk], run) => ({
        wait_mean: disk === 'ssd' ? [10, 13, 16][run]! : slow[run]!,
      }));
      const comparison = comparisonsOf(sweep)[0]!;
      // As after the adjustment for many comparisons, which leaves the ratio's interval as it is.
      const rows = comparison.rows.map((row) => ({ ...row, outcome: { kind: 'no-significant-difference' } as const }));
      return comparisonTable({ ...comparison, rows }).notes.join(' ');
    };
    expect(notesWith([40, 53, 64])).toContain('raise --replications');
    expect(notesWith([11, 12, 17])).not.toContain('raise --replications');
  });

  test('keep each row on one line of a terminal, with two axes beside the numbers', () => {
    const axes = {
      [DELAY]: ['0ms', '15ms'],
      'cluster.members': ['3', '5'],
      [BALANCER]: ['round-robin', 'pick-leader'],
    };
    const sweep = madeUpSweep(axes, ([, , balancer], run) => ({
      total: 25 + run + (balancer === 'pick-leader' ? NOISE[run]! / 2 : 0),
    }));
    const text = comparisonTablesText(comparisonsOf(sweep).map(comparisonTable), colors(false));
    expect(text.match(/^\d+ ms .* not significant$/gm)).toHaveLength(4);
  });

  test('name both balancers, and say that the delay is one-way', () => {
    const sweep = madeUpSweep(
      { [DELAY]: ['0ms', '15ms', '30ms'], [BALANCER]: ['round-robin', 'pick-leader'] },
      ([delay, balancer]) => ({
        wait_mean: 1 + Number.parseFloat(delay!) * (balancer === 'pick-leader' ? 3 : 4),
      }),
    );
    const { question, answer, reason, table } = sweepReport(sweep).sections[0]!;
    const asked = question.map((part) => (typeof part === 'string' ? part : part.setting)).join('');
    expect(asked).toContain('have 0 to 30 ms one-way delay, and requests are routed by round robin or pick leader.');
    expect(answer).toBe(
      'Request latency: at 15 ms or 30 ms one-way delay, pick leader is 1.33 times as fast as round robin.',
    );
    expect(reason).toBe('The largest difference is 91 ms versus 121 ms, at 30 ms one-way delay.');
    expect(table!.head).toEqual(['one-way delay', 'round robin', 'pick leader']);
  });

  test("call the clients' delay an RTT if the members have none", () => {
    const sweep = madeUpSweep({ 'network.clients.egress.delay': ['0ms', '10ms'] }, ([delay]) => ({
      wait_mean: 1 + Number.parseFloat(delay!),
    }));
    expect(JSON.stringify(sweepReport(sweep).sections[0]!.question)).toContain(
      '{"setting":"0 to 10 ms"}," RTT to clients"',
    );
  });

  test('include the noun in a range of counts, as in "3 to 7 members"', () => {
    const sweep = madeUpSweep({ 'cluster.members': ['3', '5', '7'] }, () => ({ wait_mean: 1 }));
    expect(sweepReport(sweep).sections[0]!.question).toContainEqual({ setting: '3 to 7 members' });
  });

  test('put a map of settings in parentheses', () => {
    const [quick, usual] = ['{ heartbeat-interval: 50ms, election-timeout: 500ms }', '{}'] as const;
    const sweep = madeUpSweep({ 'cluster.raft': [usual, quick] }, ([raft]) => ({ wait_mean: raft === quick ? 5 : 10 }));
    expect(sweepAnswer(sweep).answer).toMatch(
      /raft = \(heartbeat-interval 50ms, election-timeout 500ms\) is 2 times as fast as raft = default/,
    );
  });
});

describe('the figure of a sweep', () => {
  const numbers = (count: number, unit = ''): string[] => Array.from({ length: count }, (_, i) => `${i + 1}${unit}`);
  const BALANCERS = ['round-robin', 'pick-leader', 'leader-aware', 'writes-to-leader', 'grpc-1.0', 'random'].concat([
    'least-request',
    'peak-ewma',
    'weighted-round-robin',
    'nearest',
    'grpc-1.7',
    'pick-first',
  ]);
  /** A sweep in which every cell has a different value. */
  function counting(axes: Readonly<Record<string, readonly string[]>>) {
    let value = 0;
    return madeUpSweep(axes, () => ({ wait_mean: ++value }), 1);
  }

  function valuesIn(figure: PaperFigure): readonly number[] {
    if ('maps' in figure) return figure.maps.flatMap(({ tiles }) => tiles.map(({ mean }) => mean));
    if ('rows' in figure || 'parts' in figure) return [];
    if ('categories' in figure) {
      const bars = figure.panels.flatMap(({ series }) => series.flatMap((each) => each.bars));
      return bars.flatMap((bar) => (typeof bar === 'object' ? bar.estimate[0] : []));
    }
    const series = 'panels' in figure ? figure.panels.flatMap((panel) => panel.series) : figure.series;
    return series.flatMap(({ points }) => points.map(([, y]) => y));
  }

  test.each([
    ['eight lines', { [DELAY]: numbers(3, 'ms'), [BALANCER]: BALANCERS.slice(0, 8) }],
    ['twelve lines', { [DELAY]: numbers(3, 'ms'), [BALANCER]: BALANCERS }],
    ['twelve balancers with two disks', { [DELAY]: numbers(3, 'ms'), [BALANCER]: BALANCERS, [DISK]: ['ssd', 'gp3'] }],
    [
      'four axes',
      {
        [DELAY]: numbers(4, 'ms'),
        'workload.clients': numbers(3),
        'workload.value-size': numbers(3, 'kB'),
        [BALANCER]: BALANCERS.slice(0, 2),
      },
    ],
    ['twelve bars', { [BALANCER]: BALANCERS }],
    ['bars in panels', { [BALANCER]: BALANCERS, [DISK]: ['ssd', 'gp3'], 'cluster.version': ['"3.4"', '"3.5"'] }],
  ])('shows every cell: %s', (_, axes) => {
    const sweep = counting(axes);
    const figure = sweepFigure(sweep)!;
    expect(new Set(valuesIn(figure)).size).toBe(sweep.cells.length);
    for (const svg of [figureSvg(figure), figureSvg(figure, 344), paperSvg(figure)]) {
      expect(svg).not.toMatch(/NaN|undefined|Infinity|="-/);
      const names = axes[BALANCER].length > 2 ? axes[BALANCER] : [];
      expect(names.filter((name) => !svg.includes(`>${name}`))).toEqual([]);
    }
  });

  test.each([
    [['1', '2', '4', '8', '16', '64', '512'], true],
    [['10', '100', '1000'], true],
    [numbers(30), false],
    [['1', '2', '4'], false],
    [['0', '1', '10', '100'], false],
  ])('uses a log axis only for widely and geometrically spaced values: %j', (values, isLogarithmic) => {
    expect(sweepFigure(counting({ [DELAY]: values.map((value) => `${value}ms`) }))).toMatchObject({ isLogarithmic });
  });

  test('gives each of eight lines a different colour', () => {
    const svg = figureSvg(sweepFigure(counting({ [DELAY]: numbers(3, 'ms'), [BALANCER]: BALANCERS.slice(0, 8) }))!);
    expect(new Set(svg.match(/fill="none" stroke="#\w+"/g)).size).toBe(8);
  });

  test('adds a note if it omits panels', () => {
    const sweep = counting({
      [DELAY]: numbers(10, 'ms'),
      'workload.clients': numbers(9),
      'workload.count': numbers(9),
    });
    expect(figureSvg(sweepFigure(sweep)!)).toContain('These are the first 36 of 81 panels.');
  });

  test('has readable axis labels, column width, 8 pt text and no title in paper format', () => {
    const svg = paperSvg(sweepFigure(counting({ [DELAY]: numbers(3, 'ms'), [BALANCER]: BALANCERS.slice(0, 2) }))!);
    const words = [...svg.matchAll(/>([^<\d\n][^<]*)</g)].map(([, text]) => text);
    expect(words).toEqual(['round robin', 'pick leader', 'Member one-way delay (ms)', 'etcd request latency (ms)']);
    const [, millimetres, units] = /width="([\d.]+)mm".*viewBox="0 0 ([\d.]+)/.exec(svg)!;
    expect(Number(millimetres)).toBe(85);
    expect(((13 * 85) / Number(units) / 25.4) * 72).toBeCloseTo(8, 1);
    // The lines can also be distinguished in greyscale.
    expect(svg).toContain('stroke-dasharray');
  });
});

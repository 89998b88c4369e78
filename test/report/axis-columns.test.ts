import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { plannedRuns } from '../../src/analysis/sweep/planned-runs.ts';
import { axisColumns } from '../../src/report/axis-columns.ts';
import type { Column } from '../../src/report/columns.ts';
import { parseScenario, SHIPPED_CHOICES } from '../../src/scenario/index.ts';

type Axes = Readonly<Record<string, string>>;

/** The columns of a sweep, and their values in each cell. */
function tableOf(axes: Axes, scenario = 'hello', choices = SHIPPED_CHOICES) {
  const file = fileURLToPath(new URL(`../../scenarios/${scenario}.yaml`, import.meta.url));
  const vary = Object.entries(axes).map(([path, values]) => ({ path, values: values.split(' | ') }));
  const parsed = parseScenario(readFileSync(file), scenario, { vary, choices });
  if (!parsed.ok) throw new Error(parsed.errors[0]?.message);
  const { sweep } = parsed.scenario;
  const columns = axisColumns({ axes: sweep.axes, document: parsed.document, choices });
  const runs = plannedRuns(sweep, { replications: 1 });
  const rows = runs.map(({ cell }) => columns.map(({ valueIn }) => valueIn(cell)));
  return { names: columns.map(({ name }: Column) => name), types: columns.map(({ type }) => type), rows };
}

describe('a setting that a sweep varies', () => {
  test.each([
    ['network.members.egress.delay', '0ms | 1.5s | 500us', 'delay_ms', [0, 1500, 0.5]],
    ['network.members.egress.loss', '5% | 0.5', 'loss_ratio', [0.05, 0.5]],
    ['network.members.egress.rate', '1Gbit | unlimited', 'rate_bits_per_sec', [1e9, Number.POSITIVE_INFINITY]],
    ['network.base-latency', '100us | 1ms', 'base_latency_ms', [0.1, 1]],
    ['cluster.raft.quota-backend-bytes', '128MiB | 2GiB', 'quota_backend_bytes', [2 ** 27, 2 ** 31]],
    ['cluster.cpu.costs.byte', '0.5ns | 1us', 'byte_us', [0.0005, 1]],
    ['cluster.members', '3 | 5', 'members', [3, 5]],
    ['cluster.raft.pre-vote', 'true | false', 'pre_vote', [true, false]],
    ['workload.value-size', '1KiB | 256B', 'value_size_bytes', [1024, 256]],
    ['client.balancer', 'round-robin | pick-leader', 'balancer', ['round-robin', 'pick-leader']],
    // A release is a name, although it looks like a number.
    ['cluster.version', '3.5 | 3.6', 'version', ['3.5', '3.6']],
  ])(
    'becomes one column of the result table, with any unit in the column name (%s: %s)',
    (path, values, name, expected) => {
      const { names, rows } = tableOf({ [path]: values });
      expect(names).toEqual([name]);
      expect(rows.flat()).toEqual(expected);
    },
  );

  test('becomes a numeric column if its values are given as a range', () => {
    const { names, rows } = tableOf({ 'network.members.egress.delay': '0ms..1s | points=3' });
    expect(names).toEqual(['delay_ms']);
    expect(rows).toEqual([[0], [500], [1000]]);
  });

  test('becomes a numeric column if it belongs to a list item', () => {
    const { names, rows } = tableOf({ 'faults[0].at': '1s | 1200ms' }, 'reproduce/leader-kill');
    expect(names).toEqual(['delay_ms', 'at_ms']);
    expect(rows.slice(0, 2)).toEqual([
      [0, 1000],
      [0, 1200],
    ]);
  });

  test('becomes a numeric column if it is a duration option of a plug-in', () => {
    const burst = {
      name: 'burst',
      summary: '',
      options: { pause: { type: 'duration', default: '1s', help: '' } },
    } as const;
    const choices = { ...SHIPPED_CHOICES, workloads: [...SHIPPED_CHOICES.workloads, burst] };
    const { names, rows } = tableOf(
      { workload: '{kind: burst, pause: 2s} | {kind: burst, pause: 3s}' },
      'hello',
      choices,
    );
    expect(names).toEqual(['workload', 'pause_ms']);
    expect(rows.map(([, pause]) => pause)).toEqual([2000, 3000]);
  });
});

describe('a varied setting whose values are maps, lists or of mixed types', () => {
  test('becomes a text column, followed by a column for each number that differs between the maps', () => {
    const { names, types, rows } = tableOf({
      'cluster.prefill': '{ size: 1GiB, keys: 2000, free: 50% } | { size: 4GiB, keys: 8000, free: 50% }',
    });
    expect(names).toEqual(['prefill', 'size_bytes', 'keys']);
    expect(types).toEqual(['text', 'number', 'number']);
    expect(rows[1]).toEqual(['{ size: 4GiB, keys: 8000, free: 50% }', 2 ** 32, 8000]);
  });

  test('leaves a numeric column empty for values that lack that number', () => {
    const disk = (median: string) => `{ fsync: { lognormal: { median: ${median}, sigma: 0.5 } } }`;
    const { names, rows } = tableOf({ 'cluster.disk': `ssd | ${disk('1ms')} | ${disk('10ms')}` });
    expect(names).toEqual(['disk', 'lognormal_median_ms']);
    expect(rows.map(([, median]) => median)).toEqual([undefined, 1, 10]);
    expect(rows[0]).toEqual(['ssd', undefined]);
  });

  test('has short names for faults', () => {
    const { names, rows } = tableOf({ faults: '[] | [{at: 1s, action: crash, target: leader}]' });
    expect(names).toEqual(['faults']);
    expect(rows).toEqual([['none'], ['crash leader']]);
  });

  test('stays text if only some values are numbers', () => {
    const { names, rows } = tableOf({ 'network.segment-offload': 'auto | 4' });
    expect(names).toEqual(['segment_offload']);
    expect(rows).toEqual([['auto'], ['4']]);
  });
});

describe('the column names of varied settings', () => {
  test('include just enough of the path to be unique', () => {
    const axes = {
      'network.members.egress.delay': '1ms',
      'network.clients.egress.delay': '1ms',
      'cluster.leader': 'm1',
    };
    expect(tableOf(axes).names).toEqual(['members_egress_delay_ms', 'clients_egress_delay_ms', 'leader']);
  });

  test('do not collide with the standard columns', () => {
    const normal = (mean: string) => `{ normal: { mean: ${mean}, sd: 1ms } }`;
    const { names } = tableOf({ 'network.base-latency': `${normal('1ms')} | ${normal('2ms')}` });
    expect(names).toEqual(['base_latency', 'normal_mean_ms']);
    expect(tableOf({ seed: '1 | 2' }).names).toEqual(['seed']);
    const document = { workload: { kind: 'custom', seed: 1 } };
    const axes = [{ path: 'workload.seed', values: ['1', '2'] }];
    expect(axisColumns({ axes, document, choices: SHIPPED_CHOICES })[0]!.name).toBe('workload_seed');
  });

  test('differ even if their paths differ only in punctuation', () => {
    const stream = { operation: 'put', rate: '1/s' };
    const document = { workload: { kind: 'mixed', streams: { 'a-b': stream, a_b: stream } } };
    const axes = ['a-b', 'a_b'].map((name) => ({ path: `workload.streams.${name}.rate`, values: ['1/s', '2/s'] }));
    const columns = axisColumns({ axes, document, choices: SHIPPED_CHOICES });
    expect(columns.map(({ name }) => name)).toEqual(['a_b_rate_per_sec', 'a_b_rate_per_sec_2']);
  });
});

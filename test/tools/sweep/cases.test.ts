import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ReportContent } from '../../../src/explain/report/content.ts';
import { textOfRun } from '../../../src/explain/report/run-list.ts';
import * as library from '../../../src/library.ts';
import type { SweepRow } from '../../../src/run/result.ts';
import { cellsOf, formatScenarioError, type ParseOptions, parseScenario } from '../../../src/scenario/index.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const withAxes = (axes: string): string => `name: cases
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: 10ms } } }
workload: { kind: sequential, operations: put, count: 12 }
sweep:
  axes:
    ${axes}
`;

const DESIGNS = withAxes(`design:
      cases:
        today: {}
        far and direct: { delay: 30ms, balancer: pick-leader }
        5: { cluster: { members: 5 } }
        <b>, & co: { faults: [{ at: 0s, action: slow-disk, target: m3, extra: 5ms }] }`);

function saved(text: string, folder = emptyFolder()): string {
  writeFileSync(join(folder, 'cases.yaml'), text);
  return join(folder, 'cases.yaml');
}

async function rowsOf(...args: readonly string[]): Promise<readonly SweepRow[]> {
  const { exitCode, stdout, stderr } = await invoke(...args, '--metrics', 'wait_mean', '--format', 'json');
  expect(exitCode, stderr).toBe(0);
  return JSON.parse(stdout);
}

function read(text: string, options?: ParseOptions) {
  const parsed = parseScenario(text, 'cases.yaml', options);
  if (!parsed.ok) throw new Error(parsed.errors.map((error) => formatScenarioError(error)).join('\n'));
  return parsed;
}

test('a named case runs with its settings, and its name is preserved as text in JSON, CSV and SVG', async () => {
  const out = emptyFolder();
  const rows = await rowsOf('sweep', saved(DESIGNS), '--jobs', '1', '--baseline', 'far and direct', '--out', out);
  expect(rows.map(({ cell }) => cell['design'])).toEqual(['today', 'far and direct', '5', '<b>, & co']);
  // A write through the leader takes three one-way delays.
  expect(rows[1]!.mean / 30).toBeCloseTo(3, 0);
  expect(rows[0]!.ratio!.value).toBeCloseTo(rows[0]!.mean / rows[1]!.mean, 3);
  expect(rows[2]).toMatchObject({ axes: { design: '5' } });
  expect(readFileSync(join(out, 'runs.csv'), 'utf8')).toContain('"<b>, & co"');
  expect(readFileSync(join(out, 'paper.svg'), 'utf8')).toContain('&lt;b&gt;, &amp; co');
  expect(await rowsOf('merge', out, '--baseline', 'design=far and direct')).toEqual(rows);
});

test('--set selects a named case and merges it into the scenario, in reports too', () => {
  const set = [{ path: 'design', value: '5' }];
  const expected = { cluster: { members: 5, leader: 'm1' } };
  expect(read(DESIGNS, { set })).toMatchObject({ document: expected, scenario: { sweep: { axes: [] } } });
  const report = { scenarios: [DESIGNS] } as unknown as ReportContent;
  expect(parse(textOfRun(report, { scenario: 0, set }))).toMatchObject(expected);
});

test("an axis of cases may be named after a section, and a case's workload with a kind replaces the scenario's workload", () => {
  const text = withAxes(`faults: { cases: { crash: [{ at: 0s, action: crash, target: m2 }] } }
    load: { cases: { open: { workload: { kind: open-loop, operations: put, rate: 5/s }, stop.after: 1s } } }`);
  const set = Object.entries({ faults: 'crash', load: 'open' }).map(([path, value]) => ({ path, value }));
  const { document } = read(text, { set });
  expect(document).toHaveProperty('faults.0.target', 'm2');
  expect(document).toHaveProperty('workload', { kind: 'open-loop', operations: 'put', rate: '5/s' });
});

test.each<[ParseOptions, string[]]>([
  [{ where: ['design == "far and direct" or design == 5'] }, ['far and direct', '5']],
  [{ where: ['cluster.members == 3 and design != today'] }, ['far and direct', '<b>, & co']],
  [{ vary: [{ path: 'design', values: ['5', 'today'] }] }, ['5', 'today']],
])('%j selects cases', (options, names) => {
  expect(cellsOf(read(DESIGNS, options).scenario.sweep).map((cell) => cell['design'])).toEqual(names);
});

test.each<[string, ParseOptions, RegExp]>([
  [DESIGNS, { set: [{ path: 'design', value: 'todya' }] }, /did you mean "today"/],
  [DESIGNS, { where: ['design == constructor'] }, /expected one of the cases/],
  [DESIGNS, { vary: [{ path: 'members', values: ['3', '7'] }] }, /set cluster.members in only one/],
  [DESIGNS.replace('members: 5', 'members: many'), {}, /cases.yaml:11:34: cluster.members/],
  [DESIGNS.replace('delay: 30ms', 'dealy: 30ms'), {}, /cases.yaml:10:27: dealy: unknown key/],
  [withAxes('design: { cases: {} }'), {}, /expected 1 to 1000 cases/],
  [withAxes('design: { cases: { "[a]": {} } }'), {}, /expected the name of a case/],
  [withAxes('design: { cases: { a: { sweep: {} } } }'), {}, /an axis that a run depends on/],
])('invalid use of named cases gives a specific error (example %#)', (text, options, message) => {
  expect(() => read(text, options)).toThrow(message);
});

test('sweep warns about a --set that a named case overrides', async () => {
  const { stderr } = await invoke('sweep', saved(DESIGNS), '--jobs', '1', '--set', 'delay=1ms');
  expect(stderr).toContain('is overridden in the case "far and direct"');
});

test.each([
  'design: { cases: { today: {}, mine: { balancer: ./own/first.mjs } } }',
  'design: { cases: { today: {}, mine: { plug-ins: [own/first.mjs], balancer: always-first } } }',
  'client: [{ balancer: round-robin }, { balancer: ./own/first.mjs }]',
])('a plug-in is found beside the scenario in %s', { tags: 'long' }, async (axes) => {
  const [folder, out] = [emptyFolder(), emptyFolder()];
  mkdirSync(join(folder, 'own'));
  writeFileSync(
    join(folder, 'own/first.mjs'),
    `export default { name: 'always-first', summary: 'The first member.',
      newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: ready[0] }) }) };`,
  );
  const file = saved(withAxes(axes), folder);
  const rows = await rowsOf('sweep', file, '--jobs', '1', '--out', out);
  expect(rows[1]!.mean).toBeLessThan(0.85 * rows[0]!.mean);
  expect(await rowsOf('merge', out)).toEqual(rows);
  expect((await invoke('lint', file)).exitCode).toBe(0);
});

test('run warns of a --set that the selected case overrides', async () => {
  const { stderr } = await invoke('run', saved(DESIGNS), '--set', 'delay=1ms', '--set', 'design=far and direct');
  expect(stderr).toMatch(/has no effect, since .*far and direct/);
});

test('in the library, a case replaces the one that was selected before', () => {
  const far = library.parseScenario(DESIGNS, { set: { design: 'far and direct' }, seed: 7 });
  const today = library.parseScenario(DESIGNS, { set: { design: 'today' }, seed: 7 });
  expect(library.runScenario(far, { set: { design: 'today' } }).result).toEqual(library.runScenario(today).result);
});

test.each(['sweep', 'compare'])(
  '%s uses the case that keeps the default balancer as its reference',
  async (command) => {
    const text = withAxes(`design: { cases: { direct: { balancer: pick-leader }, today: {} } }
    network.members.egress.delay: [10ms, 40ms]`);
    const { stdout } = await invoke(
      command,
      saved(text),
      '--jobs',
      '1',
      '--replications',
      '3',
      '--metrics',
      'wait_mean',
    );
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/"direct" is 1\.\d+( to 1\.\d+)? times as fast as "today"/);
  },
);

test.each<[string, ParseOptions, string]>([
  ['client.balancer: [Round-Robin, Pick-Leader]', { where: ['balancer != Pick-Leader'] }, 'round-robin'],
  ['v: { cases: { a: { balancer: Pick-Leader }, b: {} } }', { where: ['client.balancer == pick-leader'] }, 'a'],
  ['v: { cases: { 1.0: {}, 2.0: {} } }', { vary: [{ path: 'v', values: ['1', '2'] }], where: ['v != 1'] }, '2'],
])('a --where condition accepts the same spellings as the axis %s', (axes, options, remaining) => {
  expect(cellsOf(read(withAxes(axes), options).scenario.sweep).flatMap(Object.values)).toEqual([remaining]);
});

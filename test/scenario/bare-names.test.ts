import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { textOfRun } from '../../src/explain/report/run-list.ts';
import { parseScenario } from '../../src/index.ts';
import { emptyFolder, inFolder, invoke } from '../cli/invoke.ts';
import { SEEDS, Sometimes } from '../seeds.ts';

type Data = Record<string, unknown>;

/** Each of the options below changes the latencies of this scenario. */
const scenarioWith = ({ balancer, variant, disk }: Data, more: Data = {}): string =>
  JSON.stringify({
    name: 'move',
    'plug-ins': variant === undefined ? undefined : ['./local.mjs'],
    cluster: { leader: 'm1', variant, disk },
    network: { members: { egress: { delay: '10ms' } } },
    client: { balancer },
    workload: { kind: 'sequential', operations: { put: 1, lget: 1 }, count: 24 },
    faults: [{ at: '100ms', action: 'move-leader', target: 'm2' }],
    ...more,
  });

const VARIANT = `export default {
  name: 'local', summary: 'the leader reads locally in some of its log positions',
  options: { stride: { type: 'whole-number', default: 1, help: 'how many positions there are for each local one' } },
  decisions: { holdsLease: (member) => member.commitIndex % member.options.stride === 0 },
};`;

/** Writes files into a new folder, and returns a function that runs commands there. */
function commandsWith(files: Readonly<Record<string, string>>) {
  const folder = emptyFolder();
  mkdirSync(join(folder, 'sub'));
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  for (const [name, text] of Object.entries({ 'local.mjs': VARIANT, ...files })) write(name, text);
  const etcdsim = async (...args: string[]) => {
    const outcome = await inFolder(folder, () => invoke(...args, '--jobs', '1', '--format', 'json'));
    expect(outcome.exitCode, outcome.stderr).toBe(0);
    return { ...outcome, data: JSON.parse(outcome.stdout) };
  };
  const waitIn = async (...args: string[]): Promise<number> =>
    (await etcdsim('run', ...args)).data.metrics.wait_mean.value;
  return { write, etcdsim, waitIn };
}

const OWN = { name: 'pick-leader', 'poll-interval': '30s' };
const optionsWith = (set: Record<string, string>, text = scenarioWith({ balancer: OWN })) =>
  parseScenario(text, { set }).settings.client.balancer.options;

test("naming the scenario's own balancer keeps its options, and a map gives the defaults", () => {
  expect(optionsWith({ balancer: 'pick-leader' })).toEqual({ 'poll-interval': '30s' });
  expect(optionsWith({ balancer: 'Pick-Leader' })).toEqual({ 'poll-interval': '30s' });
  expect(optionsWith({ client: '{ balancer: pick-leader }' })).toEqual({ 'poll-interval': '30s' });
  expect(optionsWith({ balancer: '{ name: pick-leader }' })).toEqual({});
  expect(optionsWith({ balancer: 'leader-aware' })).toEqual({});
});

test("a report opens a cell's run with the options that the cell had", () => {
  const content = { scenarios: [scenarioWith({ balancer: OWN })], isOneRun: false };
  const opened = (...set: [string, string][]) =>
    optionsWith({}, textOfRun(content as never, { scenario: 0, set: set.map(([path, value]) => ({ path, value })) }));
  expect(opened(['client.balancer', 'pick-leader'])).toEqual({ 'poll-interval': '30s' });
  expect(opened(['client.balancer', 'round-robin'], ['client.balancer.poll-interval', '1s'])).toEqual({});
});

test("--variant keeps the options of the scenario's variant, however its file is named", { tags: 'slow' }, async () => {
  const { waitIn } = commandsWith({
    'by-name.yaml': scenarioWith({ variant: { name: 'local', stride: 3 } }),
    'sub/by-file.yaml': scenarioWith({ variant: { name: '../local.mjs', stride: 3 } }, { 'plug-ins': undefined }),
  });
  const own = await waitIn('by-name.yaml');
  expect(await waitIn('by-name.yaml', '--variant', './local.mjs')).toBe(own);
  expect(await waitIn('sub/by-file.yaml', '--variant', './local.mjs')).toBe(own);
  expect(await waitIn('by-name.yaml', '--variant', '{ name: local }')).not.toBe(own);
});

/** For each kind of choice: two names, of which the second has an option, and how a scenario writes it. */
const KINDS = {
  balancer: {
    names: ['round-robin', 'pick-leader'],
    option: 'poll-interval',
    values: ['50ms', '150ms', '300ms'],
    mapOf: (option: unknown) => ({ name: 'pick-leader', 'poll-interval': option }),
  },
  variant: {
    names: ['etcd', 'local'],
    option: 'stride',
    values: [2, 3, 5],
    mapOf: (option: unknown) => ({ name: 'local', stride: option }),
  },
  disk: {
    names: ['ssd', 'gp2'],
    option: undefined,
    values: ['3ms', '5ms', '8ms'],
    mapOf: (fsync: unknown) => ({ volume: { type: 'gp2' }, fsync }),
  },
} as const;

const drawnSweep = fc.record({
  kind: fc.constantFrom('balancer', 'variant', 'disk'),
  own: fc.constantFrom('with options', 'with options', 'by --set', 'other'),
  form: fc.constantFrom('--vary', 'axis', 'cases'),
  third: fc.constantFrom('none', 'empty map', 'map with options'),
  onTop: fc.constantFrom('none', 'none', '--set', '--vary'),
});

/** The mean wait of a single run, by the text of its scenario. */
const waits = new Map<string, number>();

test.each(SEEDS)(
  'each cell of a sweep equals a run of a file with its values and the options that they keep (seed %i)',
  { tags: 'slow' },
  async (seed) => {
    const { write, etcdsim, waitIn } = commandsWith({});
    const sometimes = new Sometimes('kept', 'defaults', 'on top', 'message');
    const property = fc.asyncProperty(drawnSweep, async ({ kind, own, form, third, onTop: drawnOnTop }) => {
      const { names, option, values: optionValues, mapOf } = KINDS[kind];
      const [inScenario, inAxis, given] = optionValues;
      const isSetTwice = third === 'map with options';
      const onTop = option === undefined || (isSetTwice && drawnOnTop === '--vary') ? 'none' : drawnOnTop;

      // The sweep.
      const values = [...names, ...(third === 'none' ? [] : [mapOf(isSetTwice ? inAxis : undefined)])];
      const texts = values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value)));
      const cases = Object.fromEntries(values.map((value, i) => [`case ${i}`, { [kind]: value }]));
      const axes = { '--vary': {}, axis: { [kind]: values }, cases: { design: { cases } } }[form];
      // A `--set` of the axis's own path would replace an axis of the file.
      const isOwnInFlag = own === 'by --set' && form !== 'axis';
      const inFile = own === 'other' || isOwnInFlag ? names[0] : mapOf(inScenario);
      write('sweep.yaml', scenarioWith({ [kind]: inFile }, { sweep: { axes } }));
      const { data: rows, stderr } = await etcdsim(
        ...['sweep', 'sweep.yaml', '--metrics', 'wait_mean'],
        ...(isOwnInFlag ? ['--set', `${kind}=${JSON.stringify(mapOf(inScenario))}`] : []),
        ...(onTop === 'none' ? [] : [onTop, `${option}=${given}`]),
        ...(form === '--vary' ? ['--vary', `${kind}=${texts}`] : []),
      );

      // What each cell must have run.
      const appliesOnTop = onTop !== 'none' && !isSetTwice;
      const keeps = own !== 'other' && !isSetTwice;
      const expected = appliesOnTop
        ? values.map((value, i) => (i === 0 ? value : mapOf(given)))
        : values.with(1, keeps ? mapOf(inScenario) : names[1]);
      expect(rows).toHaveLength(expected.length);
      for (const [i, value] of expected.entries()) {
        const text = scenarioWith({ [kind]: value });
        write('cell.yaml', text);
        if (!waits.has(text)) waits.set(text, await waitIn('cell.yaml'));
        expect(rows[i].mean, text).toBe(waits.get(text));
      }

      // A `--set` that holds in no cell gets a message, and one that holds is not said to have no effect.
      const isSetLost = onTop === '--set' && !appliesOnTop;
      if (isSetLost) expect(stderr).toMatch(new RegExp(`warning: --set \\S*${option}`));
      if (isOwnInFlag && isSetTwice) expect(stderr).toMatch(new RegExp(`warning: --set \\S*${kind}=`));
      if (!isSetTwice && !(isOwnInFlag && appliesOnTop)) expect(stderr).not.toContain('has no effect');
      const changesResult = rows[1].mean !== rows[2]?.mean;
      sometimes.saw('kept', keeps && !appliesOnTop && third === 'empty map' && changesResult);
      sometimes.saw('defaults', own !== 'other' && isSetTwice);
      sometimes.saw('on top', appliesOnTop);
      sometimes.saw('message', isSetLost);
    });
    const base = { own: 'with options', form: '--vary', third: 'empty map', onTop: 'none' } as const;
    await fc.assert(property, {
      seed,
      numRuns: 12,
      examples: [
        [{ ...base, kind: 'disk' }],
        [{ ...base, kind: 'variant', onTop: '--set' }],
        [{ ...base, kind: 'balancer', third: 'map with options', onTop: '--set' }],
      ],
    });
    expect(sometimes.missing()).toEqual([]);
  },
);

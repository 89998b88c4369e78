/* Tests that a flag, an axis or a named case changes only what it names, if the scenario describes its members one by one. */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { packRun, unpackRun } from '../../src/page/share/link.ts';
import { BLANK_FORM } from '../../src/page/sweep/form.ts';
import { planOf } from '../../src/page/sweep/plan.ts';
import { type ParseOptions, parseScenario, type ResolvedScenario, settingsOfCell } from '../../src/scenario/index.ts';
import { roundTripUs } from '../../src/scenario/resolve-network.ts';
import { cellsOf } from '../../src/scenario/sweep/cells.ts';
import { sweepId } from '../../src/tools/sweep/identity.ts';
import { contentOf, emptyFolder, inFolder, invoke } from '../cli/invoke.ts';
import { invokeOn } from '../cli/invoke-scenario.ts';
import { measured } from '../measurements.ts';
import { SEEDS, Sometimes } from '../seeds.ts';
import { imported } from '../tools/import/imported.ts';

// biome-ignore lint/suspicious/noExplicitAny: a scenario as plain data
type Data = Record<string, any>;

const scenarioWith = (cluster: Data, network?: Data): Data => ({
  name: 'mine',
  cluster,
  ...(network && { network }),
  workload: { kind: 'sequential', operations: 'put', count: 30 },
});
const allLinks = (names: readonly string[]): Data[] =>
  names.flatMap((from) => names.filter((to) => to !== from).map((to) => ({ from, to, delay: '10ms' })));

const M3 = ['m1', 'm2', 'm3'];
const OWN_DISKS = scenarioWith({ leader: 'm1', members: M3.map((name) => ({ name, disk: 'slow' })) });
const OWN_LINKS = scenarioWith({ leader: 'm1', members: 3 }, { links: allLinks(M3) });

/** Reads a scenario as a command does that is about to run it. */
const planned = (data: Data, options: ParseOptions = {}) =>
  parseScenario(JSON.stringify(data), 'a.yaml', { plansNewRuns: true, ...options });

function settingsOf(data: Data, set: ParseOptions['set'] = []): ResolvedScenario {
  const parsed = planned(data, { set, sweep: 'ignored' });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return parsed.scenario;
}

const flags = (set: Record<string, string>) => Object.entries(set).map(([path, value]) => ({ path, value }));

describe('a number of members', () => {
  test.each([
    [{ members: ['a', 'b', 'c'], leader: 'a' }, 5, 'a b c m4 m5'],
    [{ members: ['a', 'm3', 'c'] }, 4, 'a m3 c m4'],
    [{ members: ['m4', { name: 'b', 'etcd-name': 'b.example' }] }, 4, 'm4 b m3 m5'],
    [{ members: ['a', 'b', 'c'] }, 1, 'a'],
    [{ members: ['a', 'b', 'c', { name: 'd', spare: true }] }, 3, 'a b c d'],
  ])('keeps the names of %j when it is %i', (cluster, count, names) => {
    const { members } = settingsOf(scenarioWith(cluster), flags({ members: String(count) })).cluster;
    expect(members.map(({ name }) => name).join(' ')).toBe(names);
  });

  test.each([
    ['one slow link', scenarioWith({}, { links: [{ from: 'm1', to: 'm3', delay: '40ms' }] }), {}],
    ['one slow member', scenarioWith({}, { hosts: { m2: { egress: { delay: '40ms' } } } }), {}],
    ['links that another flag replaces', OWN_LINKS, { links: JSON.stringify(allLinks([...M3, 'm4', 'm5'])) }],
  ])('may change beside %s', (_, data, set) => {
    expect(settingsOf(data, flags({ members: '5', ...set })).cluster.members).toHaveLength(5);
  });

  test('adds members that a flag can then give settings of their own', () => {
    const set = flags({ members: '4', 'cluster.members[3].cpu.cores': '7' });
    const { members } = settingsOf(scenarioWith({ members: ['a', 'b', 'c'] }), set).cluster;
    expect(members.at(-1)).toMatchObject({ name: 'm4', cores: 7 });
  });

  test('is no reason to refuse a single run, if only the sweep would lose settings', () => {
    const data = { ...OWN_DISKS, sweep: { axes: { 'cluster.members': [3, 5] } } };
    expect(planned(data)).toMatchObject({ ok: true, warnings: [{ message: expect.stringContaining('would lose') }] });
    expect(planned(data, { runsOnlyCells: true }).ok).toBe(false);
  });
});

describe('a setting that every member overrides', () => {
  const withOwn = (own: Data, count = 3) =>
    scenarioWith({ members: M3.map((name, i) => (i < count ? { name, ...own } : name)) });

  test('leaves the members alone if only some override it', () => {
    const { members } = settingsOf(withOwn({ cpu: { cores: 8 } }, 2), flags({ 'cluster.cpu.cores': '4' })).cluster;
    expect(members.map(({ cores }) => cores)).toEqual([8, 8, 4]);
  });

  test("drops the patch number of a member's former release", () => {
    const data = withOwn({ version: '3.4', patch: 23 });
    const { members } = settingsOf(data, flags({ 'cluster.version': '3.6' })).cluster;
    expect(members).toMatchObject(M3.map(() => ({ version: '3.6', patch: undefined })));
  });

  test("sets the patch number of members whose release is not the cluster's", () => {
    const { members } = settingsOf(withOwn({ version: '3.5', patch: 9 }), flags({ 'cluster.patch': '3' })).cluster;
    expect(members).toMatchObject(M3.map(() => ({ version: '3.5', patch: 3 })));
  });

  test('gets one error at the flag for a wrong value', () => {
    expect(planned(OWN_DISKS, { set: flags({ disk: 'floppy' }) })).toMatchObject({
      errors: [{ place: { kind: 'flag' }, path: 'cluster.disk' }],
    });
  });
});

describe('commands', { tags: 'long' }, () => {
  const JOBS = ['--jobs', '1'];

  test('fail a gate on slow disks with as many members as the scenario lists', async () => {
    const gate = ['--set', 'members=3', '--expect', 'put_latency_mean < 5ms'];
    expect((await invokeOn('run', JSON.stringify(OWN_DISKS), ...gate)).exitCode).toBe(1);
  });

  test.each([
    ['sweep', '--vary', 'members=3,5'],
    ['compare', '--vary', 'members=3,5'],
    ['limit', '--vary', 'members=3..7', '--expect', 'errors = 0'],
    ['run', '--set', 'members=5'],
  ])('%s refuses new members without links', async (command, ...options) => {
    const { exitCode, text } = await invokeOn(command, JSON.stringify(OWN_LINKS), ...options, ...JOBS);
    expect([exitCode, text]).toEqual([2, expect.stringContaining('would be missing from network.links')]);
  });

  test('compare disks although each member has its own, and say so', async () => {
    const options = ['--vary', 'disk=ssd,slow', '--metrics', 'put_latency_mean', '--format', 'json', ...JOBS];
    const { stdout, text } = await invokeOn('sweep', JSON.stringify(OWN_DISKS), ...options);
    const [ssd, slow] = JSON.parse(stdout);
    expect(slow.mean / ssd.mean).toBeGreaterThan(10);
    expect(text.match(/warning: .*?member hint/g)).toEqual([expect.stringContaining('this is set for every member')]);
  });
});

describe('a sweep over 3 and 5 members that release 2.2.0 stored', { tags: 'long' }, () => {
  function commandsWithStored() {
    const folder = emptyFolder();
    cpSync(fileURLToPath(new URL('stored-2.2.0', import.meta.url)), folder, { recursive: true });
    return { folder, etcdsim: (line: string) => inFolder(folder, () => invoke(...line.split(' '))) };
  }

  // The members of `renamed` are a, b and c, and its sweep has `--set leader=m1`.
  test.each(['own-disks', 'renamed'])('opens as the sweep %s', async (name) => {
    const { exitCode, stdout, stderr } = await commandsWithStored().etcdsim(
      `merge ${name} --metrics errors --format json`,
    );
    expect(exitCode, stderr).toBe(0);
    expect(JSON.parse(stdout).map(({ cell }: Data) => cell['cluster.members'])).toEqual(['3', '5']);
  });

  // The members are a, b and c in one case. The other case has `cluster.members: 5` and `cluster.leader: m1`.
  test('opens as named cases whose members have different names', async () => {
    const { exitCode, stdout, stderr } = await commandsWithStored().etcdsim(
      'merge mixed-names --metrics errors --format json --out merged',
    );
    expect(exitCode, stderr).toBe(0);
    expect(JSON.parse(stdout).map(({ cell }: Data) => cell['size'])).toEqual(['three', 'five']);
  });

  // In `own-links`, network.links connects three members. So only the axis's second value lacks links.
  test.each([
    ['own-disks', true],
    ['own-links', true],
    ['renamed', false],
  ])('is merged with a warning only if it ran another cluster: %s', async (name, isWarned) => {
    const { folder, etcdsim } = commandsWithStored();
    // A release does not warn of its own results, so the journal gets an older version, and the id that goes with it.
    const path = join(folder, name, 'cells.jsonl');
    const journal = readFileSync(path, 'utf8').replace('"version":"2.2.0"', '"version":"2.1.0"');
    const { sweep, format, source, ...identity } = JSON.parse(journal.split('\n')[0]!);
    writeFileSync(path, journal.replaceAll(sweep, sweepId(identity)));
    const { exitCode, stderr } = await etcdsim(`merge ${name}`);
    expect([exitCode, stderr.includes('in etcdsim 2.1.0, a number of members')], stderr).toEqual([0, isWarned]);
  });

  test('is not resumed, but stays as it is, and the error shows how to open it', async () => {
    const { folder, etcdsim } = commandsWithStored();
    writeFileSync(join(folder, 'a.yaml'), JSON.stringify(OWN_DISKS));
    const before = contentOf(join(folder, 'own-disks'));
    const { exitCode, stderr } = await etcdsim('sweep a.yaml --vary members=3,5 --out own-disks --resume');
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/etcdsim merge own-disks\n$/)]);
    expect(contentOf(join(folder, 'own-disks'))).toEqual(before);
  });

  test('is repeated from its manifest with warnings, but gets no new values', async () => {
    const { folder, etcdsim } = commandsWithStored();
    await etcdsim('merge own-disks --out merged');
    // A release does not warn of its own results, so this also holds before the version number is raised.
    const path = join(folder, 'merged', 'manifest.json');
    writeFileSync(path, readFileSync(path, 'utf8').replace('"2.2.0"', '"2.2.99"'));
    const { exitCode, stderr } = await etcdsim('sweep merged/manifest.json --jobs 1');
    expect(exitCode, stderr).toBe(0);
    expect(stderr.replace(/\s+/g, ' ')).toMatch(
      /5 changes more than the number.*a number of members dropped their own/,
    );
    expect((await etcdsim('sweep merged/manifest.json --jobs 1 --vary members=3,7')).exitCode).toBe(2);
  });

  test("opens as a link with the playground's sweep, which warns", async () => {
    const sweep = { ...BLANK_FORM, path: 'cluster.members', from: '3', to: '5', points: 2 };
    const link = await packRun({ text: JSON.stringify(OWN_LINKS), atS: 0, version: '2.2.0', sweep });
    const shared = await unpackRun(link);
    const plan = planOf({ text: shared.text, data: OWN_LINKS, settings: settingsOf(OWN_LINKS) }, shared.sweep!);
    expect(plan).toMatchObject({ warnings: [expect.stringContaining('missing from network.links')] });
  });
});

/** Twins from scrapes, in which every member has its own disk, and from an RTT table. */
function twins(): readonly Data[] {
  const scrapes = M3.flatMap((name) => [`${name}-start.prom`, `${name}-end.prom`]).map((file) => {
    const packed = readFileSync(measured('pairs', 'slowleader-disk-100', `${file}.gz`));
    return [file, gunzipSync(packed).toString()];
  });
  const members = ['a', 'b', 'c'].map((name, i) => ({ ID: 160 + i, name }));
  const table = { 'list.json': JSON.stringify({ members }), 'rtt.csv': 'a,b,20ms\na,c,30ms\nb,c,30ms\n' };
  return [imported(Object.fromEntries(scrapes)).written, imported(table).written];
}

const OWN_SETTINGS = [
  { disk: { fsync: '7ms', 'write-rate': '50MB/s' } },
  { raft: { 'election-timeout': '3s', 'snapshot-count': 77 } },
  { cpu: { cores: 3, speed: 2 } },
] as const;

const drawnScenario = fc
  .record({
    names: fc.constantFrom(M3, ['a', 'b', 'c']),
    own: fc.subarray([...OWN_SETTINGS]),
    owners: fc.constantFrom(0, 1, 3, 3),
    network: fc.constantFrom('none', 'one link', 'all links', 'egress', 'spread', 'zones of', 'zone in list'),
  })
  .map(({ names, own, owners, network }) => {
    const members = names.map((name, i) => ({
      name,
      ...(i < owners && Object.assign({}, ...own)),
      ...(network === 'zone in list' && { zone: `z${i}` }),
    }));
    const byName = (value: (i: number) => unknown) => Object.fromEntries(names.map((name, i) => [name, value(i)]));
    const networks = {
      none: {},
      'one link': { links: allLinks(names).slice(0, 1) },
      'all links': { links: allLinks(names) },
      egress: { hosts: byName((i) => ({ egress: { delay: `${i + 1}ms`, loss: '1%' } })) },
      spread: { zones: { rtt: '9ms', spread: ['x', 'y', 'z'] } },
      'zones of': { zones: { rtt: '9ms', of: { ...byName((i) => `z${i}`), client1: 'z0' } } },
      'zone in list': { zones: { rtt: '9ms', of: { client1: 'z0' } } },
    };
    return scenarioWith({ members, leader: names[0] }, networks[network]);
  });

/** Writes a value at a path of plain data, in place. */
function write(data: Data, path: readonly string[], value: unknown): void {
  const [key, ...rest] = path;
  // A preset, such as `disk: ssd`, gives way to a map.
  if (rest.length > 0 && typeof data[key!] !== 'object') data[key!] = {};
  if (rest.length > 0) write(data[key!], rest, value);
  else data[key!] = value;
}

/** The file that a user would write for a value: it stands for all members, or for each member if each has its own. */
function withValueWritten(base: Data, path: string, value: unknown): { data: Data; isForEach: boolean } {
  const data = structuredClone(base);
  const [, section, key] = /^(cluster|network\.members)\.(.*)/.exec(path)!;
  const owners: Data[] = data['cluster'].members.map((member: Data) =>
    section === 'cluster' ? member : data['network']?.hosts?.[member['name']],
  );
  const keys = key!.split('.');
  const overridden = /^(disk|egress)/.test(key!) ? keys.slice(0, 1) : keys;
  const isForEach = owners.every((own) => overridden.reduce((map, each) => map?.[each], own) !== undefined);
  if (isForEach) for (const own of owners) write(own, keys, value);
  else write(data, path.split('.'), value);
  return { data, isForEach };
}

const AXES: Readonly<Record<string, readonly unknown[]>> = {
  'cluster.members': [3, 5],
  'cluster.disk': ['nvme', { fsync: '2ms' }],
  'cluster.disk.fsync': ['1ms', '20ms'],
  'cluster.raft.election-timeout': ['2s', '5s'],
  'cluster.cpu.cores': [1, 8],
  'network.members.egress.delay': ['4ms', '8ms'],
};

/** Plans a sweep, and gives the settings of each cell as its runs get them. */
function sweepOf(data: Data, options: ParseOptions = {}) {
  const parsed = planned(data, { ...options, runsOnlyCells: true });
  if (!parsed.ok) return parsed;
  const { sweep } = parsed.scenario;
  return { ...parsed, cells: cellsOf(sweep).map((cell) => settingsOf(data, settingsOfCell(cell, sweep.axes))) };
}

const simulated = ({ cluster, network }: ResolvedScenario) => ({ cluster, network });

/** The first three members are as before. The others are neither closer to them nor different from all of them. */
function expectGrown(base: ResolvedScenario, grown: ResolvedScenario): void {
  const { members } = grown.cluster;
  expect(members.slice(0, 3)).toEqual(base.cluster.members);
  expect(members).toHaveLength(5);
  const tripsOf = ({ network }: ResolvedScenario, from: string) =>
    base.cluster.members.filter(({ name }) => name !== from).map(({ name }) => roundTripUs(network, from, name));
  const oldTrips = base.cluster.members.map(({ name }) => tripsOf(base, name));
  expect(members.slice(0, 3).map(({ name }) => tripsOf(grown, name))).toEqual(oldTrips);
  const anonymous = ({ name, etcdName, ...settings }: (typeof members)[number]) => settings;
  for (const member of members.slice(3)) {
    expect(base.cluster.members.map(anonymous)).toContainEqual(anonymous(member));
    // A new member may share the zone of one old member.
    expect(tripsOf(grown, member.name).sort((a, b) => a - b)[1]).toBeGreaterThanOrEqual(Math.min(...oldTrips.flat()));
  }
}

test.each(SEEDS)(
  'each cell of a sweep equals a file with its value written in, also with listed members, links and zones (seed %i)',
  { tags: 'long' },
  async (seed) => {
    const sometimes = new Sometimes('grown', 'refused', 'for each member', 'for the cluster');
    const [ofScrapes, ofTable] = twins();
    const forms = fc.constantFrom('--vary', 'axis', 'cases');
    const paths = fc.constantFrom('cluster.members', ...Object.keys(AXES));
    const property = fc.property(drawnScenario, paths, forms, (base, path, form) => {
      const values = AXES[path]!;
      const cases = Object.fromEntries(values.map((value, i) => [`case ${i}`, { [path]: value }]));
      const axes = { '--vary': {}, axis: { [path]: values }, cases: { design: { cases } } }[form];
      const texts = values.map((value) => (typeof value === 'string' ? value : JSON.stringify(value)));
      let sweep = sweepOf({ ...base, sweep: { axes } }, form === '--vary' ? { vary: [{ path, values: texts }] } : {});

      if (path !== 'cluster.members') {
        if (!sweep.ok) throw new Error(JSON.stringify(sweep.errors));
        const files = values.map((value) => withValueWritten(base, path, value));
        expect(sweep.cells.map(simulated)).toEqual(files.map(({ data }) => simulated(settingsOf(data))));
        const { isForEach } = files[0]!;
        expect(sweep.warnings.filter(({ message }) => message.includes('every member'))).toHaveLength(
          Number(isForEach),
        );
        sometimes.saw(isForEach ? 'for each member' : 'for the cluster', true);
        return;
      }

      // A refusal shows named cases, which have to work as they stand.
      sometimes.saw(sweep.ok ? 'grown' : 'refused', true);
      if (!sweep.ok) {
        expect(sweep.errors).toHaveLength(1);
        sweep = sweepOf({ ...base, ...parse(sweep.errors[0]!.examples!.join('\n')) });
      }
      if (!sweep.ok) throw new Error(JSON.stringify(sweep.errors));
      expect(simulated(sweep.cells[0]!)).toEqual(simulated(settingsOf(base)));
      expectGrown(settingsOf(base), sweep.cells[1]!);
    });
    const examples = [ofScrapes!, ofTable!].flatMap((twin) =>
      ['cluster.members', 'cluster.disk', 'cluster.disk.fsync'].map((path) => [twin, path, '--vary'] as never),
    );
    await fc.assert(property, { seed, numRuns: 40, examples });
    expect(sometimes.missing()).toEqual([]);
  },
);

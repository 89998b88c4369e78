import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { InvalidScenario, parseScenario, runScenario, runSweep, type SweepOptions } from '../src/index.ts';
import { emptyFolder } from './empty-folder.ts';

/*
 * The library as docs/guides/library.md describes it. test/package.test.ts runs the examples of that page.
 */

const PUTS = 'name: puts\nworkload: { kind: sequential, operations: put, count: 5 }\n';

test('a scenario runs without any options, from text or bytes', () => {
  const { result } = runScenario(parseScenario(PUTS));
  expect(result.metrics['operations']!.value).toBe(5);
  expect(result.manifest).toMatchObject({ replication: 0, scenario: { name: 'puts' } });
  expect(runScenario(parseScenario(new TextEncoder().encode(PUTS))).result).toEqual(result);
});

test('parseScenario reports all errors at once, with their locations', () => {
  const parse = () => parseScenario(`${PUTS}seeed: 1\n`, { fileName: 'mine.yaml', set: { 'stop.after': 5 } });
  expect(parse).toThrow(InvalidScenario);
  expect(parse).toThrow(/^mine\.yaml:3:1: .*seeed/);
  expect(parse).toThrow(/^set\['stop\.after'\]: expected a duration/m);
});

test('parseScenario reads a recording from disk, and reports an error if it is missing', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-library-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const text = 'name: replay\nworkload: { kind: trace-replay, file: recording.jsonl }\n';
  expect(() => parseScenario(text, { folder })).toThrow(/^scenario\.yaml:2:39: .*no such file/);
  const sender = { user: 'system:apiserver', verb: 'create', path: '/api/v1/pods' };
  const write = { t0: 0.1, t1: 0.2, c: 1, m: 'Txn', key: '/a', ops: 'MOD:P|', ok: 'T', rb: 500, ...sender };
  writeFileSync(
    join(folder, 'recording.jsonl'),
    `${JSON.stringify(write)}
`,
  );
  const { metrics } = runScenario(parseScenario(text, { folder })).result;
  expect(metrics['requests']!.value).toBe(1);
});

test('runSweep takes its axes from the option `vary`', async () => {
  const { rows } = await runSweep(PUTS, { vary: { seed: [1, 2] }, set: { 'workload.count': 3 }, jobs: 1 });
  const operations = rows.filter(({ metric }) => metric === 'operations');
  expect(operations.map(({ cell, mean }) => [cell, mean])).toEqual([
    [{ seed: '1' }, 3],
    [{ seed: '2' }, 3],
  ]);
});

test.each([
  ['thesis-init-time', "import.meta.resolve('etcdsim/scenarios/thesis-init-time.yaml')"],
  ['hello.yaml', "import.meta.resolve('etcdsim/scenarios/hello.yaml')"],
  ['decisions/zones', "import.meta.resolve('etcdsim/scenarios/decisions/zones.yaml')"],
  ['../mine.yaml', "readFileSync('../mine.yaml', 'utf8')"],
])('the name %s in place of a text gets an error that says how to load the scenario', async (name, hint) => {
  expect(() => parseScenario(name)).toThrow(InvalidScenario);
  expect(() => parseScenario(name)).toThrow(hint);
  await expect(runSweep(name)).rejects.toThrow(hint);
});

test("parseScenario says how to pass a plug-in if the scenario names the plug-in's file", () => {
  expect(() => parseScenario(`${PUTS}client: { balancer: ./mine.js }`)).toThrow(/mine\.js.*\n.*pass it in plugIns/);
});

describe('a plug-in file in runSweep', () => {
  /** A balancer that sends all requests to one member: m3, unless its option says otherwise. */
  const PINNED = `export default {
    name: 'pinned',
    summary: 'a test',
    options: { place: { type: 'whole-number', min: 0, default: 2, help: 'which member' } },
    newPicker: (ready, env) => ({ pick: () => ({ kind: 'complete', subconnection: ready[env.options.place] }) }),
  };`;

  /** Returns the file's folder, and its path from the current folder. */
  function saved(code: string): { readonly folder: string; readonly file: string } {
    const folder = emptyFolder();
    writeFileSync(join(folder, 'pinned.mjs'), code);
    return { folder, file: relative('.', join(folder, 'pinned.mjs')) };
  }

  test.each<[string, string, (file: string) => SweepOptions, readonly number[]]>([
    ['vary', '', (file) => ({ vary: { balancer: ['pick-first', file] }, baseline: `balancer=${file}` }), [0, 1]],
    ['vary, with options', '', (file) => ({ vary: { balancer: [`{ name: ${file}, place: 0 }`, file] } }), [0, 1]],
    ['set', '', (file) => ({ set: { balancer: file } }), [1]],
    ['the scenario', 'client: { balancer: ./pinned.mjs }', () => ({}), [1]],
    ['the scenario, with options', 'client: { balancer: { name: pinned.mjs, place: 0 } }', () => ({}), [0]],
    [
      'the scenario, unless set replaces it',
      'client: { balancer: ./pinned.mjs }',
      () => ({ set: { balancer: 'pick-first' } }),
      [0],
    ],
    ["the scenario's axes", 'sweep: { axes: { balancer: [pick-first, ./pinned.mjs] } }', () => ({}), [0, 1]],
  ])('can be named by its path in %s', { tags: 'long' }, async (_, lines, optionsFor, sharesOfM3) => {
    const { folder, file } = saved(PINNED);
    const { cells } = await runSweep(PUTS + lines, { ...optionsFor(file), plugInFiles: [file], folder, jobs: 1 });
    expect(cells.map(({ metrics }) => metrics['request_share_m3']!.value)).toEqual(sharesOfM3);
  });

  test.each<[string, string, (file: string) => SweepOptions]>([
    ['vary', '', (file) => ({ vary: { balancer: ['pick-first', file] } })],
    ['the scenario', 'client: { balancer: ./pinned.mjs }', () => ({})],
  ])('is not loaded if it is named in %s, but not listed', async (_, lines, optionsFor) => {
    const trace = join(emptyFolder(), 'loaded');
    const { folder, file } = saved(
      `import { writeFileSync } from 'node:fs';\nwriteFileSync(${JSON.stringify(trace)}, '');\n${PINNED}`,
    );
    const sweep = runSweep(PUTS + lines, { ...optionsFor(file), folder, jobs: 1 });
    await expect(sweep).rejects.toThrow(/pinned\.mjs.*\n.*list the file in plugInFiles/);
    expect(existsSync(trace)).toBe(false);
  });
});

// @module-tag long
import { appendFileSync, cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fileInput } from '../../../src/host/files/identity.ts';
import { runSweep } from '../../../src/host/jobs/sweep.ts';
import { contentOf, emptyFolder, invoke, invokeBuilt, type Outcome } from '../../cli/invoke.ts';
import { writeFiles } from '../../files.ts';
import { spawnSync } from '../../processes.ts';

/* How `--resume` and `merge` decide whether two sweeps are the same. */

const put = (key: string): string =>
  `${JSON.stringify({ t0: 0, t1: 0.01, c: 0, m: 'Txn', key, ops: 'MOD:P|', ok: 'T', rb: 420 })}\n`;

const FILES = {
  'nth.mjs': `import { N } from './n.mjs';
    export default { name: 'nth', summary: 'one member', newPicker: (ready) => ({
      pick: () => ({ kind: 'complete', subconnection: ready[N % ready.length] }),
    }) };`,
  'n.mjs': 'export const N = 0;',
  'a.jsonl': put('a'),
  'b.jsonl': put('a') + put('b'),
  'replay.yaml': 'name: replay\nworkload: { kind: trace-replay, file: a.jsonl }',
};

/** A sweep that names all of its files by absolute paths. */
function sweepIn(folder: string, ...more: readonly string[]): Promise<Outcome> {
  const recordings = `workload.file=${join(folder, 'a.jsonl')},${join(folder, 'b.jsonl')}`;
  const files = [join(folder, 'replay.yaml'), '--balancer', join(folder, 'nth.mjs'), '--vary', recordings];
  return invoke('sweep', ...files, '--replications', '2', '--jobs', '1', '--format', 'json', ...more);
}

/** Truncates the journal of a finished sweep to its first run. */
function cut(out: string): void {
  const journal = join(out, 'cells.jsonl');
  writeFileSync(journal, `${readFileSync(journal, 'utf8').split('\n', 2).join('\n')}\n`);
}

describe('the input files of a sweep', () => {
  test('are identified by their content, not by their path', { tags: 'slow' }, async () => {
    const [here, there] = [writeFiles(emptyFolder(), FILES), writeFiles(emptyFolder(), FILES)];
    const { stdout } = await sweepIn(here, '--out', join(here, 'whole'));
    await sweepIn(here, '--shard', '1/2', '--out', join(here, '1'));
    await sweepIn(there, '--shard', '2/2', '--out', join(there, '2'));
    const merged = await invoke('merge', join(here, '1'), join(there, '2'), '--format', 'json');
    expect(merged).toEqual({ exitCode: 0, stdout, stderr: '' });
    cut(join(here, 'whole'));
    const resumed = await sweepIn(there, '--out', join(here, 'whole'), '--resume');
    expect(resumed).toMatchObject({ exitCode: 0, stdout: stdout.replaceAll(here, there) });
  });

  test.each([
    ['n.mjs', 'export const N = 1;', /\n {2}n\.mjs, imported by the balancer nth: its content differs\nhint: /],
    ['b.jsonl', put('c'), /b\.jsonl: its content differs\nhint: /],
  ])('are rejected by merge and --resume if %s has changed', { tags: 'slow' }, async (name, text, message) => {
    const folder = writeFiles(emptyFolder(), FILES);
    const [first, second] = [join(folder, '1'), join(folder, '2')];
    await sweepIn(folder, '--shard', '1/2', '--out', first);
    const before = contentOf(first);
    writeFiles(folder, { [name]: text });
    await sweepIn(folder, '--shard', '2/2', '--out', second);
    const refusal = { exitCode: 2, stdout: '', stderr: expect.stringMatching(message) };
    expect(await invoke('merge', first, second)).toEqual(refusal);
    expect(await sweepIn(folder, '--shard', '1/2', '--out', first, '--resume')).toEqual(refusal);
    expect(contentOf(first)).toEqual(before);
  });

  test('cause a warning in merge and --resume if they depend on the environment', { tags: 'slow' }, async () => {
    const folder = writeFiles(emptyFolder(), { ...FILES, 'n.mjs': 'export const N = Number(process.env.N ?? 0);' });
    for (const index of ['1', '2']) await sweepIn(folder, '--shard', `${index}/2`, '--out', join(folder, index));
    const warning = expect.stringMatching(/^warning: cannot check .*\n {2}the balancer nth: n\.mjs mentions process\n/);
    expect(await invoke('merge', join(folder, '1'), join(folder, '2'))).toMatchObject({ exitCode: 0, stderr: warning });
    const resumed = await sweepIn(folder, '--shard', '1/2', '--out', join(folder, '1'), '--resume');
    expect(resumed).toMatchObject({ exitCode: 0, stderr: warning });
  });

  test('must not change while the sweep runs', async () => {
    const folder = writeFiles(emptyFolder(), FILES);
    const inputs = [fileInput('a.jsonl', put('earlier'))];
    const sweep = runSweep({ text: FILES['replay.yaml'], fileName: 'replay.yaml', jobs: 1, folder, inputs });
    await expect(sweep).rejects.toThrow('a.jsonl has changed since the sweep began');
  });
});

test.each([
  ['finished', 'the same command without --resume starts'],
  ['interrupted', 'the same command without --resume, and with another --out, starts'],
])('if --resume is refused for a sweep that is %s, the hint leads to a command that works', async (state, hint) => {
  const folder = emptyFolder();
  const sweep = (delays: string, out: string, ...more: readonly string[]) =>
    invoke(
      'sweep',
      'hello',
      '--set',
      'workload.count=5',
      '--vary',
      `delay=${delays}`,
      '--jobs',
      '1',
      '--out',
      join(folder, out),
      ...more,
    );
  await sweep('1ms,2ms', 'out');
  if (state === 'interrupted') cut(join(folder, 'out'));

  const { exitCode, stderr } = await sweep('1ms,2ms,3ms', 'out', '--resume');
  expect(exitCode).toBe(2);
  expect(stderr.replace(/\s+/g, ' ')).toContain(`${hint} a new sweep, which reuses the cached runs`);
  expect((await sweep('1ms,2ms,3ms', state === 'finished' ? 'out' : 'other')).exitCode).toBe(0);
});

test('a resumed sweep that fails keeps its earlier runs', async () => {
  const failing = `export const N = { valueOf() { if (FAILS) throw new Error('no'); return 0; } };
    const FAILS = (await import('node:fs')).existsSync(new URL('fail', import.meta.url));`;
  const folder = writeFiles(emptyFolder(), { ...FILES, 'n.mjs': failing });
  const out = join(folder, 'out');
  await sweepIn(folder, '--out', out);
  cut(out);
  const before = contentOf(out)['cells.jsonl'];
  writeFiles(folder, { fail: '' });
  expect((await sweepIn(folder, '--out', out, '--resume')).exitCode).toBe(2);
  expect(contentOf(out)['cells.jsonl']).toBe(before);
});

describe('the etcdsim build that ran a sweep', () => {
  const SWEEP = ['sweep', 'hello', '--set', 'workload.count=5', '--replications', '2', '--jobs', '1'];

  /** Installs a copy of the program. @returns a function that runs the copy */
  function copy(change = ''): (...args: readonly string[]) => void {
    const root = emptyFolder();
    for (const path of ['package.json', 'scenarios', 'dist/main.js', 'dist/program']) {
      cpSync(path, join(root, path), { recursive: true, filter: (file) => !file.endsWith('.map') });
    }
    symlinkSync(resolve('node_modules'), join(root, 'node_modules'), 'junction');
    appendFileSync(join(root, 'dist/program/program.cjs'), change);
    return (...args) => expect(spawnSync(process.execPath, [join(root, 'dist/main.js'), ...args]).status).toBe(0);
  }

  test('is identified by its content when shards are merged', { tags: 'slow' }, async () => {
    const folder = emptyFolder();
    const part = (name: string): string => join(folder, name);
    await invokeBuilt([...SWEEP, '--shard', '1/2', '--out', part('own')]);
    copy()(...SWEEP, '--shard', '2/2', '--out', part('same'));
    copy('\nvoid 0;')(...SWEEP, '--shard', '2/2', '--out', part('other'));
    expect((await invokeBuilt(['merge', part('own'), part('same')])).exitCode).toBe(0);
    const { exitCode, stderr } = await invokeBuilt(['merge', part('own'), part('other')]);
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/version: .*build \w{8}\),\n +not .*build \w{8}\)/)]);
  });

  test('may differ on --resume only if no runs are left to compute', async () => {
    const out = join(emptyFolder(), 'old run');
    copy('\nvoid 0;')(...SWEEP, '--out', out);
    const resume = async (): Promise<Outcome> => {
      const before = contentOf(out);
      const outcome = await invokeBuilt([...SWEEP, '--out', out, '--resume']);
      expect(contentOf(out)).toEqual(before);
      return outcome;
    };
    expect((await resume()).exitCode).toBe(0);
    // The journal is still marked as finished, but one run is damaged.
    const journal = join(out, 'cells.jsonl');
    writeFileSync(journal, readFileSync(journal, 'utf8').replace('"index":1', '"index":'));
    const refusal = { exitCode: 2, stderr: expect.stringContaining(`etcdsim merge "${out}" --partial`) };
    expect(await resume()).toMatchObject(refusal);
    cut(out);
    expect(await resume()).toMatchObject(refusal);
  });
});

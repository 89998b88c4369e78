import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { INVENTORY } from '../../../src/cli/output/out-folder/inventory.ts';
import { replaceResults } from '../../../src/cli/output/out-folder/replace-results.ts';
import { HAS_SYMLINKS, IS_POSIX } from '../../platform.ts';
import { STEP_DEADLINE_MS } from '../../set-up/deadlines.ts';
import { contentOf, emptyFolder, invoke, resultsIn, start } from '../invoke.ts';

const SMALL = ['hello', '--set', 'workload.count=5', '--jobs', '1'];
const sweep = (out: string, ...more: string[]) =>
  invoke('sweep', ...SMALL, '--vary', 'delay=1ms,2ms', '--out', out, ...more);
const run = (out: string, ...more: string[]) => invoke('run', ...SMALL, '--out', out, ...more);

async function finishedSweep(...more: string[]) {
  const out = emptyFolder();
  expect(await sweep(out, ...more)).toMatchObject({ exitCode: 0 });
  return { out, before: contentOf(out) };
}

function balancer(pick: string, file = join(emptyFolder(), 'mine.mjs')): string {
  writeFileSync(
    file,
    `export default { name: 'mine', summary: 'a test', newPicker: (ready) => ({ pick: () => ({ kind: 'complete', subconnection: ${pick} }) }) };`,
  );
  return file;
}

describe('a finished sweep', () => {
  test('is unchanged after a sweep with a broken balancer', { tags: 'long' }, async () => {
    const { out, before } = await finishedSweep();
    expect(await sweep(out, '--balancer', balancer('redy[0]'))).toMatchObject({ exitCode: 2 });
    expect(contentOf(out)).toEqual(before);
    expect(existsSync(join(out, 'unfinished-sweep'))).toBe(false);
  });

  test('is unchanged after a sweep that fails halfway, and the corrected command replaces it', {
    tags: 'long',
  }, async () => {
    const { out, before } = await finishedSweep();
    expect(await sweep(out, '--vary', `balancer=round-robin,${balancer('redy[0]')}`)).toMatchObject({ exitCode: 2 });
    expect(contentOf(out)).toEqual(before);
    expect(await sweep(out, '--vary', `balancer=round-robin,${balancer('ready[0]')}`)).toMatchObject({ exitCode: 0 });
    expect(contentOf(out)['sweep.csv']).toContain('mine');
    expect(existsSync(join(out, 'unfinished-sweep'))).toBe(false);
  });

  test.runIf(IS_POSIX).each(['SIGINT', 'SIGKILL'] as const)(
    'stays intact if a new sweep in its folder gets %s, and the new sweep can resume',
    { tags: 'slow' },
    async (signal) => {
      const { out, before } = await finishedSweep();
      const command = ['sweep', 'hello', '--replications', '150', '--jobs', '1', '--out', out];
      const { child, ended } = start(command);
      const lines = () => readFileSync(join(out, 'unfinished-sweep/cells.jsonl'), 'utf8').split('\n');
      await vi.waitFor(() => expect(lines().length).toBeGreaterThan(2), { timeout: STEP_DEADLINE_MS, interval: 5 });
      child.kill(signal);
      await ended;
      expect(contentOf(out)).toMatchObject(before);
      expect((await start(command).ended).stderr).toContain('continue with --resume');
      expect(await start([...command, '--resume']).ended).toMatchObject({ exitCode: 0 });
      expect(JSON.parse(contentOf(out)['manifest.json']!).replications).toBe(150);
      expect(existsSync(join(out, 'unfinished-sweep'))).toBe(false);
    },
  );

  test("and a run keep each other's results when they share a folder", async () => {
    const { out, before } = await finishedSweep();
    const { stderr } = await run(out);
    expect(stderr).toMatch(/kept-sweep.*paper\.svg, manifest\.json/);
    expect(stderr).toMatch(/not part of these results: cells\.jsonl/);
    expect({ ...contentOf(out), ...contentOf(join(out, 'kept-sweep')) }).toMatchObject(before);
    const ofRun = contentOf(out)['paper.svg'];
    await sweep(out);
    expect(readdirSync(out).filter((name) => name.startsWith('kept-'))).toEqual(['kept-run']);
    expect(contentOf(join(out, 'kept-run'))['paper.svg']).toBe(ofRun);
  });

  test('is kept through any number of partial merges, until one is complete', async () => {
    const [whole, shard] = [await finishedSweep(), await finishedSweep('--shard', '1/2')];
    const kept = () => readdirSync(whole.out).filter((name) => name.startsWith('kept-'));
    for (const source of [shard, shard, whole]) {
      expect(await invoke('merge', source.out, '--partial', '--out', whole.out)).toMatchObject({ exitCode: 0 });
      expect(kept()).toEqual(['kept-sweep']);
      expect({ ...contentOf(whole.out), ...contentOf(join(whole.out, 'kept-sweep')) }).toMatchObject(whole.before);
    }
    await invoke('merge', shard.out, (await finishedSweep('--shard', '2/2')).out, '--out', whole.out);
    expect(kept()).toEqual([]);
  });

  test.each([[[]], [['--shard', '1/2']]])('keeps its journal when it is merged into itself: %j', async (more) => {
    const { out, before } = await finishedSweep(...more);
    expect(await invoke('merge', out, '--partial', '--out', out)).toMatchObject({ exitCode: 0 });
    expect(contentOf(out)['cells.jsonl']).toBe(before['cells.jsonl']);
  });
});

test('shards that were written to the same folder can be merged', async () => {
  const { out } = await finishedSweep('--shard', '1/2');
  await sweep(out, '--shard', '2/2');
  expect(await invoke('merge', out, '--out', out)).toMatchObject({ exitCode: 0 });
  expect(resultsIn(out)).toEqual(resultsIn((await finishedSweep()).out));
});

test('a run deletes obsolete result files, but only lists them if the folder has no inventory', async () => {
  const out = emptyFolder();
  await run(out, '--requests');
  expect((await run(out)).stderr).toBe(`written: ${out}\n`);
  expect(contentOf(out)).not.toHaveProperty(['requests.csv']);
  await run(out, '--requests');
  rmSync(join(out, INVENTORY));
  expect((await run(out)).stderr).toContain('not part of these results: requests.csv, requests.parquet');
});

test('a sweep preserves files that the user added or edited in its folder', async () => {
  const { out } = await finishedSweep();
  writeFileSync(join(out, 'cdf.csv'), 'mine');
  for (const edit of ['first', 'second']) {
    writeFileSync(join(out, 'paper.svg'), edit);
    await sweep(out);
  }
  expect(contentOf(out)['cdf.csv']).toBe('mine');
  expect(contentOf(join(out, 'kept-files'))).toEqual({ 'paper.svg': 'first' });
  expect(contentOf(join(out, 'kept-files-2'))).toEqual({ 'paper.svg': 'second' });
});

describe('replacing results', () => {
  const owner = 'run';

  test('changes nothing if one of the new files cannot be generated', async () => {
    const out = emptyFolder();
    await replaceResults(out, { a: 'old', b: 'old' }, { owner });
    function* broken() {
      yield 'half';
      throw new Error('broken');
    }
    await expect(replaceResults(out, { a: 'new', b: broken() }, { owner })).rejects.toThrow('broken');
    expect(contentOf(out)).toEqual({ a: 'old', b: 'old' });
    expect(readdirSync(out)).toHaveLength(3);
  });

  test('keeps an earlier result that was used as an input', async () => {
    const out = emptyFolder();
    await replaceResults(out, { a: 'first' }, { owner });
    await replaceResults(out, { a: 'second' }, { owner, inputs: [join(out, 'a')] });
    await replaceResults(out, { a: 'third' }, { owner });
    expect(contentOf(join(out, 'kept-files'))).toEqual({ a: 'first' });
  });

  test.runIf(HAS_SYMLINKS)('writes through a link, and deletes nothing outside the folder', async () => {
    const parent = emptyFolder();
    const out = join(parent, 'out');
    mkdirSync(out);
    symlinkSync('../linked', join(out, 'a'));
    writeFileSync(join(parent, 'machine.json'), 'mine');
    writeFileSync(
      join(out, INVENTORY),
      JSON.stringify({ format: 'etcdsim-files-1', files: { '../machine.json': { owner } } }),
    );
    await replaceResults(out, { a: 'new' }, { owner });
    await replaceResults(out, { b: 'new' }, { owner });
    expect(contentOf(parent)).toEqual({ linked: 'new', 'machine.json': 'mine' });
  });
});

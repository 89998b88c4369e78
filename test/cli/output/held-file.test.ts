/* On Windows, a file that a spreadsheet *holds* open can be read, but not written, replaced or deleted. */

import fs, { readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { replaceResults } from '../../../src/cli/output/out-folder/replace-results.ts';
import { contentOf, emptyFolder, invoke, resultsIn } from '../invoke.ts';

type FileFunctions = Record<string, (...args: unknown[]) => unknown>;

/** Imitates the lock on any system, for all files of this name. */
async function whileHeld<T>(name: string, work: () => Promise<T>): Promise<T> {
  const guard = (functions: FileFunctions, method: string) => {
    const original = functions[method]!;
    return vi.spyOn(functions, method).mockImplementation((...args) => {
      const path = args.find((each) => typeof each === 'string' && basename(each) === name);
      if (path !== undefined && args[1] !== 'r') throw Object.assign(new Error('EBUSY'), { code: 'EBUSY', path });
      return original(...args);
    });
  };
  const spies = [
    ...['open', 'rename', 'rm', 'writeFile'].map((method) => guard(fs.promises as unknown as FileFunctions, method)),
    guard(fs as unknown as FileFunctions, 'renameSync'),
  ];
  syncBuiltinESMExports();
  try {
    return await work();
  } finally {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  }
}

const SMALL = ['hello', '--set', 'workload.count=3', '--jobs', '1'];
const refusal = (path: string) => ({
  exitCode: 2,
  stdout: '',
  stderr: expect.stringContaining(`error: ${path}: is open in another program\nhint: close the file`),
});

test('if a result file is open elsewhere, a sweep keeps the old results and saves its runs for --resume', async () => {
  const out = emptyFolder();
  const sweep = ['sweep', ...SMALL, '--replications', '2', '--format', 'csv', '--out', out];
  await invoke(...sweep);
  const before = contentOf(out);

  const changed = [...sweep, '--set', 'delay=40ms'];
  expect(await whileHeld('sweep.csv', () => invoke(...changed))).toEqual(refusal(join(out, 'sweep.csv')));
  expect(contentOf(out)).toEqual(before);
  expect(readFileSync(join(out, 'unfinished-sweep/cells.jsonl'), 'utf8').match(/"index"/g)).toHaveLength(2);

  const { stdout } = await invoke(...changed, '--resume');
  expect(resultsIn(out)['sweep.csv']).toBe(stdout);
  expect(stdout).not.toBe(before['sweep.csv']);
});

test('run reports a result file that is open elsewhere before it reads the scenario', async () => {
  const out = emptyFolder();
  await replaceResults(out, { 'metrics.csv': 'old' }, { owner: 'run' });
  const outcome = await whileHeld('metrics.csv', () => invoke('run', 'missing.yaml', '--out', out));
  expect(outcome).toEqual(refusal(join(out, 'metrics.csv')));
});

test('a --junit file that is open elsewhere is rejected before any result is printed', async () => {
  const file = join(emptyFolder(), 'junit.xml');
  writeFileSync(file, 'old');
  expect(await whileHeld('junit.xml', () => invoke('run', ...SMALL, '--junit', file))).toEqual(refusal(file));
});

test('no result file is replaced if an obsolete one is open elsewhere and cannot be deleted', async () => {
  const out = emptyFolder();
  await replaceResults(out, { a: 'old', b: 'old' }, { owner: 'run' });
  const replacing = whileHeld('b', () => replaceResults(out, { a: 'new' }, { owner: 'run' }));
  await expect(replacing).rejects.toMatchObject({ code: 'EBUSY', path: join(out, 'b') });
  expect(contentOf(out)).toEqual({ a: 'old', b: 'old' });
});

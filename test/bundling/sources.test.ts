// @module-tag long
/* Node runs src/ without a build, and neither the sources nor the bundle ever load the other. */

import { cpSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { emptyFolder } from '../empty-folder.ts';
import { execFileSync } from '../processes.ts';

const STALE = "throw new Error('a stale build was loaded');";
const BUNDLE = resolve('dist/main.js');

/** A copy of the sources, beside a build in which every file throws. */
let checkout = '';
beforeAll(() => {
  checkout = realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-')));
  for (const path of ['package.json', 'scenarios', 'src']) cpSync(path, join(checkout, path), { recursive: true });
  symlinkSync(resolve('node_modules'), join(checkout, 'node_modules'), 'junction');
  mkdirSync(join(checkout, 'dist/program'), { recursive: true });
  for (const name of readdirSync('dist/program')) writeFileSync(join(checkout, 'dist/program', name), STALE);
  writeFileSync(join(checkout, 'dist/commit'), '12345678');
});
afterAll(() => rmSync(checkout, { recursive: true }));

function outputOf(program: string, ...args: readonly string[]): string {
  return execFileSync(process.execPath, [program, ...args], { encoding: 'utf8', stdio: 'pipe' });
}

/** Writes a balancer that fails unless the library that it imports is below a folder. Its own project has a stale etcdsim. */
function balancerThatNeedsLibraryIn(folder: string): string {
  const project = emptyFolder();
  mkdirSync(join(project, 'node_modules/etcdsim'), { recursive: true });
  writeFileSync(join(project, 'node_modules/etcdsim/index.js'), STALE);
  const code = String.raw`
    import { balancer, InvalidScenario } from 'etcdsim';
    import * as library from 'etcdsim';
    try {
      library.parseScenario('');
    } catch (error) {
      const thrownAt = decodeURI(error.stack.match(/^ +at .*/m)[0]).replaceAll('\\', '/');
      if (!(error instanceof InvalidScenario) || !thrownAt.includes(${JSON.stringify(folder.replaceAll('\\', '/'))})) throw new Error(thrownAt);
    }
    const newPicker = (ready) => ({ pick: () => ({ kind: 'complete', subconnection: ready[0] }) });
    export default balancer({ name: 'first', summary: 'the first ready member', newPicker });
  `;
  writeFileSync(join(project, 'first.mjs'), code);
  return join(project, 'first.mjs');
}

test('the sources print what the bundle prints', { tags: 'slow' }, () => {
  expect(outputOf(join(checkout, 'src/program.ts'), 'run', 'hello')).toBe(outputOf(BUNDLE, 'run', 'hello'));
});

test('the sources do not claim the commit of a build', () => {
  expect(outputOf(join(checkout, 'src/program.ts'), '--version')).toMatch(/^[\d.]+\n$/);
});

test("a sweep's threads, and a plug-in that imports etcdsim, get the code that is running", { tags: 'slow' }, () => {
  // With a plug-in, even the shortest runs go to threads.
  const sweep = (program: string, codeFolder: string): string => {
    const options = ['--set', 'workload.count=5', '--replications', '2', '--jobs', '2', '--format', 'csv'];
    return outputOf(program, 'sweep', 'hello', '--balancer', balancerThatNeedsLibraryIn(codeFolder), ...options);
  };
  const fromSources = sweep(join(checkout, 'src/program.ts'), join(checkout, 'src'));
  expect(fromSources).toContain('put_latency');
  expect(fromSources).toBe(sweep(BUNDLE, resolve('dist/program')));
});

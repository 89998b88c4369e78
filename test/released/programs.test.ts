// @module-tag long
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { spawnSync } from '../processes.js';
import { projectOf, releasesWith, textOf } from './released.js';

/*
 * Programs that users wrote against earlier releases. They must still compile, run, and print the same output.
 */

const TSC = createRequire(import.meta.url).resolve('typescript/bin/tsc');
const STRICT = [
  '--strict',
  '--skipLibCheck',
  '--exactOptionalPropertyTypes',
  '--noUncheckedIndexedAccess',
  '--types',
  'node',
];

const projects = releasesWith('program.ts.out').map((release) => ({ release, project: projectOf(release) }));
const withOldNames = releasesWith('old-names.mts').map(projectOf);
afterAll(() => {
  for (const project of [...projects.map((each) => each.project), ...withOldNames])
    rmSync(project, { recursive: true, force: true });
});

function node(cwd: string, ...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  return { status, printed: stdout + stderr };
}

test('JavaScript programs written for earlier releases still print the same output', () => {
  for (const { release, project } of projects) {
    expect(node(project, 'program.mjs'), release).toEqual({ status: 0, printed: textOf(release, 'program.mjs.out') });
  }
});

test('TypeScript programs written for earlier releases still compile and print the same output', () => {
  const target = ['--target', 'es2022', '--lib', 'es2022', '--module', 'nodenext'];
  // Compile all programs at once, since most of the time goes into reading the types.
  const programs = projects.map(({ project }) => join(project, 'program.ts'));
  programs.push(...withOldNames.map((project) => join(project, 'old-names.mts')));
  expect(node(projects[0]!.project, TSC, ...STRICT, ...target, ...programs)).toEqual({ status: 0, printed: '' });
  for (const { release, project } of projects) {
    // Some programs have an assertion, and the library warns on stderr that it is not checked.
    expect(node(project, '--disable-warning=EtcdsimWarning', 'program.js'), release).toEqual({
      status: 0,
      printed: textOf(release, 'program.ts.out'),
    });
  }
  for (const project of withOldNames) expect(node(project, 'old-names.mjs')).toEqual({ status: 0, printed: '' });
});

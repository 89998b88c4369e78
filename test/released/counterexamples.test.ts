/*
 * The counterexamples that earlier releases stored. violations.json pins the property that each one violates, or null if a
 * correction of the model has removed its violation. A change of the checker must not alter these outcomes unnoticed.
 */

import { rmSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { invokeBuilt } from '../cli/invoke.js';
import { filesIn, projectOf, releasesWith, textOf } from './released.js';
import VIOLATIONS from './violations.json' with { type: 'json' };

const PINNED: Readonly<Record<string, Readonly<Record<string, string | null>>>> = VIOLATIONS;

/** Counterexamples that a test stored do not name the files of their plug-ins. */
const PLUG_INS: Readonly<Record<string, readonly string[]>> = {
  '1.8.0-82f57f2c/counterexample-lease.json': ['--variant', './lease.mjs'],
  '1.8.0-82f57f2c/counterexample-own.json': ['--invariant', './own.mjs'],
};

test('every stored counterexample has a pinned outcome', () => {
  for (const release of [...releasesWith('data.sh'), ...releasesWith('checks.sh')]) {
    const stored = filesIn(release, '.').filter(
      (file) => file.endsWith('.json') && textOf(release, file).includes('"etcdsim-counterexample-'),
    );
    expect(Object.keys(PINNED[release] ?? {}).sort(), release).toEqual(stored);
  }
});

describe.each(Object.keys(PINNED))('the counterexamples of release %s', { tags: 'long' }, (release) => {
  test.each(Object.entries(PINNED[release]!))('%s violates %s', async (file, property) => {
    const project = projectOf(release);
    onTestFinished(() => rmSync(project, { recursive: true, force: true }));
    const args = ['replay', file, ...(PLUG_INS[`${release}/${file}`] ?? [])];
    const { exitCode, stdout, stderr } = await invokeBuilt(args, { cwd: project });
    expect(/^violated: (.+?) at [\d.]+ ms/m.exec(stdout)?.[1] ?? null, stderr).toBe(property);
    expect(exitCode, stderr).toBe(1);
    expect(stderr).toMatch(/the same as recorded|written by etcdsim/);
  });
});

test.each([
  '1.6.0-ecc37fad/counterexample-core.json',
  '1.6.0-ecc37fad/counterexample-members.json',
  '1.7.0-c1615d2d/counterexample-core.json',
  '1.7.0-c1615d2d/counterexample-members.json',
  '1.8.0-82f57f2c/counterexample-read-index.json',
  '1.9.0-da543eef/counterexample-far.json',
  '1.9.0-da543eef/counterexample-vote.json',
  '1.10.0-7515728e/counterexample-joint.json',
  '1.10.0-7515728e/counterexample-snapshot.json',
])('%s replays exactly as recorded', async (file) => {
  const { stderr } = await invokeBuilt(['replay', `test/released/${file}`]);
  expect(stderr).toMatch(/^the same as recorded$/m);
});

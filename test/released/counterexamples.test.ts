/*
 * The counterexamples that earlier releases stored. Each still shows a violation on today's model, although perhaps with another seed
 * or at another time. violations.json pins its property, so that a change of the checker cannot alter an outcome unnoticed.
 */

import { rmSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { invokeBuilt } from '../cli/invoke.ts';
import { filesIn, projectOf, releasesWith, textOf } from './released.ts';
import VIOLATIONS from './violations.json' with { type: 'json' };

const PINNED: Readonly<Record<string, Readonly<Record<string, string>>>> = VIOLATIONS;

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
    expect(/^violated: (.+?) at [\d.]+ ms/m.exec(stdout)?.[1], stderr).toBe(property);
    expect(exitCode, stderr).toBe(1);
    // A run that differs from the recording is followed by the recorded violation and steps.
    expect(stderr).toMatch(/^the same as recorded$|^etcdsim \S+ recorded:\n +violated: .*\d+\ssteps?:\n/ms);
  });
});

// @module-tag long

/* The manifests that earlier releases wrote work as far as they hold the settings. */

import { cpSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { version } from '../../src/cli/package-info.ts';
import { invokeBuilt } from '../cli/invoke.ts';
import { filesIn, projectOf, releasesWith, textOf } from './released.ts';

const manifestsOf = (release: string) => filesIn(release, '.').filter((file) => basename(file) === 'manifest.json');
const releases = releasesWith('checks.sh').filter((release) => manifestsOf(release).length > 0);

/** The first entry of a manifest. */
const entryIn = (json: string) => [JSON.parse(json)].flat()[0];

/** The command that takes all of a manifest. The earliest sweeps have no `format`. */
function commandFor({ format = '', axes }: { readonly format?: string; readonly axes?: unknown }): string {
  if (format.includes('comparison')) return 'compare';
  return format.includes('sweep') || (format === '' && axes !== undefined) ? 'sweep' : 'run';
}

describe.each(releases)('manifests of release %s', (release) => {
  const cwd = projectOf(release);
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));

  test.each(manifestsOf(release))('%s runs with its settings, or is refused as a data set', async (file) => {
    const stored = entryIn(textOf(release, file));
    const command = commandFor(stored);
    for (const plugIn of stored.scenario['plug-ins'] ?? [])
      cpSync(join(cwd, plugIn), join(cwd, dirname(file), basename(plugIn)));
    const out = join(cwd, dirname(file), 'again');
    const { exitCode, stderr } = await invokeBuilt([command, file, '--run-plug-ins', '--out', out], { cwd });

    if (file.includes('data-set')) {
      expect([exitCode, stderr]).toEqual([2, expect.stringContaining('give the manifest.json of run, sweep')]);
      return;
    }
    // Some scenarios have assertions that fail on purpose.
    expect(exitCode, stderr).toBe(stderr.includes('failed: ') ? 1 : 0);
    expect(stderr.startsWith(`warning: etcdsim ${stored.version} wrote`)).toBe(stored.version !== version());
    const again = entryIn(readFileSync(join(out, 'manifest.json'), 'utf8'));
    expect(again.scenario.workload).toEqual(stored.scenario.workload);
    if (command === 'sweep') {
      const { seed, replications, axes } = stored;
      expect(again).toMatchObject({ seed, replications, axes });
    }
  });
});

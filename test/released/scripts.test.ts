// @module-tag long
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { pathOf } from '../../scripts/optional-programs.mjs';
import { spawnSync } from '../processes.js';
import { SCRIPTED_RELEASES } from './released.js';

const pathTo = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

test.each(SCRIPTED_RELEASES)(
  'what users of %s wrote and stored still works',
  { tags: ['bash', 'etcd', 'chromium', 'go'], timeout: 600_000 },
  (release) => {
    const env = { ...process.env, ETCDSIM_CHROMIUM: pathOf('chromium') };
    const { status, stdout } = spawnSync('bash', [pathTo(`${release}/check.sh`), pathTo('../../dist/main.js')], {
      env,
      encoding: 'utf8',
    });
    expect(status, stdout).toBe(0);
    expect(stdout).toMatch(/^ok +the program runs$/m);
  },
);

import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };
import { emptyFolder } from '../empty-folder.ts';
import { spawnSync } from '../processes.ts';

/** Starts Node with another release in `process.versions`. */
function asRelease(release: string, ...args: string[]) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '${release}' })`;
  return spawnSync(process.execPath, ['--import', pretend, ...args], { encoding: 'utf8' });
}

test('with an older Node, the command names the release that it needs, and exits with 2', () => {
  const { status, stdout, stderr } = asRelease('24.11.0', 'dist/main.js', 'run', 'hello');
  expect([status, stdout]).toEqual([2, '']);
  expect(stderr).toMatch(/^error: etcdsim needs Node 26 or later, found 24\.11\.0\nhint: /);
});

test.each(['etcdsim', 'etcdsim/fast-check'])(
  'with an older Node, loading %s throws an error that names the release',
  (entry) => {
    const { status, stderr } = asRelease('8.17.0', '--eval', `require('${entry}')`);
    expect(status).toBe(1);
    expect(stderr).toContain('Error: etcdsim needs Node 26 or later, found 8.17.0');
  },
);

test('a later Node is accepted', () => {
  expect(asRelease('100.0.0', 'dist/main.js', '--version').status).toBe(0);
});

test('with an older Node, npm ci names the release that it needs before it installs anything', { tags: 'long' }, () => {
  const cwd = emptyFolder();
  copyFileSync('package.json', join(cwd, 'package.json'));
  const pretend = "data:text/javascript,Object.defineProperty(process,'version',{value:'v24.11.0'})";
  const env = { ...process.env, NODE_OPTIONS: `--import=${pretend}` };
  const { status, stderr } = spawnSync('npm', ['ci'], { cwd, env, encoding: 'utf8' });
  expect(status).toBe(1);
  expect(stderr).toMatch(new RegExp(`EBADDEVENGINES.*"${packageJson.engines.node}".*v24\\.11\\.0`));
});

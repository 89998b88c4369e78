import { expect, test } from 'vitest';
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

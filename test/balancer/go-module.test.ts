// @module-tag long
import { expect, test } from 'vitest';
import { emptyFolder } from '../empty-folder.ts';
import { buildGoProgram, folderOf, go } from '../go-programs.ts';
import { execFile, execFileSync, spawnSync } from '../processes.ts';

/*
 * Runs Go's own checks and the tests of balancer/, which its README.md describes. Also checks which policies the driver offers.
 */

/** Runs `go` without blocking this thread. If it fails, the test fails with its full output. */
async function goAtLength(module: 'balancer' | 'driver', ...args: string[]): Promise<string> {
  // With ETCDSIM_ETCD set, the Go tests fail instead of skipping when etcd is missing.
  const env = { ETCDSIM_ETCD: 'etcd', ...process.env, GOPROXY: 'off' };
  const options = { cwd: folderOf(module), env, maxBuffer: 2 ** 26 };
  const { stdout } = await execFile('go', args, options).catch((error) => expect.fail(error.message + error.stdout));
  return stdout;
}

for (const module of ['balancer', 'driver'] as const) {
  test(`${module} passes gofmt and go vet`, { tags: 'go' }, async () => {
    expect(String(execFileSync('gofmt', ['-l', folderOf(module)]))).toBe('');
    await goAtLength(module, 'vet', './...');
  });
}

test('the tests of balancer/ that need no etcd pass', { tags: 'go' }, async () => {
  const printed = await goAtLength('balancer', 'test', '-short', '-vet=off', '-count=1', './...');
  expect(printed).toMatch(/^ok\s+etcdsim-balancer\/pickleader\s/m);
});

test('the tests of balancer/ pass on real etcd', { tags: ['etcd', 'go', 'slow'] }, async ({ skip }) => {
  const hasRaceDetector = go('balancer', 'env', 'CGO_ENABLED') === '1';
  // The tests mostly wait, so more of them run at once than there are cores.
  const flags = [`-race=${hasRaceDetector}`, '-vet=off', '-count=1', '-parallel=6'];
  const printed = await goAtLength('balancer', 'test', ...flags, './...');
  expect(printed).toMatch(/^ok\s+etcdsim-balancer\/cmd\/leader-proxy\s/m);
  skip(!hasRaceDetector, 'they passed, but without the race detector, which needs a C compiler');
});

test('the driver lists its balancers and rejects an unknown balancer', { tags: 'go' }, () => {
  const driver = buildGoProgram('driver', emptyFolder());
  const [versions, balancers] = String(execFileSync(driver, ['--version'])).split('\n');
  expect(versions).toMatch(/^etcdsim driver 1, /);
  expect(balancers).toBe('balancers: follow-leader nearest-healthy pick-leader round-robin writes-to-leader');

  const input = JSON.stringify({ id: 1, kind: 'dial', endpoints: [], balancer: 'nearest' });
  const { status, stderr } = spawnSync(driver, [], { input, encoding: 'utf8' });
  expect([status, stderr]).toEqual([1, expect.stringContaining('unknown balancer "nearest"')]);
});

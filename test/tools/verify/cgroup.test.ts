/* The cgroups for `cpu-limit`: first in a folder that imitates /sys/fs/cgroup, then with real members. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type CgroupHome, findCgroupHome, RealCpuLimit, removeCgroups } from '../../../src/tools/verify/real/cgroup.ts';
import { until } from '../../../src/tools/verify/real/clock.ts';
import { emptyFolder } from '../../cli/invoke.ts';
import { invokeOn } from '../../cli/invoke-scenario.ts';
import { RETRY, verify } from './real-trials.ts';

/** @param own what /proc/self/cgroup says @param files below the mount point */
function machine(own: string, files: Readonly<Record<string, string>>) {
  const mount = emptyFolder();
  for (const [name, text] of Object.entries({ ...files, own })) {
    mkdirSync(dirname(join(mount, name)), { recursive: true });
    writeFileSync(join(mount, name), text);
  }
  return { mount, findHome: () => findCgroupHome({ mount, list: join(mount, 'own') }) };
}

const V1 = [
  '3:cpuset:/\n2:cpu,cpuacct:/job\n0::/\n',
  { 'cpu/job/cpu.cfs_quota_us': '-1', 'cpu/job/cgroup.procs': '' },
] as const;
const V2 = [
  '0::/slice/scope\n',
  { 'slice/scope/cgroup.subtree_control': '', 'slice/cgroup.subtree_control': 'cpu memory', 'slice/cgroup.procs': '' },
] as const;

describe('the cgroup of a member', () => {
  it.each([
    { layout: V1, home: 'cpu/job', file: 'cpu.cfs_quota_us', quotas: ['150000', '-1'] },
    { layout: V2, home: 'slice', file: 'cpu.max', quotas: ['150000 100000', 'max 100000'] },
  ])(
    'has the lowest limit in $file, and takes each new process',
    async ({ layout: [own, files], home, file, quotas }) => {
      const { mount, findHome } = machine(own, files);
      const read = (name: string): string => readFileSync(join(mount, home, 'trial.etcdsim-m1', name), 'utf8');
      const cpu = new RealCpuLimit('/tmp/trial', 'm1', findHome);
      cpu.usedBy(100);
      const [endLower, endHigher] = [cpu.limitTo(1.5), cpu.limitTo(3)];
      cpu.usedBy(200);
      await endHigher();
      expect([read(file), read('cgroup.procs')]).toEqual([quotas[0], '200']);
      await endLower();
      expect(read(file)).toBe(quotas[1]);
    },
  );

  it('cannot be made without the CPU controller, or without cgroups', () => {
    const { findHome } = machine('0::/scope\n', { 'cgroup.subtree_control': 'cpuset memory' });
    expect(findHome()).toContain('the CPU controller is not enabled');
    expect(findCgroupHome({ list: join(emptyFolder(), 'none') })).toBe('only Linux has cgroups');
  });

  it("is removed with its trial, whereas other programs' cgroups stay", () => {
    const folder = emptyFolder();
    for (const name of ['trial.etcdsim-m1', 'trial2.etcdsim-m1', 'trial']) mkdirSync(join(folder, name));
    removeCgroups('/tmp/trial', { folder, version: 2 });
    expect(readdirSync(folder).sort()).toEqual(['trial', 'trial2.etcdsim-m1']);
  });
});

const home = findCgroupHome();
const scenarioWith = (fault: object) => ({
  cluster: { members: 3, leader: 'm1' },
  workload: { kind: 'open-loop', operations: 'put', rate: '100/s', timeout: '2s' },
  faults: [{ at: '100ms', target: 'm2', ...fault }],
  stop: { after: '4s' },
});
const refusalOf = (cores: number) =>
  invokeOn('verify', JSON.stringify({ name: 'x', ...scenarioWith({ action: 'cpu-limit', cores }) }));

it('verify refuses a CPU limit that the simulated members cannot reach', async () => {
  expect(await refusalOf(3)).toMatchObject({ exitCode: 2, text: expect.stringContaining('cannot bind') });
});

it.runIf(typeof home === 'string')(
  'verify refuses cpu-limit with the reason where it may create no cgroup',
  async () => {
    expect(await refusalOf(0.1)).toMatchObject({ exitCode: 2, text: expect.stringContaining(`but ${home}`) });
  },
);

describe.skipIf(typeof home === 'string')('a real member', { tags: ['etcd', 'slow'], retry: RETRY }, () => {
  it('is throttled under cpu-limit, and leaves no cgroup behind', async () => {
    const { folder } = home as CgroupHome;
    const run = verify(scenarioWith({ action: 'cpu-limit', cores: 0.01 }));
    const trialFolders = new Set<string>();
    const cgroups = (): readonly string[] => {
      for (const name of readdirSync(run.temporary)) trialFolders.add(name);
      return readdirSync(folder).filter((name) => trialFolders.has(name.split('.')[0]!));
    };
    const isThrottled = (name: string) =>
      /^nr_throttled [1-9]/m.test(readFileSync(join(folder, name, 'cpu.stat'), 'utf8'));
    await until('the throttling', () => cgroups().some(isThrottled), { patienceMs: 100_000 });
    expect(cgroups()).toEqual([expect.stringMatching(/-m2$/)]);
    const { failures } = await run.result();
    expect([failures, cgroups()]).toEqual([[], []]);
  });
});

/*
 * Slows down and fails the disks of real members with `etcdsim verify`, and checks the effect in the members' own metrics and logs.
 * No test asserts that anything is fast.
 */

import { chmodSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { pathOf } from '../../../scripts/optional-programs.ts';
import { until } from '../../../src/tools/verify/real/clock.ts';
import { emptyFolder } from '../../cli/invoke.ts';
import { invokeOn } from '../../cli/invoke-scenario.ts';
import { processesIn, RETRY, verify } from './real-trials.ts';

const LOAD = {
  cluster: { members: 3, leader: 'm1' },
  workload: { kind: 'open-loop', operations: 'put', rate: '10/s', timeout: '2s' },
};
const SLOW = { at: '200ms', action: 'slow-disk', target: 'm2', extra: '600ms' };

/** How many of a member's WAL syncs took over 512 ms, by its own histogram. */
function slowSyncsIn(scrape: string): number {
  const upTo = (bound: string): number =>
    Number(scrape.split(`etcd_disk_wal_fsync_duration_seconds_bucket{le="${bound}"} `)[1]!.split('\n')[0]);
  return upTo('+Inf') - upTo('0.512');
}

for (const network of ['namespaces', 'loopback']) {
  const tags = network === 'namespaces' ? ['etcd', 'strace', 'namespaces'] : ['etcd', 'strace'];

  describe(`the disk of a real member with --network ${network}`, { tags, retry: RETRY, timeout: 240_000 }, () => {
    it('delays the syncs of one member, and ends another, which returns with its disk', async () => {
      const faults = [SLOW, { at: '200ms', action: 'failing-disk', target: 'm3', for: '2s' }];
      const run = verify({ ...LOAD, faults, 'allow-quorum-loss': true, stop: { after: '5s' } }, '--network', network);
      const { read, history, failures } = await run.result();
      expect({ history, failures }).toEqual({ history: 'linearizable', failures: [] });
      expect(slowSyncsIn(read('trial-1/m2-end.prom'))).toBeGreaterThan(1);
      expect(slowSyncsIn(read('trial-1/m1-end.prom'))).toBe(0);
      expect(read('trial-1/m3.log')).toMatch(/input\/output error.*restarting local member/s);
      expect([processesIn(run.temporary), readdirSync(run.temporary)]).toEqual([[], []]);
    });

    it('leaves no tracer behind after kill -9', async () => {
      const plan = { ...LOAD, faults: [SLOW], stop: { after: '2m' } };
      const { child, ended, temporary } = verify(plan, '--network', network);
      const isDelaying = () => processesIn(temporary).some((command) => command.includes('delay_exit=600000'));
      await until('the slow disk', isDelaying, { patienceMs: 200_000 });
      child.kill('SIGKILL');
      await ended;
      await until('the end of all', () => processesIn(temporary).length + readdirSync(temporary).length === 0);
    });
  });
}

describe('a slow disk is refused before any server starts', { tags: ['etcd', 'bash'] }, () => {
  const refusalOf = (fault: object) =>
    invokeOn(
      'verify',
      JSON.stringify({ name: 'x', ...LOAD, faults: [fault], stop: { after: '5s' } }),
      '--network',
      'loopback',
    );

  /** Leaves only etcd and a shell on the PATH. @returns their folder */
  function withBarePath(): string {
    const folder = emptyFolder();
    symlinkSync(pathOf('etcd')!, join(folder, 'etcd'));
    for (const name of ['sh', 'sleep']) symlinkSync(`/bin/${name}`, join(folder, name));
    vi.stubEnv('PATH', folder);
    onTestFinished(() => void vi.unstubAllEnvs());
    return folder;
  }

  it('with a factor', async () => {
    const { exitCode, text } = await refusalOf({ ...SLOW, factor: 3 });
    expect([exitCode, text]).toEqual([2, expect.stringMatching(/with a factor.*write the delay per sync as extra/)]);
  });

  it('without strace', async () => {
    withBarePath();
    const { exitCode, text } = await refusalOf(SLOW);
    expect([exitCode, text]).toEqual([2, expect.stringMatching(/need strace.*apt install strace/)]);
  });

  it('without the permission to trace', async () => {
    const strace = join(withBarePath(), 'strace');
    writeFileSync(strace, '#!/bin/sh\necho "strace: attach: Operation not permitted" >&2\nexit 1\n');
    chmodSync(strace, 0o755);
    const { exitCode, text } = await refusalOf(SLOW);
    expect([exitCode, text]).toEqual([2, expect.stringMatching(/not permitted.*--network namespaces.*ptrace_scope=0/)]);
  });
});

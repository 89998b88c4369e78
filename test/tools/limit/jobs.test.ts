// @module-tag slow
import { afterEach, expect, test, vi } from 'vitest';
import { Study } from '../../../src/host/jobs/study.ts';
import { invoke } from '../../cli/invoke.ts';

afterEach(() => vi.restoreAllMocks());

test('limit prints the same output with one and three threads, even if the first replication misleads the prefetch', async () => {
  const { open } = Study;
  vi.spyOn(Study, 'open').mockImplementation((options) => open({ ...options, inlineMs: 0 }));
  const search = ['--vary', 'network.members.egress.jitter=0ms..15ms', '--expect', 'put_latency_max < 65ms'];
  const flags = ['--set', 'workload.count=6', '--precision', '5%', '--replications', '5', '--format', 'json'];
  // With a cold start, this seed's first replication misleads.
  flags.push('--set', 'workload.dial-first=true');
  const limit = (jobs: string) => invoke('limit', 'hello', ...search, ...flags, '--jobs', jobs);
  const alone = await limit('1');
  expect(JSON.parse(alone.stdout).tried).toContainEqual(expect.objectContaining({ passes: false, replications: 5 }));
  expect(await limit('3')).toEqual(alone);
});

/* Checks the main result of `limit` against calculated values. The slower cases are in command.test.ts. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hasNoEffect, type TriedValue } from '../../../src/tools/limit/limit.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const WRITES = `
name: writes
cluster: { leader: m1 }
network: { members: { egress: { delay: 5ms } } }
workload: { kind: mixed, streams: { writes: { operation: put, count: 10, to: m1 } } }
expect: [wait_mean < 61ms]
`;

async function limit(...flags: readonly string[]): Promise<string> {
  const path = join(emptyFolder(), 'writes.yaml');
  writeFileSync(path, WRITES);
  const { exitCode, stdout, stderr } = await invoke('limit', path, '--jobs', '1', '--replications', '1', ...flags);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

test('`limit` finds that a 61 ms bound on write latency allows a one-way delay of 20 ms (three hops per write)', async () => {
  const found = JSON.parse(await limit('--vary', 'delay=0ms..100ms', '--precision', '2%', '--format', 'json'));
  expect(found).toMatchObject({ passes: expect.closeTo(20, 0), fails: expect.closeTo(20, 0), bottleneck: 'network' });
  expect(found).toMatchObject({ headroom: expect.closeTo(4, 0), noEffect: false });
});

test('`limit` reports no headroom for a setting that has no effect', async () => {
  expect(JSON.parse(await limit('--vary', 'load=1..1000', '--format', 'json'))).toMatchObject({
    headroom: null,
    noEffect: true,
  });
  expect(await limit('--vary', 'load=1..1000')).toContain('has no effect');
});

test('`limit` warns of a distant quota only if an assertion is about the database', async () => {
  const load = ['--set', 'workload={kind: open-loop, operations: put, rate: 10/s, value-size: 10kB}'];
  const search = [...load, '--set', 'stop.after=10s', '--vary', 'delay=4ms..5ms', '--precision', '100%'];
  expect(await limit(...search)).not.toContain('quota');
  expect(await limit(...search, '--expect', 'time_to_quota > 1h')).toContain('reaches its quota');
});

test('a setting has an effect even if only a later replication shows it', () => {
  const valueWith = (...errors: readonly number[]) => ({
    passes: true,
    runs: errors.map((value) => ({ metrics: { errors: { value, unit: 'count' } } })),
  });
  const isWithoutEffect = (...tried: readonly object[]) => hasNoEffect({ tried: tried as TriedValue[] });
  expect(isWithoutEffect(valueWith(0), valueWith(0, 0), valueWith(0, 1))).toBe(false);
  expect(isWithoutEffect(valueWith(0), valueWith(0, 1), valueWith(0, 1))).toBe(true);
});

test("`limit` warns that varying one host's packet loss discards the network delay that the host inherited", async () => {
  const path = join(emptyFolder(), 'writes.yaml');
  writeFileSync(path, WRITES);
  const vary = ['--vary', 'network.hosts.m1.egress.loss=0.1%..0.2%', '--precision', '100%', '--replications', '1'];
  const { stderr } = await invoke('limit', path, ...vary, '--jobs', '1');
  expect(stderr.match(/m1 loses its delay/g)).toHaveLength(1);
});

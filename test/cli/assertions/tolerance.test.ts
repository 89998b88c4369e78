/* Assertions with the suffix `in 90% of runs`, in each command. The limits are derived from the measured runs, so the model may change. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { emptyFolder, invoke } from '../invoke.ts';

const SCENARIO = `
name: few-writes
cluster: { leader: m1 }
workload: { kind: sequential, operations: put, count: 3 }
`;
const TEN = ['--replications', '10', '--jobs', '1'];

function written(...assertions: readonly string[]): string {
  const file = join(emptyFolder(), 'scenario.yaml');
  writeFileSync(file, `${SCENARIO}expect: ${JSON.stringify(assertions)}\n`);
  return file;
}

/** Each replication's latency, in ms. It is measured before the first test. */
const latencies: number[] = [];

/** A plain assertion that this many of the ten replications fail. */
function failingIn(runs: number): string {
  const [above, below] = latencies.toSorted((a, b) => b - a).slice(runs - 1);
  return `put_latency_mean < ${((above! + below!) / 2).toFixed(3)}ms`;
}
const tolerant = (failures: number): string => `${failingIn(failures)} in 90% of runs`;

beforeEach(async () => {
  for (let replication = latencies.length; replication < 10; replication++) {
    const { stdout } = await invoke('run', written(), '--replication', String(replication), '--format', 'json');
    latencies.push(JSON.parse(stdout).metrics.put_latency_mean.value);
  }
});

describe('sweep', () => {
  test('tolerates one failure in ten runs, and says so in JUnit too', async () => {
    const file = written(tolerant(1));
    const { exitCode, stdout, stderr } = await invoke('sweep', file, ...TEN, '--junit', `${file}.xml`);
    expect(exitCode).toBe(0);
    expect(stdout).not.toContain('Failed');
    expect(stderr).toContain(`passed: ${tolerant(1)} (9 of 10 runs passed, and 9 had to)`);
    expect(readFileSync(`${file}.xml`, 'utf8')).toMatch(/failures="0".*9 of 10 runs passed/s);
  });

  test('fails with two failures in ten runs', async () => {
    const { exitCode, stderr } = await invoke('sweep', written(tolerant(2)), ...TEN);
    expect(exitCode).toBe(1);
    expect(stderr).toContain('(8 of 10 runs passed, and 9 had to)');
  });

  test('suggests the suffix for a plain assertion only if it fails rarely', async () => {
    const { stderr } = await invoke('sweep', written(failingIn(1), failingIn(5)), ...TEN);
    const hints = stderr.replaceAll(/\s+/g, ' ').match(/hint: .*? replications/g);
    expect(hints).toEqual([`hint: to tolerate rare failures, assert "${tolerant(1)}", with at least 10 replications`]);
  });
});

test.each(['run', 'sweep --replications 9', 'sweep --replications 9 --shard 1/2'])(
  'the suffix tolerates nothing in the too few runs of %s',
  async (command) => {
    const file = written('put_latency_mean < 0.1ms in 90% of runs');
    const { exitCode, stderr } = await invoke(...command.split(' '), file, '--out', `${file}.out`, '--jobs', '1');
    expect(exitCode).toBe(1);
    expect(stderr).toContain('it takes 10 replications to tolerate a failed run');
  },
);

describe('a sharded sweep', () => {
  test.each([
    { failures: 1, exitCode: 0 },
    { failures: 2, exitCode: 1 },
  ])('is judged by merge alone, which exits with $exitCode for $failures failed', async ({ failures, exitCode }) => {
    const [file, parts] = [written(tolerant(failures)), emptyFolder()];
    const runShard = (i: number) => invoke('sweep', file, ...TEN, '--shard', `${i}/2`, '--out', join(parts, `${i}`));
    expect(await runShard(1)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('merge checks it') });
    expect((await invoke('merge', parts, '--partial')).exitCode).toBe(1);
    expect((await runShard(2)).exitCode).toBe(0);
    expect((await invoke('merge', parts)).exitCode).toBe(exitCode);
  });

  test('is refused without --out, since no merge could judge it', async () => {
    for (const args of [[written(tolerant(2))], [written(), '--expect', tolerant(2)]]) {
      const outcome = await invoke('sweep', ...args, ...TEN, '--shard', '1/2');
      expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('add --out DIR') });
    }
  });

  test('leaves the suffix in --expect to merge too', async () => {
    const [file, parts] = [written(), emptyFolder()];
    for (const i of [1, 2]) {
      const args = [...TEN, '--shard', `${i}/2`, '--out', join(parts, `${i}`), '--expect', tolerant(2)];
      expect((await invoke('sweep', file, ...args)).exitCode).toBe(0);
    }
    expect((await invoke('merge', parts)).exitCode).toBe(1);
  });
});

test('compare counts the runs of each cell', async () => {
  const vary = ['--vary', 'cluster.disk=ssd,slow'];
  const { exitCode, stderr } = await invoke('compare', written(tolerant(1)), ...vary, '--axis', 'cluster.disk', ...TEN);
  expect(exitCode).toBe(1);
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain('in the worst cell 0 of 10, and 9 had to');
});

test('drill tolerates failed runs, and repeats the worst without the suffix', { tags: 'slow' }, async () => {
  const gates = ['< 10s', '< 0.5s'].map((bound) => `drill.leader-dies.no_writes ${bound} in 50% of runs`);
  const args = ['--failures', 'leader-dies', '--replications', '2', '--jobs', '1'];
  const { stderr } = await invoke('drill', written(...gates), ...args);
  expect(stderr).toContain('(2 of 2 runs passed, and 1 had to)');
  expect(stderr).toContain('(0 of 2 runs passed, and 1 had to)');
  expect(stderr).toContain('--expect "drill.leader-dies.no_writes < 0.5s"');
});

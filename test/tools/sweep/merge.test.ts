// @module-tag long

import { copyFileSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { contentOf, emptyFolder, inShell, invoke, invokeBuilt, resultsIn, start } from '../../cli/invoke.ts';

/* Tests of `etcdsim merge` on sweeps that ran with --shard. */

const SWEEP = [
  ...['sweep', 'hello', '--set', 'workload.count=10', '--replications', '2', '--jobs', '1'],
  ...['--vary', 'client.balancer=round-robin,pick-leader', '--vary', 'network.members.egress.delay=0ms,5ms,10ms'],
];

async function shard(folder: string, index: number, of: number, command: readonly string[] = SWEEP): Promise<string> {
  const out = join(folder, `part-${index}`);
  const { exitCode } = await invoke(...command, '--shard', `${index}/${of}`, '--out', out);
  expect(exitCode).toBe(0);
  return out;
}

/** Truncates a journal as a killed process would leave it, with an incomplete last line. */
function tear(part: string, lines: number): void {
  const journal = join(part, 'cells.jsonl');
  const all = readFileSync(journal, 'utf8').split('\n');
  writeFileSync(journal, `${all.slice(0, lines).join('\n')}\n${all[lines]!.slice(0, 100)}`);
}

test('a shard reports its share of the runs and suggests etcdsim merge', async () => {
  const out = join(emptyFolder(), 'part');
  const { stdout } = await invoke(...SWEEP, '--replications', '2', '--shard', '1/2', '--out', out);
  expect(stdout).toContain('Six runs of 12; run etcdsim merge on all shards');
});

describe('merge', () => {
  test('reproduces the whole sweep byte for byte from unordered, overlapping shards', async () => {
    const folder = emptyFolder();
    const choice = ['--format', 'json', '--metrics', 'put_latency,errors'];
    const report = (name: string) => ['--out', join(folder, name), '--report', join(folder, `${name}.html`)];
    const whole = await invoke(...SWEEP, ...choice, ...report('whole'));
    const thirds = [await shard(folder, 3, 3), await shard(folder, 1, 3), await shard(folder, 2, 3)];
    const half = await shard(join(folder, 'halves'), 2, 2);
    const merged = await invoke('merge', ...thirds, half, ...choice, ...report('merged'));
    expect(merged).toMatchObject({ exitCode: 0, stdout: whole.stdout });
    expect(resultsIn(join(folder, 'merged'))).toEqual(resultsIn(join(folder, 'whole')));
    const html = (name: string) => readFileSync(join(folder, `${name}.html`), 'utf8');
    expect(html('merged') === html('whole')).toBe(true);
  });

  test('joins shards that ran with --until', async () => {
    const folder = emptyFolder();
    const until = [
      '--until',
      'put_latency_mean: 4%',
      '--replications',
      '30',
      '--vary',
      'client.balancer=round-robin,pick-leader',
    ];
    const command = ['sweep', 'hello', '--set', 'workload.count=10', '--jobs', '1', ...until];
    const whole = await invoke(...command, '--out', join(folder, 'whole'));
    const parts = [await shard(folder, 1, 2, command), await shard(folder, 2, 2, command)];
    expect((await invoke('merge', parts[1]!)).exitCode).toBe(1);
    const merged = await invoke('merge', ...parts, '--out', join(folder, 'merged'));
    expect(merged).toMatchObject({ exitCode: 0, stdout: whole.stdout });
    expect(resultsIn(join(folder, 'merged'))).toEqual(resultsIn(join(folder, 'whole')));
  });

  test("needs none of the scenario's files", { tags: 'slow' }, async () => {
    const folder = emptyFolder();
    const own = join(folder, 'own');
    mkdirSync(own);
    const here = fileURLToPath(new URL('../../../examples/', import.meta.url));
    for (const name of readdirSync(here).filter((file) => /^(burst|flapping|sticky)/.test(file))) {
      copyFileSync(join(here, name), join(own, name));
    }
    const small = ['--set', 'workload.bursts=2', '--jobs', '1'];
    const command = ['sweep', join(own, 'burst.yaml'), '--vary', 'workload.size=2,5', ...small];
    const report = (name: string) => ['--out', join(folder, name), '--report', join(folder, `${name}.html`)];
    const whole = await invoke(...command, ...report('whole'));
    const parts = [await shard(folder, 1, 2, command), await shard(folder, 2, 2, command)];
    // Changing a plug-in's code makes it a different sweep.
    const code = readFileSync(join(own, 'burst-workload.js'), 'utf8');
    writeFileSync(join(own, 'burst-workload.js'), code.replace('sizeBytes: 256', 'sizeBytes: 1024'));
    const other = await shard(join(folder, 'other'), 2, 2, command);
    renameSync(own, join(folder, 'moved'));
    const refused = await invoke('merge', ...parts, other);
    expect(refused).toMatchObject({ exitCode: 2, stdout: '' });
    expect(refused.stderr).toMatch(
      /other\/part-2 belongs to a different sweep[^\n]*\n {2}the workload burst: its content differs\nhint/,
    );
    const merged = await invoke('merge', ...parts, ...report('merged'));
    expect(merged).toMatchObject({ exitCode: 0, stdout: whole.stdout });
    expect(resultsIn(join(folder, 'merged'))).toEqual(resultsIn(join(folder, 'whole')));
    const html = (name: string) => readFileSync(join(folder, `${name}.html`), 'utf8');
    expect(html('merged') === html('whole')).toBe(true);
  });

  test('writes nothing if runs are missing, and prints the commands that compute them', {
    tags: ['bash', 'slow'],
  }, async () => {
    const folder = emptyFolder();
    const parts = [1, 2, 3, 4].map((index) => join(folder, `part-${index}`));
    // Use separate processes, because machine.json records their command lines.
    for (const index of [1, 3, 4]) {
      await start([...SWEEP, '--shard', `${index}/4`, '--out', parts[index - 1]!]).ended;
    }
    tear(parts[2]!, 2);
    const out = join(folder, 'all');
    const incomplete = await invoke('merge', ...parts, '--out', out);
    expect(incomplete).toMatchObject({ exitCode: 1, stdout: '' });
    expect(incomplete.stderr).toMatch(/part-2: no such folder\n/);
    expect(incomplete.stderr).toMatch(/part-3\/cells\.jsonl:3: expected the result of a run; the line is corrupt/);
    expect(incomplete.stderr).toMatch(/5 of 12 runs are missing, in shards 2-3 of 4\n/);
    expect(incomplete.stderr).toMatch(/shard 2, 3 of 3 runs:\n.*\n {2}shard 3, 2 of 3 runs:\n/);
    expect(readdirSync(folder).sort()).toEqual(['part-1', 'part-3', 'part-4']);
    const commands = incomplete.stderr.split('\n').filter((line) => line.startsWith('    etcdsim '));
    expect(commands).toHaveLength(2);
    const made = await inShell(`set -e\n${commands.join('\n')}`);
    expect(made.exitCode).toBe(0);
    const whole = join(folder, 'whole');
    const { stdout } = await invokeBuilt([...SWEEP, '--out', whole]);
    expect(await invoke('merge', ...parts, '--out', out)).toMatchObject({ exitCode: 0, stdout });
    expect(resultsIn(out)).toEqual(resultsIn(whole));
  });

  test('--partial writes incomplete results, which a later merge or --resume can complete', async () => {
    const folder = emptyFolder();
    const parts = [await shard(folder, 1, 3), await shard(folder, 3, 3)];
    const [merged, resumed] = [join(folder, 'merged'), join(folder, 'resumed')];
    for (const out of [merged, resumed]) {
      const partial = await invoke('merge', ...parts, '--partial', '--out', out, '--report', join(folder, 'part.html'));
      expect(partial.exitCode).toBe(0);
      expect(partial.stderr).toMatch(/warning: 4 of 12 runs are missing, in shard 2 of 3/);
      expect(JSON.parse(contentOf(out)['manifest.json']!).missing).toBe(4);
    }
    // Runs that exist only in the output folder's unfinished sweep must not be lost.
    const less = await invoke('merge', parts[0]!, '--partial', '--out', merged);
    expect(less).toMatchObject({ exitCode: 2, stdout: '' });
    const whole = await invoke(...SWEEP, '--out', join(folder, 'whole'));
    const rest = await shard(folder, 2, 3);
    expect(await invoke('merge', merged, rest, '--out', merged)).toMatchObject({ exitCode: 0, stdout: whole.stdout });
    expect(await invoke(...SWEEP, '--out', resumed, '--resume')).toMatchObject({ exitCode: 0, stdout: whole.stdout });
    expect(resultsIn(merged)).toEqual(resultsIn(join(folder, 'whole')));
    expect(resultsIn(resumed)).toEqual(resultsIn(join(folder, 'whole')));
  });

  test('rejects shards of a different sweep and names the difference', async () => {
    const folder = emptyFolder();
    const parts = [await shard(folder, 1, 3), await shard(folder, 2, 3)];
    const refused = async (name: string, ...more: string[]): Promise<string> => {
      const other = await shard(join(folder, name), 3, 3, [...SWEEP, ...more]);
      const { exitCode, stdout, stderr } = await invoke('merge', other, ...parts, '--out', join(folder, 'all'));
      expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
      expect(stderr).toContain(`${other} belongs to a different sweep than ${parts[0]}:\n`);
      return stderr.split('\n').slice(1, -2).join('\n');
    };
    expect(await refused('seed', '--seed', '7')).toBe('  seed: 7, not 1');
    expect(await refused('replications', '--replications', '3')).toBe('  replications: 3, not 2');
    expect(await refused('setting', '--set', 'cluster.disk=slow')).toBe('  scenario.cluster.disk: slow, not ssd');
    expect(await refused('axes', '--vary', 'cluster.disk=ssd,slow')).toMatch(
      /^ {2}axes\.cluster\.disk: .*, not nothing$/,
    );
    const old = join(parts[1]!, 'cells.jsonl');
    writeFileSync(old, readFileSync(old, 'utf8').replace('"metrics"', '"metrics":{},"other"'));
    const twice = await shard(join(folder, 'twice'), 2, 3);
    const { exitCode, stderr } = await invoke('merge', ...parts, twice);
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(/disagree about the same run \(client\.balancer=\S+, network\S+, replication \d\): \w+ is /);
  });

  test('explains why a path does not contain a valid sweep', async () => {
    const folder = emptyFolder();
    writeFileSync(join(folder, 'part-1.log'), 'a log\n');
    mkdirSync(join(folder, 'part-2'));
    const none = await invoke('merge', join(folder, 'part-1.log'), join(folder, 'part-2'), join(folder, 'part-*'));
    expect(none).toMatchObject({ exitCode: 2, stdout: '' });
    expect(none.stderr).toMatch(
      /part-1\.log: is a file.*\n.*part-2: has no cells\.jsonl.*\n.*part-\*: no such folder\n/,
    );
    const part = await shard(folder, 1, 1);
    expect((await invoke('merge', part, join(folder, 'part-1.log'))).exitCode).toBe(0);
    rmSync(join(folder, 'part-1.log'));
    writeFileSync(join(part, 'cells.jsonl'), 'something else\n');
    const damaged = await invoke('merge', part);
    expect(damaged).toMatchObject({ exitCode: 2, stdout: '' });
    expect(damaged.stderr).toMatch(/part-1\/cells\.jsonl:1: expected the journal of a sweep/);
  });
});

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder, invoke, resultsIn } from '../../cli/invoke.ts';

/* Sweeps whose cells depend on more than their axes: --until, --samples and --where. */

const DELAY = 'network.members.egress.delay';
const SMALL = ['sweep', 'hello', '--set', 'workload.count=20', '--jobs', '1'];
const UNTIL = [...SMALL, '--vary', `${DELAY}=0ms,5ms,10ms`, '--until', 'put_latency: 2%', '--replications', '30'];
const SAMPLED = [
  ...[...SMALL, '--samples', '4', '--vary', `${DELAY}=0ms..20ms`, '--vary', 'workload.value-size=100B..10kB,scale=log'],
  ...[
    '--vary',
    'client.balancer=round-robin,pick-leader',
    '--where',
    `client.balancer == round-robin or ${DELAY} > 5ms`,
  ],
];

describe.each([
  ['--until', UNTIL],
  ['--samples and --where', SAMPLED],
])('a sweep with %s', (_, command) => {
  test('gives identical results when it is sharded and merged, or resumed', { tags: 'slow' }, async () => {
    const folder = emptyFolder();
    const [whole, merged] = [join(folder, 'whole'), join(folder, 'merged')];
    const { exitCode, stdout } = await invoke(...command, '--format', 'json', '--out', whole);
    expect(exitCode).toBe(0);
    const before = resultsIn(whole);
    const parts = [1, 2].map((index) => join(folder, `part-${index}`));
    for (const [i, part] of parts.entries()) await invoke(...command, '--shard', `${i + 1}/2`, '--out', part);
    expect(await invoke('merge', ...parts, '--format', 'json', '--out', merged)).toMatchObject({ exitCode: 0, stdout });
    expect(resultsIn(merged)).toEqual(before);
    // Truncate the journal as a killed process would leave it.
    const journal = join(whole, 'cells.jsonl');
    const lines = readFileSync(journal, 'utf8').split('\n');
    writeFileSync(journal, `${lines.slice(0, 5).join('\n')}\n`);
    const resumed = await invoke(...command, '--format', 'json', '--out', whole, '--resume');
    expect(resumed).toMatchObject({ exitCode: 0, stdout });
    expect(resultsIn(whole)).toEqual(before);
  });
});

test('--until reports a precision that was not reached, and suggests a number of replications', async () => {
  const { exitCode, stderr } = await invoke(...SMALL, '--until', 'put_latency: 0.1%', '--replications', '16');
  expect(exitCode).toBe(0);
  expect(stderr).toMatch(/put_latency_mean: ± [\d.]+ % after 16 runs, wanted ± 0\.1%\nhint: .* --replications \d+/);
  expect((await invoke(...SMALL, '--until', 'total: 1%')).stderr).toMatch(/total: not measured in this scenario/);
});

test.each([
  [['--until', 'put_latancy: 1%'], /--until put_latancy: unknown metric\nhint: did you mean put_latency\?/],
  [['--until', 'put_latency'], /expected a metric and its precision/],
  [['--until', 'put_latency: 5'], /did you mean 5ms/],
  [['--samples', '5'], /--samples: expected an axis to sample/],
  [['--vary', `${DELAY}=0ms..5ms`], /a step or a number of points/],
  [['--vary', `${DELAY}=0ms,5ms`, '--where', 'delay < 9ms'], /always true/],
])('sweep rejects %s without printing results or creating its folder', async (options, message) => {
  const folder = join(emptyFolder(), 'out');
  const { exitCode, stdout, stderr } = await invoke(...SMALL, ...options, '--out', folder);
  expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
  expect(stderr).toMatch(message);
  expect(existsSync(folder)).toBe(false);
});

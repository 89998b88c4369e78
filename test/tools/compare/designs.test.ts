// @module-tag long
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { emptyFolder, inFolder, invoke } from '../../cli/invoke.ts';

const design = (name: string, cluster: string) => `
name: ${name}
cluster: ${cluster}
network: { zones: { rtt: 10ms, spread: [a, b, c] } }
workload: { kind: open-loop, operations: put, rate: 10/s }
stop: { after: 3s }
`;

async function compare(files: Readonly<Record<string, string>>, ...flags: readonly string[]) {
  const folder = emptyFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const args = ['compare', ...Object.keys(files), '--replications', '3', '--jobs', '1', ...flags];
  return { folder, ...(await inFolder(folder, () => invoke(...args))) };
}

const BOTH = { 'a.yaml': design('three', '{ members: 3 }'), 'b.yaml': design('five', '{ members: 5, disk: io2 }') };

describe('compare, for designs', () => {
  test('shows the differing settings, and both the benefit and the cost of five members', {
    tags: 'slow',
  }, async () => {
    const { stdout, folder } = await compare(BOTH, '--drills', 'leader-dies,two-members-down', '--report', 'r.html');
    expect(stdout).toMatch(/^cluster\.members +3 +5$/m);
    expect(stdout).toMatch(/^zones of the members +a, b, c +a, b, c, a, b$/m);
    expect(stdout).toMatch(/^cluster\.disk +ssd +io2$/m);
    const text = stdout.replace(/\s+/g, ' ');
    expect(text).toContain('the fsync latency of io2 is an estimate');
    expect(text).toMatch(
      /crash of two members for 20 s: 2\d\.?\d* s with three and [012]\.\d+ s with five\. Warning: the members differ.* Request latency: .* ms with five/,
    );
    expect(readFileSync(join(folder, 'r.html'), 'utf8')).toContain('Which design is better: <b>three or five</b>?');
  });

  test('identifies designs of the same name by file, and supports --baseline and --expect', async () => {
    const files = {
      'a.yaml': design('same', '{ leader: m1, disk: slow }'),
      'b.yaml': design('same', '{ leader: m1 }'),
    };
    const { exitCode, stdout } = await compare(
      files,
      '--baseline',
      'b',
      '--format',
      'json',
      '--expect',
      'wait_mean < 5ms',
    );
    const [row] = JSON.parse(stdout);
    expect([exitCode, row.value, row.metric, row.ciLow > 0]).toEqual([1, 'a', 'wait_mean', true]);
  });

  test.each([
    ['cluster.members=3,5', /members = 3 +members = 5/],
    [
      'cluster.members=[{name: m1, zone: a}],[{name: m1, zone: a},{name: m2, zone: b},m3]',
      /\(1 member\) +members = \(3 members\)/,
    ],
    ['client.endpoints=[m1, m2],[m3]', /endpoints = \(m1, m2\) +endpoints = m3/],
  ])('treats the cells of %s as designs, with labels that contain no YAML', async (vary, labels) => {
    const { stdout } = await compare({ 'a.yaml': BOTH['a.yaml'] }, '--vary', vary);
    expect(stdout).toMatch(labels);
    expect(stdout).not.toMatch(/[{}]|\[\D/);
  });

  test.each([
    [['--baseline', 'seven'], 'expected one of "three", "five"'],
    [['--drills', 'zone-gon'], 'did you mean zone-gone?'],
    [['--expect', 'drill.zone-gone.no_writes < 3s'], 'add --drills zone-gone'],
  ])('refuses %j', async (flags, message) => {
    const { exitCode, stderr } = await compare(BOTH, ...flags);
    expect([exitCode, stderr.replace(/\s+/g, ' ')]).toEqual([2, expect.stringContaining(message)]);
  });
});

test('compare --out writes the documented files, and does not describe designs with faults as normal operation', async () => {
  const out = emptyFolder();
  const flags = ['--set', 'count=5', '--set', 'faults=[{ at: 0s, action: crash, target: m3 }]', '--replications', '1'];
  await invoke('compare', 'hello', '--vary', 'members=3,5', ...flags, '--jobs', '1', '--out', out);
  expect(readFileSync(join(out, 'summary.md'), 'utf8')).toContain('| with their own faults | members = 3 |');
  expect(readFileSync(join(out, 'paper.svg'), 'utf8')).not.toMatch(/normal operation/i);
  const documented = ['summary.md', 'summary.svg', 'differences.csv', 'differences.txt', 'paper.svg'];
  expect(readdirSync(out)).toEqual(expect.arrayContaining(documented));
});

// @module-tag long
/* Tests how `merge` and `sweep --resume` show the stored results of another build of etcdsim. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { version } from '../../../src/cli/package-info.ts';
import { type SweepIdentity, sweepId } from '../../../src/tools/sweep/identity.ts';
import { emptyFolder, invoke } from '../../cli/invoke.ts';
import { writeFiles } from '../../files.ts';

const SCENARIO = `
name: crash
cluster: { leader: m1 }
workload: { kind: sequential, operations: put, count: 200, timeout: 1s }
faults: [{ at: 100ms, action: crash, target: m1, for: 1s }]
expect: [errors = 0]
`;
const VERDICT = 'Shown by experiment';

/** Stores a sweep whose assertion fails, and changes the identity in its journal. @returns the commands that show the stored sweep */
async function storedSweep(rewrite: (identity: SweepIdentity) => SweepIdentity) {
  const folder = writeFiles(emptyFolder(), { 'crash.yaml': SCENARIO });
  const out = join(folder, 'out');
  const sweep = ['sweep', join(folder, 'crash.yaml'), '--replications', '1', '--jobs', '1', '--out', out];
  await invoke(...sweep);
  const journal = join(out, 'cells.jsonl');
  const [firstLine, ...lines] = readFileSync(journal, 'utf8').split('\n');
  const { format, sweep: id, source, ...stored } = JSON.parse(firstLine!);
  const identity = rewrite(stored);
  const header = JSON.stringify({ format, sweep: id, ...identity, source });
  writeFileSync(journal, [header, ...lines].join('\n').replaceAll(id, sweepId(identity)));
  return { resume: [...sweep, '--resume'], merge: ['merge', out] };
}

/** Runs a command with `--report`. @returns its stderr on one line, and the report's text and data without the playground's code */
async function shownBy(command: readonly string[]) {
  const file = join(emptyFolder(), 'report.html');
  const { exitCode, stderr } = await invoke(...command, '--report', file);
  const html = readFileSync(file, 'utf8');
  const report = html.slice(html.lastIndexOf('<article id="report">'), html.lastIndexOf('<div id="app">'));
  return { exitCode, stderr: stderr.replace(/\s+/g, ' '), report };
}

const withOtherVersion = (identity: SweepIdentity): SweepIdentity => ({ ...identity, version: '1.2.3' });
const withOtherFingerprint = (identity: SweepIdentity): SweepIdentity => ({
  ...identity,
  origin: { ...identity.origin!, build: 'f'.repeat(64) },
});

describe.each([
  { origin: 'another version', rewrite: withOtherVersion, name: '1.2.3 (' },
  { origin: 'another build of this version', rewrite: withOtherFingerprint, name: `${version()} (` },
])('the results of $origin', ({ rewrite, name }) => {
  test.each(['merge', 'resume'] as const)('are attributed to it by %s, and get no new verdict', async (command) => {
    const { exitCode, stderr, report } = await shownBy((await storedSweep(rewrite))[command]);
    expect(exitCode).toBe(1);
    expect(stderr).toContain(`warning: these results were simulated by etcdsim ${name}`);
    expect(report.split('<h1>')[0]).toContain(`These results were simulated by etcdsim ${name}`);
    expect(report).toContain('A run that you open is simulated by another build');
    expect(report).toContain(`from the results of etcdsim ${name}`);
    expect(stderr + report).not.toContain(VERDICT);
    expect(report).not.toContain('"failures":');
  });

  test('are attributed to it in the JUnit file', async () => {
    const junit = join(emptyFolder(), 'junit.xml');
    await invoke(...(await storedSweep(rewrite)).resume, '--junit', junit);
    const xml = readFileSync(junit, 'utf8');
    expect(xml).toContain(`simulated by etcdsim ${name}`);
    expect(xml).not.toContain(VERDICT);
  });
});

test('the stored results of this build get no notice, and a resumed sweep keeps its verdict', async () => {
  const { resume, merge } = await storedSweep((identity) => identity);
  const [resumed, merged] = [await shownBy(resume), await shownBy(merge)];
  expect(resumed.stderr).toContain(VERDICT);
  for (const { stderr, report } of [resumed, merged]) {
    expect(stderr + report).not.toContain('simulated by');
    expect(report).toContain('"failures":');
  }
});

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { execFile } from '../processes.js';

const PAGE = readFileSync('docs/studies/found-in-etcd.md', 'utf8');
const COMMANDS = [...PAGE.matchAll(/^ {4}node (scripts\/findings\.mjs .*)$/gm)].map(([, command]) => command!);

// Each command retries until it triggers its race, and spends most of that time waiting. The commands for the Raft library are run by
// test/tools/check/real-raft.test.ts.
test('the commands of "What etcdsim found in etcd" reproduce their bugs on real members', {
  tags: 'etcd',
}, async () => {
  expect(COMMANDS).toHaveLength(10);
  const { stdout: version } = await execFile('etcd', ['--version']);
  const isOld = /^etcd Version: 3\.[45]\./.test(version);
  const possible = COMMANDS.filter((command) => !(isOld && command.endsWith('overtaken-change')));
  const runs = await Promise.all(possible.map((command) => execFile(process.execPath, command.split(' '))));
  for (const [i, { stdout }] of runs.entries())
    expect(stdout).toContain(`reproduced in ${possible[i]!.endsWith('--control') ? 0 : 1} of `);
});

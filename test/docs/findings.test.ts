import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { execFile } from '../processes.ts';

const PAGE = readFileSync('docs/studies/found-in-etcd.md', 'utf8');
const COMMANDS = [...PAGE.matchAll(/^ {4}node (scripts\/findings\.ts .*)$/gm)].map(([, command]) => command!);

const needsStrace = (command: string): boolean => /single-voter|large-backlog/.test(command);

/** Each command retries until it triggers its race, and spends most of that time waiting. */
async function expectReproduced(commands: readonly string[]): Promise<void> {
  const runs = await Promise.all(commands.map((command) => execFile(process.execPath, command.split(' '))));
  for (const [i, { stdout }] of runs.entries())
    expect(stdout).toContain(`reproduced in ${commands[i]!.endsWith('--control') ? 0 : 1} of `);
}

async function isEtcdOld(): Promise<boolean> {
  const { stdout: version } = await execFile('etcd', ['--version']);
  return /^etcd Version: 3\.[45]\./.test(version);
}

// The commands for the Raft library are run by test/tools/check/real-raft.test.ts.
test('the commands of "What etcdsim found in etcd" reproduce their bugs on real members', {
  tags: ['etcd', 'slow'],
}, async () => {
  expect(COMMANDS).toHaveLength(14);
  const isOld = await isEtcdOld();
  await expectReproduced(
    COMMANDS.filter((command) => !needsStrace(command) && !(isOld && command.endsWith('overtaken-change'))),
  );
});

test('a real single voter with slow fsyncs serves a stale read', { tags: ['etcd', 'strace'] }, async ({ skip }) => {
  skip(await isEtcdOld(), 'needs etcd 3.6 or later');
  await expectReproduced(COMMANDS.filter((command) => command.includes('single-voter')));
});

test('a real leader with slow fsyncs and large values loses a new lease', { tags: ['etcd', 'strace'] }, async () => {
  await expectReproduced(COMMANDS.filter((command) => command.includes('large-backlog')));
});

// @module-tag slow
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, typed } from '../../cli/invoke.ts';
import { spawnSync } from '../../processes.ts';

const COMMANDS = [
  'check --without keep-one-voter --core-runs 120 --seed 1 --jobs 1',
  'check --without keep-one-voter --core-runs 120 --seed 1 --jobs 1 --format json',
  'check --mutant commits-older-terms --runs 0 --core-runs 500 --jobs 1',
  'replay stored.json',
];
const VIOLATION_THEN_ERROR = /^violated: .*^\S.* \d+ steps:$.*^error: /ms;

/** A folder with a counterexample, and with a file below which no folder can be made, not even by root. */
function project(): string {
  const folder = emptyFolder();
  copyFileSync('examples/precautions/store-term-first.json', join(folder, 'stored.json'));
  writeFileSync(join(folder, 'file'), '');
  return folder;
}

test.each([...COMMANDS, 'check --mutant all --runs 0 --jobs 1'])(
  '%s prints a violation that it cannot store, and then the error',
  async (command) => {
    const { exitCode, stderr } = await typed(`etcdsim ${command} --out file/below`, project());
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(VIOLATION_THEN_ERROR);
    expect(stderr).not.toMatch(/^(replay|diagram): /m);
  },
);

// Only root can make a device. The one with the numbers 1 and 7 refuses every write, as a full disk does.
test.runIf(process.getuid?.() === 0).for(COMMANDS)(
  '%s prints a violation whose report does not fit on the disk, and then the error',
  { tags: 'bash' },
  async (command, { skip }) => {
    const folder = project();
    skip(spawnSync('mknod', [join(folder, 'full'), 'c', '1', '7']).status !== 0, 'devices cannot be made here');
    const { exitCode, stderr } = await typed(`etcdsim ${command} --report full`, folder);
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(VIOLATION_THEN_ERROR);
  },
);

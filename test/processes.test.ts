import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { execFile, execFileSync, killRemaining, spawn, spawnSync } from './processes.ts';

/** Never ends, and ignores SIGTERM. */
const SPIN = `process.on('SIGTERM', () => {}); console.log('spinning'); for (;;);`;
const SOON = { timeout: 200 };

describe('a process that never ends', () => {
  test('is killed at its deadline', async () => {
    const args = ['-e', SPIN];
    const killed = expect.objectContaining({ signal: 'SIGKILL' });
    expect(spawnSync(process.execPath, args, SOON)).toEqual(killed);
    expect(() => execFileSync(process.execPath, args, SOON)).toThrow(killed);
    await expect(execFile(process.execPath, args, SOON)).rejects.toEqual(killed);
    expect(await once(spawn(process.execPath, args, SOON), 'exit')).toEqual([null, 'SIGKILL']);
  });

  test.runIf(existsSync('/proc/self'))('is killed together with its child processes', { tags: 'bash' }, async () => {
    const shell = spawn('bash', ['-c', '"$0" -e "$1"; echo ended', process.execPath, SPIN]);
    await once(shell.stdout, 'data');
    killRemaining();
    // The pipes close only when both processes have ended.
    expect(await once(shell, 'close')).toEqual([null, 'SIGKILL']);
  });
});

test('a test cannot start a program that is not listed as an optional program', () => {
  expect(() => spawnSync('ruby', ['--version'])).toThrow('add it to scripts/optional-programs.ts');
});

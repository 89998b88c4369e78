import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { BAD_FILES } from '../scenario/bad-files.ts';
import { emptyFolder, invoke, start } from './invoke.ts';

describe.each(BAD_FILES)('$file', ({ path, file, expected }) => {
  test('lint, run and sweep report the error without printing results or writing files', async () => {
    const out = join(emptyFolder(), 'out');
    const commands = [
      ['lint', path],
      ['run', path, '--out', out, '--openmetrics', `${out}.om`, '--format', 'json'],
      ['sweep', path, '--out', out, '--jobs', '2'],
    ];
    const messages = readFileSync(expected, 'utf8');
    for (const command of commands) {
      const { exitCode, stdout, stderr } = await invoke(...command);
      expect(exitCode).toBe(2);
      expect(stdout).toBe('');
      expect(stderr).toMatch(new RegExp(`${file.replaceAll('.', '\\.')}:\\d+:\\d+: `));
      expect(stderr).toContain('hint: ');
      expect(stderr).not.toMatch(/^ +at /m);
      // The messages are the parser's, except that they show the file's path instead of its name.
      expect(stderr.replaceAll(path, file)).toBe(messages);
      expect(existsSync(out)).toBe(false);
      expect(existsSync(`${out}.om`)).toBe(false);
    }
  });
});

test.each(['unknown-key.yaml', 'billion-laughs.yaml', 'binary.yaml'])(
  'the etcdsim process rejects %s with a hint and no stack trace',
  async (file) => {
    const bad = BAD_FILES.find((each) => each.file === file)!;
    const { exitCode, stdout, stderr } = await start(['run', bad.path]).ended;
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toMatch(/hint: /);
    expect(stderr).not.toMatch(/^ +at /m);
  },
);

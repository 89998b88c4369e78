/*
 * Pastes documented and printed commands into real shells.
 *
 * `etcdsim` is the *shim* that npm installs for each shell on Windows. That matters for PowerShell, which changes a list only
 * when it passes through a .ps1 script.
 */
// @module-tag long

import { readdirSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
// @ts-expect-error: it has no types
import cmdShim from 'cmd-shim';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { allCommands, nameOf } from '../../scripts/docs/commands.ts';
import { TRANSCRIPTS } from '../../scripts/docs/transcripts.ts';
import { pages } from '../../scripts/docs.ts';
import { quotedFor } from '../../src/words/shell.ts';
import { spawnSync } from '../processes.ts';
import { emptyFolder, invoke, type Outcome } from './invoke.ts';

const SHELLS = {
  bash: ['bash'],
  zsh: ['zsh', '--no-rcs'],
  powershell: ['pwsh', '-NoProfile', '-NonInteractive', '-File'],
} as const;
type Shell = keyof typeof SHELLS;

/** Runs a script in an empty folder. @param program the file that `etcdsim` starts */
async function paste(shell: Shell, script: string, program = resolve('dist/main.js')): Promise<Outcome> {
  const bin = realpathSync(emptyFolder());
  await cmdShim(realpathSync(program), join(bin, 'etcdsim'));
  // The shim for sh looks for Node beside itself, and otherwise for node.exe.
  symlinkSync(process.execPath, join(bin, 'node'));
  const file = join(bin, shell === 'powershell' ? 'pasted.ps1' : 'pasted.sh');
  // On Linux, PowerShell might choose the shim for sh.
  if (shell === 'powershell') rmSync(join(bin, 'etcdsim'));
  writeFileSync(file, shell === 'powershell' ? `${script}\nexit $LASTEXITCODE` : script);
  const env = {
    ...process.env,
    PATH: bin + delimiter + process.env['PATH'],
    ETCDSIM_COLUMNS: '',
    POWERSHELL_TELEMETRY_OPTOUT: '1',
    POWERSHELL_UPDATECHECK: 'Off',
  };
  const [command, ...flags] = SHELLS[shell];
  const { status, stdout, stderr } = spawnSync(command, [...flags, file], {
    cwd: emptyFolder(),
    env,
    encoding: 'utf8',
  });
  return { exitCode: status, stdout, stderr };
}

/** The arguments that a program receives if `line` follows its name. */
async function argumentsFrom(shell: Shell, line: string): Promise<readonly string[]> {
  const echo = join(emptyFolder(), 'echo.cjs');
  writeFileSync(echo, '#!/usr/bin/env node\nconsole.log(JSON.stringify(process.argv.slice(2)));');
  const { stdout, stderr } = await paste(shell, `etcdsim ${line}`, echo);
  expect(stderr).toBe('');
  return JSON.parse(stdout);
}

const WORD = /(["'])(.*?)\1|\S+/g;

/** The arguments of each example in the manual, the help and the scenarios' comments, up to a comment or a redirection. */
async function documentedArguments(): Promise<readonly string[]> {
  const scenarios = readdirSync('scenarios', { recursive: true }).map((name) => `scenarios/${name}`);
  const files = [...pages(), ...scenarios.filter((name) => name.endsWith('.yaml'))].filter(
    (name) => name !== 'CHANGELOG.md',
  );
  const texts = files.map((file) => readFileSync(file, 'utf8'));
  texts.push(...Object.values(TRANSCRIPTS).map(({ command }) => `  etcdsim ${command}`));
  texts.push((await invoke()).stderr, (await invoke('--help')).stdout);
  for (const command of allCommands()) texts.push((await invoke(...nameOf(command).split(' '), '--help')).stdout);

  const example = /(?:^#? +|`)(?:npx )?etcdsim ([a-z](?:"[^"\n]*"|'[^'\n]*'|(?! {2})[^\n`#|>&])*)/gm;
  const lines = texts.flatMap((text) => [...text.matchAll(example)].map(([, line]) => line!.trim()));
  // Leave out usage lines, and commands that rely on the shell for variables or file patterns.
  return [...new Set(lines)].filter((line) => !line.includes('$') && !/ [[<]|\/\S*\*/.test(line.replace(/".*?"/g, '')));
}

const AWKWARD_TEXTS = [
  ...[
    '',
    'a=500ms,1s,2MB',
    '1s',
    '007',
    '1e3',
    '2MB',
    '0x10',
    '3.10',
    '-1',
    '-a.b',
    '--a:b',
    '@a',
    '=ls',
    'a != b',
    '!!',
  ],
  ...['..\\My Files\\', '\\\\host\\share', '%PATH%', '5%', "Bob's $HOME", '$(echo a)', 'job="etcd"', 'Bob’s “$a”'],
  ...(await fc.sample(fc.string({ unit: fc.constantFrom(...'a1 ,;\'"`$\\!%#&|<>(){}[]@=-.:’“é') }), {
    seed: 1,
    numRuns: 500,
  })),
];

for (const shell of ['bash', 'zsh', 'powershell'] as const) {
  describe(shell, { tags: shell }, () => {
    test('passes on any quoted text unchanged', async () => {
      const words = AWKWARD_TEXTS.map((text) => quotedFor(shell === 'powershell' ? shell : 'posix', text));
      expect(await argumentsFrom(shell, words.join(' '))).toEqual(AWKWARD_TEXTS);
    });

    test('passes on the arguments of every documented command as they are written', async () => {
      const lines = await documentedArguments();
      expect(lines.length).toBeGreaterThan(200);
      // One process for all commands takes much less time than one for each.
      const all = lines.join(' ');
      expect(await argumentsFrom(shell, all)).toEqual(
        [...all.matchAll(WORD)].map(([word, , quoted]) => quoted ?? word),
      );
    });
  });
}

describe('in PowerShell,', { tags: 'powershell' }, () => {
  const sweep = /^ {4}(etcdsim sweep .*--vary .*)$/m.exec(readFileSync('README.md', 'utf8'))![1]!;

  test("the README's sweep runs, and the printed command repeats its failed assertion", async () => {
    const more = '--jobs 1 --set workload.count=5 --set "client.endpoints=m1,m2" --expect "wait_p99 < 20ms"';
    const swept = await paste('powershell', `${sweep} ${more}`);
    expect(swept.exitCode, swept.stderr).toBe(1);
    const command = /^ *repeat: (.*)$/m.exec(swept.stderr)![1]!;
    expect(command.length).toBeGreaterThan(100);
    expect(await paste('powershell', command)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('failed: wait_p99 < 20ms'),
    });
  });

  test("the README's sweep without its quotes is refused with a hint to add them", async () => {
    expect(await paste('powershell', sweep.replaceAll('"', ''))).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('quote it'),
    });
  });
});

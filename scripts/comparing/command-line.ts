/* Runs a build's command line in this process, where the simulator stays optimised from one command to the next. */

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { stringify } from 'yaml';
import type { etcdsim } from '../../src/commands.ts';
import type { WrittenScenario } from './case.ts';

interface CommandOutput {
  readonly exitCode: number;
  readonly text: string;
}

/** Runs `etcdsim COMMAND SCENARIO OPTIONS...`. */
type CommandLine = (command: string, scenario: WrittenScenario, options: readonly string[]) => Promise<CommandOutput>;

/** @param folder a built checkout */
export function commandLineOf(folder: string): CommandLine {
  const program = resolve(folder, 'dist/program');
  const bundle = readdirSync(program).find((name) => /^commands-.*\.cjs$/.test(name))!;
  const run: typeof etcdsim = createRequire(import.meta.url)(join(program, bundle)).commands_exports.etcdsim;
  return async (command, scenario, options) => {
    const scratch = mkdtempSync(join(tmpdir(), 'etcdsim-compare-'));
    const file = join(scratch, `${scenario.name}.yaml`);
    writeFileSync(file, stringify({ ...scenario, expect: undefined }));
    try {
      return await captured(() => run([command, file, ...options, '--jobs', '1'], () => {}));
    } finally {
      rmSync(scratch, { recursive: true });
    }
  };
}

/** Collects what a command writes to stdout, and drops its messages. Tables are as wide as they need to be. */
async function captured(command: () => Promise<number>): Promise<CommandOutput> {
  process.env['ETCDSIM_COLUMNS'] = '100000';
  const { stdout, stderr } = process;
  const writers = [stdout.write, stderr.write] as const;
  let text = '';
  stdout.write = (chunk: string | Uint8Array, ...rest: unknown[]) => {
    text += chunk;
    rest.find((each) => typeof each === 'function')?.();
    return true;
  };
  stderr.write = () => true;
  try {
    return { exitCode: await command(), text };
  } finally {
    [stdout.write, stderr.write] = writers;
  }
}

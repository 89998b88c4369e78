/* Runs `etcdsim verify` in a process of its own, and reads what became of its trial on real servers. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'csv-parse/sync';
import { expect } from 'vitest';
import { emptyFolder } from '../../cli/invoke.ts';
import { spawn } from '../../processes.ts';

const MAIN = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));

const NOT_LINEARIZABLE = 'the history is not linearizable';

/**
 * A busy machine may spoil a trial, which is then repeated. But load cannot make a history non-linearizable, so that failure
 * is never retried. The condition has to be a pattern: Vitest drops a function without a warning.
 */
export const RETRY = { count: 2, condition: new RegExp(`^(?!${NOT_LINEARIZABLE})`) };

/** Starts `etcdsim verify` with a temporary folder of its own, by which its processes are recognised. */
export function verify(scenario: object, ...args: readonly string[]) {
  const [cwd, temporary] = [emptyFolder(), emptyFolder()];
  writeFileSync(join(cwd, 'trial.yaml'), JSON.stringify({ name: 'trial', ...scenario }));
  const all = [MAIN, 'verify', 'trial.yaml', '--replications', '1', '--jobs', '1', '--out', 'out', ...args];
  // Node would keep its compile cache in that folder, which tests expect to be empty afterwards.
  const env = { ...process.env, TMPDIR: temporary, NODE_DISABLE_COMPILE_CACHE: '1' };
  const child = spawn(process.execPath, all, { cwd, env });
  let printed = '';
  for (const stream of [child.stdout!, child.stderr!]) {
    stream.on('data', (text) => {
      printed += text;
    });
  }
  const read = (file: string): string => readFileSync(join(cwd, 'out', file), 'utf8');
  const ended = new Promise<number | null>((done) => child.once('close', done));
  const result = async () => {
    const exitCode = await ended;
    expect([0, 1], printed).toContain(exitCode);
    const trial = JSON.parse(read('trial-1/trial.json'));
    if (trial.history === 'not-linearizable') throw new Error(`${NOT_LINEARIZABLE}:\n${printed}`);
    const requests: Record<string, string>[] = parse(read('trial-1/requests.csv'), { columns: true });
    const timeOf = (pattern: RegExp): number => trial.timeline.find(({ text }: never) => pattern.test(text))?.timeMs;
    return { ...trial, requests, timeOf, read, printed: printed.replace(/\s+/g, ' ') };
  };
  return { child, ended, result, temporary, cwd, printed: () => printed };
}

/** The processes that were started with this temporary folder. Empty where there is no /proc. */
export function processesIn(folder: string): readonly string[] {
  const pids = process.platform === 'linux' ? readdirSync('/proc').filter((name) => /^\d+$/.test(name)) : [];
  return pids.flatMap((pid) => {
    try {
      const isOurs = readFileSync(`/proc/${pid}/environ`, 'latin1').includes(`HOME=${folder}`);
      return isOurs ? readFileSync(`/proc/${pid}/cmdline`, 'latin1') : [];
    } catch {
      return [];
    }
  });
}

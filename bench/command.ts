// Runs an etcdsim command and measures its time and memory.

import { spawn } from 'node:child_process';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { amount, type Figure, seconds } from './figures.ts';

/** This file is JavaScript, since stripping its types would add to the time and memory of every thread. */
const USAGE = new URL('./usage-at-exit.mjs', import.meta.url).href;
/** Only a command that hangs takes this long. */
const TIMEOUT_MS = 3_600_000;

/** Times count from the start of the process. */
export interface CommandCost {
  readonly cpuUs: number;
  readonly wallUs: number;
  readonly firstOutputUs: number;
  readonly peakBytes: number;
  readonly stdout: string;
}

export async function runCommand(
  dist: string,
  args: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): Promise<CommandCost> {
  const main = fileURLToPath(`${dist}main.js`);
  const startMs = performance.now();
  const child = spawn(process.execPath, ['--import', USAGE, main, ...args], {
    env: { ...process.env, ...environment },
    timeout: TIMEOUT_MS,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  let firstOutputUs = Number.NaN;
  child.stdout!.once('readable', () => {
    firstOutputUs = (performance.now() - startMs) * 1000;
  });
  const exited = new Promise((resolve) => child.once('close', resolve));
  const outputs = child.stdio.filter((stream) => stream instanceof Readable);
  const [stdout = '', stderr = '', usage = ''] = await Promise.all(outputs.map((stream) => text(stream)));
  const code = await exited;
  const wallUs = (performance.now() - startMs) * 1000;
  if (code !== 0) throw new Error(`etcdsim ${args.join(' ')} ended with exit code ${code}:\n${stderr}`);
  return { wallUs, firstOutputUs, stdout, ...JSON.parse(usage) };
}

/** A command's wall time, CPU time and memory. */
export async function costOf(name: string, dist: string, args: readonly string[]): Promise<Figure[]> {
  const { wallUs, cpuUs, peakBytes } = await runCommand(dist, args);
  return [
    amount(`${name}: wall time`, 's', wallUs / 1e6),
    seconds(`${name}: CPU time`, cpuUs),
    amount(`${name}: peak memory`, 'MB', peakBytes / 1e6),
  ];
}

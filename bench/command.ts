// Runs an etcdsim command and measures its time and memory.

import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { amount, seconds } from './figures.ts';

const USAGE = new URL('./usage-at-exit.ts', import.meta.url).href;

/** @returns `cpuUs` and `wallUs`, from the start of the process to its end, `firstOutputUs`, `peakBytes` of memory, and `stdout` */
export async function runCommand(dist, args, environment = {}) {
  const main = fileURLToPath(`${dist}main.js`);
  const startMs = performance.now();
  const child = spawn(process.execPath, ['--import', USAGE, main, ...args], {
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  let firstOutputUs;
  child.stdout.once('readable', () => {
    firstOutputUs = (performance.now() - startMs) * 1000;
  });
  const exited = new Promise((resolve) => child.once('close', resolve));
  const [stdout, stderr, usage] = await Promise.all(child.stdio.slice(1).map((stream) => text(stream)));
  const code = await exited;
  const wallUs = (performance.now() - startMs) * 1000;
  if (code !== 0) throw new Error(`etcdsim ${args.join(' ')} ended with exit code ${code}:\n${stderr}`);
  return { wallUs, firstOutputUs, stdout, ...JSON.parse(usage) };
}

/** A command's wall time, CPU time and memory. */
export async function costOf(name, dist, args) {
  const { wallUs, cpuUs, peakBytes } = await runCommand(dist, args);
  return [
    amount(`${name}: wall time`, 's', wallUs / 1e6),
    seconds(`${name}: CPU time`, cpuUs),
    amount(`${name}: peak memory`, 'MB', peakBytes / 1e6),
  ];
}

/* Runs the steps of the build: at the same time if the machine is large enough, and otherwise one after another. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism, totalmem } from 'node:os';

/** The steps need about 2 GB when they run at once, and 1 GB when they do not. */
const MIN_MEMORY_BYTES = 4e9;
/** Only a step that hangs takes this long. */
const STEP_TIMEOUT_MS = 3_600_000;

export interface MachineSize {
  readonly cores: number;
  readonly memoryBytes: number;
}

interface StepResult {
  readonly exitCode: number;
  readonly output: string;
}

/** The cores and the memory of this machine, or of this container if its limits are lower. */
export function machineSize(): MachineSize {
  return {
    cores: availableParallelism(),
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
  };
}

/**
 * Runs shell commands, none of which may read what another writes, up to the first that fails. A syntax error fails every step, so
 * the output of later commands is dropped.
 *
 * @returns the exit code, and what the commands have printed
 */
export async function runSteps(
  commands: readonly string[],
  { cores, memoryBytes } = machineSize(),
): Promise<StepResult> {
  const started = cores >= 2 && memoryBytes >= MIN_MEMORY_BYTES ? commands.map(runStep) : [];
  await Promise.all(started);
  let output = '';
  for (const [i, command] of commands.entries()) {
    const step = await (started[i] ?? runStep(command));
    output += step.output;
    if (step.exitCode !== 0) return { exitCode: step.exitCode, output };
  }
  return { exitCode: 0, output };
}

async function runStep(command: string): Promise<StepResult> {
  // Otherwise Vite parses every module that its configuration imports, only to warn. The page's configuration imports the whole simulator.
  const env = { ...process.env, VITE_CONFIG_NATIVE_IGNORE_WARNING: 'true' };
  const child = spawn(command, { stdio: ['ignore', 'pipe', 'pipe'], shell: true, env, timeout: STEP_TIMEOUT_MS });
  const chunks: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => chunks.push(chunk));
  const [exitCode] = await once(child, 'close');
  return { exitCode: exitCode ?? 1, output: Buffer.concat(chunks).toString() };
}

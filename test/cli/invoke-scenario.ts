import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { emptyFolder, invoke } from './invoke.ts';

/** Runs a command on a scenario that is given as text. `text` has all its output on one line, so that wrapping does not matter. */
export async function invokeOn(command: string, scenario: string, ...options: readonly string[]) {
  const file = join(emptyFolder(), 'scenario.yaml');
  writeFileSync(file, scenario);
  const outcome = await invoke(command, file, ...options);
  return { ...outcome, text: `${outcome.stdout}\n${outcome.stderr}`.replace(/\s+/g, ' ') };
}

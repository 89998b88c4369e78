import { writeAll } from '../../cli/out-files.js';
import { counterexampleLines } from '../../run/check/counterexample.js';
import { shellWord } from '../../words/shell.js';
import type { Counterexample, ReplayedRun } from './index.js';

/** Writes a counterexample with its diagrams. @returns the path of the file to replay */
export async function writeCounterexample(
  folder: string,
  name: string,
  counterexample: Counterexample,
  run: ReplayedRun,
): Promise<string> {
  const [{ toJson }, { mermaidText, shivizLog, spaceTimeSvg }] = await Promise.all([
    import('../../report/json.js'),
    import('./space-time.js'),
  ]);
  await writeAll(folder, {
    [`${name}.json`]: toJson(counterexample),
    [`${name}.svg`]: spaceTimeSvg(run),
    [`${name}.mmd`]: mermaidText(run),
    [`${name}.shiviz.log`]: shivizLog(run),
  });
  return `${folder}/${name}.json`;
}

/** The last line is the command that replays the counterexample. */
export function counterexampleText(counterexample: Counterexample, path: string, raft?: string): string {
  const words = [path, ...(raft === undefined ? [] : ['--raft', raft])];
  return `${counterexampleLines(counterexample).join('\n')}\nreplay: etcdsim replay ${words.map(shellWord).join(' ')}\n`;
}

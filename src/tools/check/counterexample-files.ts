import { violationText } from '../../checking/index.js';
import { writeAll } from '../../cli/out-files.js';
import { departuresOf } from '../../run/schedules/counterexample.js';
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
export function counterexampleText({ violation, mutant, steps, schedule }: Counterexample, path: string): string {
  const { voters, spares, tickMs, electionTicks, preVote, checkQuorum } = schedule.settings;
  const flags = `election-timeout ${tickMs * electionTicks}ms, pre-vote ${preVote}, check-quorum ${checkQuorum}`;
  const [headline, text] = violationText(violation).split('\n');
  const changes = [...(mutant === undefined ? [] : [`mutant ${mutant}`]), ...departuresOf(schedule)];
  const lines = [
    `${headline}${changes.length === 0 ? '' : ` (${changes.join(', ')})`}`,
    text,
    ...(departuresOf(schedule).length > 0 ? [flags] : []),
    `${voters} members${spares > 0 ? `, ${spares} spare` : ''}, seed ${schedule.seed}, ${steps.length} ${steps.length === 1 ? 'step' : 'steps'}:`,
    ...steps.map((step) => `  ${step}`),
    `replay: etcdsim replay ${shellWord(path)}`,
  ];
  return `${lines.join('\n')}\n`;
}

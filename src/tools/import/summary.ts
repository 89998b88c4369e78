import { COLUMNS, linesOf } from '../../words/lines.js';
import { listed } from '../../words/list.js';
import { counted } from '../../words/number.js';
import type { Account } from './accounts.js';
import { type ImportedCluster, whatWasRead } from './imported.js';
import { adviceLines, knowledgeLines } from './knowledge.js';

/** The findings of each source, how each setting is known, and what to add for a better twin. */
export function summary(cluster: ImportedCluster): string {
  const { members, learners, accounts, slowAtTimes, knowledge, warnings, replay } = cluster;
  const names = members.map(({ name }) => name).join(', ');
  const lines = [`read ${whatWasRead(members)}; members: ${names}`, ...accountLines(accounts)];
  for (const warning of warnings) lines.push(`warning: ${warning}`);
  const silent = members.filter(({ now }) => now.isEmpty).map(({ name }) => name);
  if (silent.length > 0 && silent.length < members.length) lines.push(`no source has metrics of ${listed(silent)}`);
  for (const { name } of learners) lines.push(`left out ${name}, which is a learner`);
  if (slowAtTimes.length > 0) lines.push(`the disks of ${slowAtTimes.join(', ')} were slow at times`);
  if (replay !== undefined) {
    lines.push(
      [`the scenario replays the logs with ${counted(replay.faults.length, 'fault')}.`, ...replay.notes].join(' '),
    );
  }
  return [...lines, '', ...knowledgeLines(knowledge), '', ...adviceLines(knowledge)].join('\n');
}

/** One paragraph per source, with its name at the left. */
export function accountLines(accounts: readonly Account[]): readonly string[] {
  const margin = Math.min(Math.max(...accounts.map(({ source }) => source.length)), MAX_NAME) + 4;
  return accounts.flatMap(({ source, told, unused }) => {
    const notes = unused.map((why) => `not used: ${why}`);
    const paragraphs = [...(told.length > 0 ? [told.join(', ')] : []), ...notes].flatMap((text) =>
      linesOf(text, COLUMNS - margin),
    );
    if (paragraphs.length === 0) return [];
    const name = `  ${source}`;
    const first = name.length < margin ? [] : [name];
    return [
      ...first,
      ...paragraphs.map((line, i) => `${(i === 0 && first.length === 0 ? name : '').padEnd(margin)}${line}`),
    ];
  });
}

const MAX_NAME = 40;

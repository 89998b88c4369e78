import { COLUMNS, linesOf } from '../../words/lines.ts';
import { listed } from '../../words/list.ts';
import { counted } from '../../words/number.ts';
import type { Account } from './accounts.ts';
import { type ImportedCluster, whatWasRead } from './imported.ts';
import { adviceLines, knowledgeLines } from './knowledge.ts';

/** What `import` tells the user: what each source provided, how each setting is known, and what to add for a better scenario. */
export function summary(cluster: ImportedCluster, columns = COLUMNS): string {
  const { members, membership, cast, accounts, slowAtTimes, knowledge, warnings, replay } = cluster;
  const names = members.map(({ name }) => name).join(', ');
  const lines = [`read ${whatWasRead(members)}; members: ${names}`, ...accountLines(accounts, columns)];
  for (const warning of warnings) lines.push(`warning: ${warning}`);
  const withoutMetrics = members.filter(({ now }) => now.isEmpty).map(({ name }) => name);
  if (withoutMetrics.length > 0 && withoutMetrics.length < members.length)
    lines.push(`no source has metrics of ${listed(withoutMetrics)}`);
  for (const { name, id = '' } of cast.filter(({ role }) => role === 'learner'))
    lines.push(`left out ${name}, which is ${membership.assumedIds.has(id) ? 'assumed to be ' : ''}a learner`);
  for (const { name, id = '' } of cast.filter(({ role }) => role === 'former')) {
    const status = membership.removedIds.has(id)
      ? 'no longer a member'
      : `assumed to be removed, since ${membership.listedIn ? `${membership.listedIn} does not list it` : 'only an outdated log has it'}`;
    lines.push(`left out ${name}, which is ${status}`);
  }
  if (slowAtTimes.length > 0) lines.push(`the disks of ${slowAtTimes.join(', ')} were slow at times`);
  if (replay !== undefined) {
    lines.push(
      [`the scenario replays the logs with ${counted(replay.faults.length, 'fault')}.`, ...replay.notes].join(' '),
    );
  }
  return [...lines, '', ...knowledgeLines(knowledge, columns), '', ...adviceLines(knowledge)].join('\n');
}

/** One paragraph per imported file or address, with its name at the left: what was used (`told`), then what was not. */
export function accountLines(accounts: readonly Account[], columns = COLUMNS): readonly string[] {
  const margin =
    Math.min(Math.max(...accounts.map(({ source }) => source.length)), Math.floor(MAX_NAME_SHARE * columns)) + 4;
  return accounts.flatMap(({ source, told, unused }) => {
    const notes = unused.map((why) => `not used: ${why}`);
    const paragraphs = [...(told.length > 0 ? [told.join(', ')] : []), ...notes].flatMap((text) =>
      linesOf(text, columns - margin),
    );
    if (paragraphs.length === 0) return [];
    const name = `  ${source}`;
    const nameLine = name.length < margin ? [] : [name];
    return [
      ...nameLine,
      ...paragraphs.map((line, i) => `${(i === 0 && nameLine.length === 0 ? name : '').padEnd(margin)}${line}`),
    ];
  });
}

/** A name that takes more of a line than this gets a line of its own. */
const MAX_NAME_SHARE = 0.4;

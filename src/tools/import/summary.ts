import { groupBy } from '../../engine/index.js';
import { COLUMNS, linesOf } from '../../words/lines.js';
import { listed } from '../../words/list.js';
import type { Account } from './accounts.js';
import { type ImportedCluster, whatWasRead } from './imported.js';
import type { Assumption } from './noted.js';

/** What was found, what was assumed, and what to add for a better twin: a few lines. */
export function summary({ members, learners, accounts, slowAtTimes, assumptions, doubts }: ImportedCluster): string {
  const names = members.map(({ name }) => name).join(', ');
  const lines = [`read ${whatWasRead(members)}; members: ${names}`, ...accountLines(accounts)];
  for (const doubt of doubts) lines.push(`warning: ${doubt}`);
  const silent = members.filter(({ now }) => now.isEmpty).map(({ name }) => name);
  if (silent.length > 0 && silent.length < members.length) lines.push(`no source has metrics of ${listed(silent)}`);
  for (const { name } of learners) lines.push(`left out ${name}, which is a learner`);
  if (slowAtTimes.length > 0) lines.push(`the disks of ${slowAtTimes.join(', ')} were slow at times`);
  for (const [advice, alike] of groupBy(assumptions, ({ noted }) => noted.advice)) {
    lines.push(`assumed ${[...new Set(alike.map(assumption))].join(', ')}. ${advice}`);
  }
  return lines.join('\n');
}

/** Such as `election-timeout 1s`. What takes several lines in the file is only named. */
function assumption({ path, noted }: Assumption): string {
  const name = path.at(-1) ?? '';
  return typeof noted.value === 'object' ? `the ${name}s of some members` : `${name} ${noted.value}`;
}

/** One paragraph per source, with its name at the left. */
export function accountLines(accounts: readonly Account[]): readonly string[] {
  const margin = Math.min(Math.max(...accounts.map(({ source }) => source.length)), LONGEST_NAME) + 4;
  return accounts.flatMap(({ source, told, unused }) => {
    const notes = unused.map((why) => `not used: ${why}`);
    const paragraphs = [...(told.length > 0 ? [told.join(', ')] : []), ...notes].flatMap((text) =>
      linesOf(text, COLUMNS - margin),
    );
    const name = `  ${source}`;
    const first = name.length < margin ? [] : [name];
    return [
      ...first,
      ...paragraphs.map((line, i) => `${(i === 0 && first.length === 0 ? name : '').padEnd(margin)}${line}`),
    ];
  });
}

const LONGEST_NAME = 40;

/*
 * Turns the `checks.sh` of each release into tests. README.md describes the format.
 *
 * A *check* is a shell command with its expected exit code. A *check group* is a check together with the indented checks below it,
 * which use its files. Each group is one test, and runs in a fresh copy of the release's folder.
 */

import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { pathOf } from '../../scripts/optional-programs.ts';
import { inShell } from '../cli/invoke.ts';
import { commandsIn, copyOf, ROOT, releasesWith } from './released.ts';

export interface CheckGroup {
  readonly release: string;
  title: string;
  /** The optional programs that the checks need, and `slow` unless the group tests the last release or stored data. */
  readonly tags: string[];
  /** The release's variables and functions, followed by the checks. */
  readonly lines: string[];
}

const CHECK = /^( *)check (['"])(.+?)\2 \d+ '.*'(?: # (stored)?(?:, )?(?:needs ([a-z ]+))?)?$/;
const LAST_RELEASE = releasesWith('checks.sh').at(-1);

export const CHECK_GROUPS: readonly CheckGroup[] = releasesWith('checks.sh').flatMap(checkGroupsOf);

function checkGroupsOf(release: string): readonly CheckGroup[] {
  const lines = commandsIn(release, 'checks.sh');
  const firstCheck = lines.findIndex((line) => line.startsWith('check '));
  const definitions = lines.slice(0, firstCheck);
  const groups: CheckGroup[] = [];
  for (const line of lines.slice(firstCheck)) {
    const [, indent, , title, stored, needs] = CHECK.exec(line) ?? [];
    if (title === undefined) throw new Error(`${release}/checks.sh: expected a check, found ${line}`);
    if (indent === '') {
      const tags = stored !== undefined || release === LAST_RELEASE ? ['bash'] : ['bash', 'slow'];
      groups.push({ release, title: `${release}: ${title}`, tags, lines: [...definitions] });
    }
    const group = groups.at(-1)!;
    if (indent !== '') group.title += `; ${title}`;
    group.tags.push(...(needs?.split(' ') ?? []));
    group.lines.push(line);
  }
  return groups;
}

export async function expectToPass({ release, tags, lines }: CheckGroup): Promise<void> {
  const cwd = copyOf(release);
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  const variables = {
    root: resolve(ROOT),
    release,
    chromium: tags.includes('chromium') ? pathOf('chromium') : undefined,
  };
  const script = ['source "$root/test/released/preamble.sh"', ...lines].join('\n');
  const { exitCode, stdout, stderr } = await inShell(script, { cwd, variables });
  expect(exitCode, stdout + stderr).toBe(0);
}

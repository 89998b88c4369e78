import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { OPTIONAL_PROGRAMS } from '../../scripts/optional-programs.ts';

/*
 * A test can use only the optional programs that its tags name. So a test that would fail on a machine without a program also fails
 * on a machine that has it, such as that of CI.
 */

/** Contains one folder per program, with stub commands that always fail. */
const STUBS = fileURLToPath(new URL('../../node_modules/.cache/program-stubs', import.meta.url));
/** The variable that holds the tags of the running test or hook. */
const TAGS = 'ETCDSIM_TEST_TAGS';
/** These come with Node. */
const ALWAYS_INSTALLED = ['node', 'npm', 'npx'];

const HIDDEN = Object.entries(OPTIONAL_PROGRAMS).filter(([, { isUsedByNpm }]) => !isUsedByNpm);

const searchPath = (): string[] => (process.env['PATH'] ?? '').split(delimiter);
const needsTag = (command: string, name: string): string => `a test that starts ${command} needs the tag ${name}`;

/** Writes the stubs. vitest calls this before the first test. */
export function setup(): void {
  for (const [name, { commands }] of HIDDEN) {
    mkdirSync(join(STUBS, name), { recursive: true });
    for (const command of commands) {
      const stub = join(STUBS, name, command);
      const script = `#!/bin/sh\necho '${needsTag(command, name)}' >&2\nexit 127\n`;
      if (!existsSync(stub)) writeFileSync(stub, script, { mode: 0o755 });
    }
  }
}

/** From now on, hides all programs that these tags do not name: from tests, from etcdsim and from scripts. */
export function useTags(tags: readonly string[] = []): void {
  const stubs = HIDDEN.filter(([name]) => !tags.includes(name)).map(([name]) => join(STUBS, name));
  process.env['PATH'] = [...stubs, ...searchPath().filter((folder) => !folder.startsWith(STUBS))].join(delimiter);
  process.env[TAGS] = tags.join(' ');
}

/**
 * @param file a command, or the path of an executable. Files outside PATH are the test's own.
 * @throws Error unless it comes with Node, or belongs to a program that the running test has as a tag
 */
export function checkTagFor(file: string): void {
  const command = basename(file);
  const isOwn = command !== file && !searchPath().includes(dirname(file));
  if (isOwn || file === process.execPath || ALWAYS_INSTALLED.includes(command)) return;
  const [name] = Object.entries(OPTIONAL_PROGRAMS).find(([, { commands }]) => commands.includes(command)) ?? [];
  if (name === undefined) throw new Error(`${command} may not be installed: add it to scripts/optional-programs.ts`);
  if (!process.env[TAGS]?.split(' ').includes(name)) throw new Error(needsTag(command, name));
}

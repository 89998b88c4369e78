// The command reference, from the same declarations as --help.

import type { CommandUnknownOpts as Command } from '@commander-js/extra-typings';
import type { Session } from '../../src/cli/session.ts';
import { commands as programWith } from '../../src/commands.ts';
import { markdownTable } from './results.ts';

/** An option is described only once if at least this many commands declare it with the same wording. */
const SHARED_BY = 2;

/** The commands are only described, and never run. */
const IDLE_SESSION: Session = { onInterrupt() {}, setExitCode() {}, setLastLine() {}, revealed: (value) => value };

type HelpRow = readonly [name: string, meaning: string];

/** Every command and subcommand, in the order of the help. */
export function allCommands(): Command[] {
  const below = (parent: Command): Command[] => parent.commands.flatMap((command) => [command, ...below(command)]);
  return below(programWith(IDLE_SESSION));
}

export const nameOf = (command: Command): string =>
  command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();

const cell = (text: string): string => text.replace(/[|*<]/g, '\\$&');

function optionRows(command: Command): HelpRow[] {
  const help = command.createHelp();
  return command.options
    .filter(({ hidden }) => !hidden)
    .map((option) => [`\`${option.flags.replaceAll('|', '\\|')}\``, cell(shortened(help.optionDescription(option)))]);
}

/** The introduction of the page says what a scenario is. */
const SCENARIO_ARGUMENT = /^(a file|files|paths),.* or (the name of a built-in scenario|names of built-in scenarios)$/;

/** Omits the examples, which `--help` shows, and the text about `--report` that the introduction already covers. */
const shortened = (text: string): string =>
  text
    .replace(/ \(examples?: (?:[^()]|\([^()]*\))*\)|; example: [^()]*(?=\))/g, '')
    .replace(/^writes a self-contained HTML file with (.*); - for stdout$/, 'shows $1');

export function commandReference(): string {
  const commands = allCommands();
  const counts = new Map<string, number>();
  for (const row of commands.flatMap(optionRows)) counts.set(row.join('\n'), (counts.get(row.join('\n')) ?? 0) + 1);
  // Of several wordings of one option, only the most common one is shared. Reports differ by command.
  const byCount = [...counts]
    .filter(([row, count]) => count >= SHARED_BY && !row.startsWith('`--report'))
    .sort(([, a], [, b]) => a - b);
  const shared = new Map(byCount.map(([row]) => row.split('\n', 2)).map(([flags, text]) => [flags!, text!]));
  const isShared = ([flags, text]: HelpRow): boolean => shared.get(flags) === text;
  const sections = commands.map((command) => {
    const rows = optionRows(command);
    const args = command.registeredArguments
      .map((each): HelpRow => [`\`${each.name()}\``, cell(shortened(command.createHelp().argumentDescription(each)))])
      .filter(([, text]) => !SCENARIO_ARGUMENT.test(text));
    const own = [...args, ...rows.filter((row) => !isShared(row))];
    const common = rows.filter(isShared).map(([flags]) => `\`${/--[\w-]+/.exec(flags)![0]}\``);
    return [
      `## ${nameOf(command)}`,
      `    etcdsim ${nameOf(command)} ${command.usage()}`,
      cell(command.description()),
      ...(own.length === 0 ? [] : [markdownTable(['', 'meaning'], own)]),
      ...(common.length === 0 ? [] : [`[Shared options](#shared-options): ${common.join(', ')}.`]),
    ].join('\n\n');
  });
  const index = commands.map((command) => `[${nameOf(command)}](#${nameOf(command).replaceAll(' ', '-')})`).join(' · ');
  const sharedRows = [...shared].sort(([a], [b]) => (a < b ? -1 : 1));
  return [index, ...sections, '## Shared options', markdownTable(['', 'meaning'], sharedRows)].join('\n\n');
}

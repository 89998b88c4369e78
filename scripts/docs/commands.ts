// The command reference, from the same declarations as --help.

import { markdownTable } from './results.ts';

/** An option is described only once if at least this many commands declare it with the same wording. */
const SHARED_BY = 2;

/** Every command and subcommand, in the order of the help. */
export async function allCommands() {
  const { commands } = await import('../../src/commands.ts');
  const below = (parent) => parent.commands.flatMap((command) => [command, ...below(command)]);
  return below(commands({}));
}

export const nameOf = (command) =>
  command.parent.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;

const cell = (text) => text.replace(/[|*<]/g, '\\$&');

function optionRows(command) {
  const help = command.createHelp();
  return command.options
    .filter(({ hidden }) => !hidden)
    .map((option) => [`\`${option.flags.replaceAll('|', '\\|')}\``, cell(shortened(help.optionDescription(option)))]);
}

/** The introduction of the page says what a scenario is. */
const SCENARIO_ARGUMENT = /^(a file|files|paths),.* or (the name of a built-in scenario|names of built-in scenarios)$/;

/** Omits the examples, which `--help` shows, and the text about `--report` that the introduction already covers. */
const shortened = (text) =>
  text
    .replace(/ \(examples?: (?:[^()]|\([^()]*\))*\)|; example: [^()]*(?=\))/g, '')
    .replace(/^writes a self-contained HTML file with (.*); - for stdout$/, 'shows $1');

export async function commandReference() {
  const commands = await allCommands();
  const counts = new Map();
  for (const row of commands.flatMap(optionRows)) counts.set(row.join('\n'), (counts.get(row.join('\n')) ?? 0) + 1);
  // Of several wordings of one option, only the most common one is shared. Reports differ by command.
  const byCount = [...counts]
    .filter(([row, count]) => count >= SHARED_BY && !row.startsWith('`--report'))
    .sort(([, a], [, b]) => a - b);
  const shared = new Map(byCount.map(([row]) => row.split('\n')));
  const isShared = ([flags, text]) => shared.get(flags) === text;
  const sections = commands.map((command) => {
    const rows = optionRows(command);
    const args = command.registeredArguments
      .map((each) => [`\`${each.name()}\``, cell(shortened(command.createHelp().argumentDescription(each)))])
      .filter(([, text]) => !SCENARIO_ARGUMENT.test(text));
    const own = [...args, ...rows.filter((row) => !isShared(row))];
    const common = rows.filter(isShared).map(([flags]) => `\`${/--[\w-]+/.exec(flags)[0]}\``);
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

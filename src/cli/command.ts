import { Command } from '@commander-js/extra-typings';
import { linesOf } from '../words/lines.ts';
import { UsageError } from './failure.ts';
import { layoutColumns, wrapped } from './output/output.ts';
import type { Session } from './session.ts';

/** Thrown by commander after it has printed help or an error. */
export { CommanderError } from '@commander-js/extra-typings';

/** A command that reports errors in our format, and throws instead of exiting. */
export function newCommand<const Name extends string>(name: Name) {
  return new Command(name)
    .exitOverride()
    .showHelpAfterError(false)
    .configureOutput({
      writeOut: (text) => process.stdout.write(wrapped(reflowed(text, layoutColumns()))),
      getOutHelpWidth: () => layoutColumns(process.stdout),
      getErrHelpWidth: () => layoutColumns(process.stderr),
      outputError(text, write) {
        write(wrapped(text.replace(/\n\(Did you mean (.*)\?\)/s, '\nhint: did you mean $1?'), process.stderr));
      },
    });
}

/** A paragraph of help that was broken into lines by hand: long lines without indentation, and the line after them. */
const PARAGRAPH = /^(?:\S.{70,}\n)*\S.*/gm;

/** Breaks the paragraphs that are too wide anew. Wrapping each of their lines would leave every second line almost empty. */
function reflowed(help: string, columns: number): string {
  return help.replace(PARAGRAPH, (paragraph) => {
    const lines = paragraph.split('\n');
    return lines.some(({ length }) => length > columns) ? linesOf(lines.join(' '), columns).join('\n') : paragraph;
  });
}

/** Throws a `UsageError` if an option is given without the other one that it needs. */
export function requireOtherFlag(flag: string, given: boolean, other: string, otherGiven: boolean): void {
  if (given && !otherGiven) throw new UsageError(`${flag} needs ${other}`);
}

/** The options of a command, as its action gets them. */
export type OptionsOf<NewCommand extends () => { opts(): unknown }> = ReturnType<ReturnType<NewCommand>['opts']>;

/**
 * An action that is loaded when its command runs, so that help is quick. While it runs, each plug-in file is inspected only once.
 *
 * @param load a module whose default export carries out the command
 */
export function lazyAction<Args extends unknown[]>(
  session: Session,
  load: () => Promise<{ default(session: Session, ...args: Args): Promise<void> }>,
): (...args: Args) => Promise<void> {
  return async (...args) => {
    const action = await load();
    const { withCommandInspections } = await import('../host/jobs/command-inspections.ts');
    await withCommandInspections(() => action.default(session, ...args));
  };
}

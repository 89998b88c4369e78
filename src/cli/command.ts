import { Command } from '@commander-js/extra-typings';
import { COLUMNS } from '../words/lines.js';
import { UsageError } from './failure.js';
import { wrapped } from './output.js';
import type { Session } from './session.js';

/** Thrown by commander after it has printed help or an error. */
export { CommanderError } from '@commander-js/extra-typings';

/** A command that reports errors in our format, and throws instead of exiting. */
export function newCommand<const Name extends string>(name: Name) {
  return new Command(name)
    .exitOverride()
    .showHelpAfterError(false)
    .configureOutput({
      writeOut: (text) => process.stdout.write(wrapped(text)),
      getOutHelpWidth: () => helpWidth(process.stdout),
      getErrHelpWidth: () => helpWidth(process.stderr),
      outputError(text, write) {
        write(wrapped(text.replace(/\n\(Did you mean (.*)\?\)/s, '\nhint: did you mean $1?')));
      },
    });
}

function helpWidth({ columns }: { readonly columns?: number }): number {
  return Math.min(columns || COLUMNS, COLUMNS);
}

/** Throws a `UsageError` if an option is given without the other one that it needs. */
export function requireOtherFlag(flag: string, given: boolean, other: string, otherGiven: boolean): void {
  if (given && !otherGiven) throw new UsageError(`${flag} needs ${other}`);
}

/** The options of a command, as its action gets them. */
export type OptionsOf<NewCommand extends () => { opts(): unknown }> = ReturnType<ReturnType<NewCommand>['opts']>;

/**
 * An action that is loaded when its command runs, so that help is quick.
 *
 * @param load a module whose default export carries out the command
 */
export function lazyAction<Args extends unknown[]>(
  session: Session,
  load: () => Promise<{ default(session: Session, ...args: Args): Promise<void> }>,
): (...args: Args) => Promise<void> {
  return async (...args) => (await load()).default(session, ...args);
}

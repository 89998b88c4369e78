export interface OptionalProgram {
  /** The commands that a test with the program's tag may run. */
  readonly commands: readonly string[];
  /** The packages that .ci/run installs; empty if Debian has none. */
  readonly debian: readonly string[];
  /** npm or its scripts may start these commands, so they are not hidden from tests without the tag. */
  readonly isUsedByNpm?: true;
  /** Returns the program's path. By default, all commands must be on PATH. */
  readonly find?: (commands: readonly string[]) => string | undefined;
}

export const OPTIONAL_PROGRAMS: Readonly<Record<string, OptionalProgram>>;

/** Returns a program's path, or undefined if it is not installed. */
export function pathOf(name: string): string | undefined;

/** The names of the programs that are not installed. */
export function missingPrograms(): readonly string[];

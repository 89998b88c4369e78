export const COMMANDS: {
  readonly '--help': readonly string[];
  readonly 'run hello': readonly string[];
  readonly 'a sweep of 10 short cells': readonly string[];
};

/** @param dist URL of the build, with a trailing slash */
export function loadedBy(dist: string, args: readonly string[]): { modules: number; builtIns: number };

/** The absolute paths of all modules that were compiled for plug-ins, as stack traces have them. */
export const plugInPaths = new Set<string>();

/** The innermost line of a plug-in's own code in an error's stack, such as `mine.mjs:12`; undefined if there is none. */
export function sourceLineOf(error: unknown): string | undefined {
  const stack = error instanceof Error ? String(error.stack) : '';
  for (const [, frame = '', line] of stack.matchAll(/^ +at (.*):(\d+):\d+\)?$/gm)) {
    const path = [...plugInPaths].find((each) => frame.endsWith(each));
    if (path !== undefined) return `${path.replace(/.*[\\/]/, '')}:${line}`;
  }
  return undefined;
}

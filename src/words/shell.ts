/*
 * Quotes the arguments of commands that etcdsim prints for users to paste.
 *
 * Double quotes are the only quotes that Bash, zsh, PowerShell and cmd.exe have in common, so they are used wherever all four
 * shells leave the text unchanged. Any other text gets single quotes, in the form of the platform's usual shell.
 */

export type ShellFamily = 'posix' | 'powershell';

/** A flag, or a word without special characters. A comma is special, because PowerShell reads `a,b` as an array. */
const NEEDS_NO_QUOTES = /^(?:--[a-z][\w-]*|[\w./][\w@%+=:./-]*)$/;

const SPECIAL_IN_DOUBLE_QUOTES: readonly RegExp[] = [
  // Variables, substituted commands and closing quotes. PowerShell also accepts typographic quotes.
  /[$`"“”„]/,
  // A backslash that escapes another backslash or the closing quote.
  /\\(?:\\|$)/,
  // History expansion in Bash and zsh.
  /!(?![ =])/,
  // A variable in cmd.exe.
  /%[a-z_].*%/i,
  /[\n\r]/,
];

/** An argument of a command that users paste into their own shell. */
export function shellWord(argument: string): string {
  return quotedFor(usualShell(), argument);
}

/** @param family decides the quoting only if double quotes are not safe */
export function quotedFor(family: ShellFamily, argument: string): string {
  if (!SPECIAL_IN_DOUBLE_QUOTES.some((pattern) => pattern.test(argument))) {
    return NEEDS_NO_QUOTES.test(argument) ? argument : `"${argument}"`;
  }
  return family === 'posix' ? posixWord(argument) : `'${argument.replace(/['‘’‚‛]/g, '$&$&')}'`;
}

/** A word of a POSIX shell script, on every platform. */
export function posixWord(argument: string): string {
  return /^(?!=)[\w@%+=:,./-]+$/.test(argument) ? argument : `'${argument.replaceAll("'", `'\\''`)}'`;
}

/** PowerShell on Windows, and a POSIX shell elsewhere. This works in Node and in a browser. */
function usualShell(): ShellFamily {
  const host = globalThis as { process?: { platform?: string }; navigator?: { platform?: string } };
  const platform = host.process?.platform ?? host.navigator?.platform ?? '';
  return /^win/i.test(platform) ? 'powershell' : 'posix';
}

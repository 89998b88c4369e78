/*
 * Makes sure that every check ends with an outcome. A *check* is an assertion or an invariant that the user has written.
 *
 * A check is *open* from the moment when it is loaded until a command takes care of it. When a command ends, commands.ts names each
 * check that is still open as skipped. So a command that knows nothing of some kind of check cannot ignore it silently.
 *
 * Example: `etcdsim advise` loads a scenario with `errors = 0`, and ends with `skipped: errors = 0 (etcdsim advise does not judge it)`.
 */

import { resolve } from 'node:path';

export interface SkippedCheck {
  /** An assertion as it is written, or `the invariant NAME`. */
  readonly name: string;
  readonly reason: string;
}

/** The open checks, by the text of an assertion, or by the absolute path of an invariant's file. */
const open = new Map<string, { readonly name: string; readonly reason: string | undefined }>();

/** @param reason why the assertion is skipped, if it stays open; default: the command does not judge it */
export function openAssertion(text: string, reason?: string): void {
  const name = text.trim();
  if (!open.has(name)) open.set(name, { name, reason });
}

/** The command has told the user the outcome of this assertion, or is about to. */
export function closeAssertion(text: string): void {
  open.delete(text.trim());
}

export function openInvariant(file: string, name: string, reason?: string): void {
  open.set(resolve(file), { name: `the invariant ${name}`, reason });
}

/** The command makes its runs with these plug-ins, so a violation of an invariant among them will end it. */
export function closeInvariants(plugInFiles: readonly string[]): void {
  for (const file of plugInFiles) open.delete(resolve(file));
}

/** The checks that would be skipped if the command ended now. @param command the running command's name, for the reasons */
export function openChecks(command = 'this command'): readonly SkippedCheck[] {
  return [...open.values()].map(({ name, reason = `${command} does not judge it` }) => ({ name, reason }));
}

/** Closes all open checks, and returns them. */
export function skipOpenChecks(command?: string): readonly SkippedCheck[] {
  const skipped = openChecks(command);
  open.clear();
  return skipped;
}

export function skippedText({ name, reason }: SkippedCheck): string {
  return `skipped: ${name} (${reason})`;
}

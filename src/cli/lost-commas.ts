/*
 * Recognises a list whose commas the shell has removed.
 *
 * PowerShell reads `500ms,1s,2s` without quotes as an array, and passes it on as `500ms 1 2`. Because it also changes the values,
 * spaces cannot be accepted as separators. The list is refused, and the user is told to quote it.
 */

import { withoutUnitGap } from '../engine/options/unit-names.ts';
import { printStderr } from './output/output.ts';

/** The flags whose value may be a comma-separated list, each with an example. */
const LIST_EXAMPLES: ReadonlyMap<string, string> = new Map([
  ['--vary', 'delay=0ms,15ms'],
  ['--set', 'client.endpoints=m1,m2'],
  ['--metrics', 'wait_p99,errors'],
  ['--failures', 'leader-dies,zone-gone'],
  ['--drills', 'leader-dies,zone-gone'],
  ['--failure-rate', 'member=2/year,repair=4h'],
  ['--members', '3,5'],
]);

/**
 * Prints a hint about quotes, if an error concerns a list that has spaces but no comma.
 *
 * @param args the arguments of the command
 * @param message the text of the error
 */
export function hintAtLostCommas(args: readonly string[], message: string): void {
  const words = args.flatMap((argument) => /^(--[\w-]+)=(.*)$/.exec(argument)?.slice(1) ?? argument);
  for (const [i, flag] of words.entries()) {
    const example = LIST_EXAMPLES.get(flag);
    const value = words[i + 1] ?? '';
    // YAML has spaces of its own, and must have been quoted already.
    if (example === undefined || !/\S \S/.test(value) || /[,{]|: /.test(value)) continue;
    // The space in `15 ms`, or in `0 ms..30 ms`, separates no items.
    if (!value.split(/=|\.\./).some((part) => withoutUnitGap(part).includes(' '))) continue;
    // The error may be about another argument. It does not always show the whole value, so look only for the first two items.
    if (!message.includes(/[^\s=]* [^\s=]*/.exec(value)![0])) continue;
    printStderr(
      `hint: separate a list with commas, and quote it so that PowerShell keeps them:\n  ${flag} "${example}"`,
    );
    return;
  }
}

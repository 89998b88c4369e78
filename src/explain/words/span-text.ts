import type { Span } from '../../run/summary/summary.ts';
import { clockText } from '../../words/duration.ts';

/** `from 5 to 15 s`, or `at 5 s` for a very short span. */
export function spanText({ fromUs, toUs }: Span): string {
  if (toUs - fromUs <= 200_000) return `at ${secondsText(fromUs)}`;
  return `from ${secondsText(fromUs).replace(' s', '')} to ${secondsText(toUs)}`;
}

export function secondsText(us: number): string {
  return us < 1e5 ? '0 s' : clockText(us);
}

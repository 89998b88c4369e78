/* Describes a *lasting change*: after a fault, the mean latency settles at a different level than before. */

import type { LastingChange } from '../../run/impact/lasting-change.ts';
import { durationText } from '../../words/duration.ts';

/** `The change is permanent: mean latency rises from 18 ms to 172 ms.` */
export function lastingChangeText(change: (LastingChange & { readonly isPollPending?: boolean }) | undefined): string {
  if (change === undefined) return '';
  const levels = `mean latency ${change.afterMs > change.beforeMs ? 'rises' : 'falls'} ${levelsText(change)}`;
  if (change.isPollPending) return `Until the end of the run, ${levels}; the balancer's next poll may change that.`;
  return `The change is permanent: ${levels}.`;
}

/**
 * The same for a run with several faults, where "the change" would be taken for the effect of the fault that was named last.
 *
 * @param subject the faults behind the change, with the auxiliary verb: `m3's egress delay has`
 */
export function attributedChangeText(
  change: LastingChange & { readonly isPollPending: boolean },
  subject: string,
): string {
  const levels = `${change.afterMs > change.beforeMs ? 'raised' : 'lowered'} the mean latency ${levelsText(change)}`;
  if (!change.isPollPending) return `By the end of the run, ${subject} permanently ${levels}.`;
  return `By the end of the run, ${subject} ${levels}; the balancer's next poll may change that.`;
}

export function levelsText({ beforeMs, afterMs }: LastingChange): string {
  return `from ${durationText(1000 * beforeMs)} to ${durationText(1000 * afterMs)}`;
}

import { isIncomparable } from '../run/judging/harm.js';
import type { DifferenceRow } from '../run/result.js';

/** Whether a fault was never injected in some run on either side of a comparison. */
export const hasMissedFault = (row: DifferenceRow): boolean =>
  (row.notInjected ?? row.baselineNotInjected) !== undefined;

/** Why some of these rows cannot be compared, as a clause: `runs did not finish`. */
export function whyIncomparable(rows: readonly DifferenceRow[]): string {
  const reasons = rows.filter(isIncomparable).map((row) => (row.hasUnequalFaults ? 'meet the same faults' : 'finish'));
  return `runs did not ${[...new Set(reasons)].sort().join(' or ')}`;
}

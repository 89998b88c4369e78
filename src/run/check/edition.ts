/*
 * The *edition* of a schedule says by which rules it is run and judged, so that a stored counterexample keeps its violation.
 *
 * - Edition 1, the default, is that of etcdsim 1.3 and earlier.
 * - Edition 2 adds the demands of core/demands.ts, and gives complete members the precaution `store-commit-first`.
 */

import { whole } from '../../checking/history/shape.js';

/** The edition of the schedules that a search draws. */
export const EDITION = 2;

export const editionShape = whole(1, EDITION);

export function isFirstEdition({ edition = 1 }: { readonly edition?: number }): boolean {
  return edition === 1;
}

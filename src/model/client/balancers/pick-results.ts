/* Builds the results that a gRPC picker returns: `complete` sends the call on a subconnection, and `queue` makes it wait. */

import type { PickableSubconnection, PickResult } from '../policy.ts';

export const QUEUE: PickResult = Object.freeze({ kind: 'queue' });

/** Places a call on a subconnection that is known already, if it is ready. Otherwise the call waits. */
export function pickIfReady(subconnection: PickableSubconnection | undefined): PickResult {
  return subconnection?.state === 'READY' ? { kind: 'complete', subconnection } : QUEUE;
}

/** Returns a function that places a call on a named endpoint, and returns undefined if that endpoint is not ready. */
export function picksByName(
  ready: readonly PickableSubconnection[],
): (endpoint: string | undefined) => PickResult | undefined {
  // The results are made in advance, so that a pick allocates nothing.
  const results = new Map<string | undefined, PickResult>(
    ready.map((subconnection) => [subconnection.endpoint, { kind: 'complete', subconnection }]),
  );
  return (endpoint) => results.get(endpoint);
}

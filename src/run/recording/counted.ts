/*
 * Decides which requests of a recording the playground's figures and charts describe. They are those of the workload: not the requests that
 * prepare it before 0 s, and not the status polls of balancers.
 */

import type { Recording } from './recording.ts';

type Requests = Pick<Recording, 'requests' | 'startUs'>;

/** Returns a test for a row of the request table. */
export function countedIn({ requests, startUs }: Requests): (row: number) => boolean {
  const { issuedUs, kind } = requests.columns;
  const statusKind = requests.kinds.indexOf('status');
  return (row) => issuedUs[row]! >= startUs && kind[row] !== statusKind;
}

/** The row of the counted request with the *maximum latency*, whether it succeeded or failed; undefined if none has ended. */
export function slowestRequest(recording: Requests): number | undefined {
  const { issuedUs, endedUs } = recording.requests.columns;
  const isCounted = countedIn(recording);
  let slowest: number | undefined;
  let longestUs = 0;
  for (let row = 0; row < issuedUs.length; row++) {
    const tookUs = endedUs[row]! - issuedUs[row]!;
    if (!(tookUs > longestUs) || !isCounted(row)) continue;
    slowest = row;
    longestUs = tookUs;
  }
  return slowest;
}

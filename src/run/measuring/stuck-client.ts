/* What availability.ts finds out about a *stuck client*, whose writes did not succeed although the cluster could commit writes. */

import type { FaultEffect } from '../../model/faults/index.ts';

/** A write outage that was mostly caused by a waiting client, while the cluster was available. */
export interface StuckClient {
  /** The length of the cluster outage within the write outage. */
  readonly clusterUs: number;
  /** The request that waited longest; undefined if none waited long, as when all requests failed at once. */
  readonly request?: StuckRequest;
}

export interface StuckRequest {
  /** The member at which the request waited longest; undefined if it waited longest for a connection. */
  readonly member: string | undefined;
  /** What the faults did to that member during the outage or the wait, in the order of their injection. */
  readonly effects: readonly FaultEffect[];
  /** Whether it is a write that was sent to a follower, and during which a new leader was elected. */
  readonly wasForwarded: boolean;
  readonly waitedUs: number;
  /** The request's error; undefined if it succeeded, or never ended. */
  readonly error: string | undefined;
}

import type { StatusCode } from '../api/index.ts';

/** What differs from one release of clientv3 to another. docs/reference/versions.md has a table. */
export interface ClientRelease {
  /** The status code by which the client recognises a learner's refusal. Source: api/v3rpc/rpctypes/error.go. */
  readonly learnerCode: StatusCode;
  /** Whether it repeats any call that is refused with this code, given several endpoints. Source: pull requests 17641, 17692. */
  readonly retriesAtLearners: boolean;
  /** Whether it uses gRPC's round robin, which starts at any endpoint with equal odds, and not its own. */
  readonly startsUniformly: boolean;
  /**
   * Whether its gRPC's pick first dials the next endpoint while an attempt is still pending, as grpc-go does by default since 1.72.
   * Source: go.mod of each release; grpc-go internal/envconfig (NewPickFirstEnabled).
   */
  readonly hasHappyEyeballs: boolean;
}

/** The patch releases that moved to grpc-go 1.79, from 1.71 or older. */
const HAPPY_EYEBALLS_SINCE: Readonly<Record<string, number>> = { '3.4': 42, '3.5': 28, '3.6': 9 };

/**
 * The behaviour of one release of clientv3.
 *
 * @param version the minor release, such as `3.6`
 * @param patch the patch number; by default the newest
 */
export function clientRelease(version: string, patch = Number.POSITIVE_INFINITY): ClientRelease {
  const minor = Number(version.split('.')[1]);
  return {
    learnerCode: minor < 6 ? 'Unavailable' : 'FailedPrecondition',
    retriesAtLearners: minor >= 6 || patch >= (minor === 4 ? 32 : 14),
    startsUniformly: minor >= 5 || patch >= 28,
    hasHappyEyeballs: patch >= (HAPPY_EYEBALLS_SINCE[version] ?? 0),
  };
}

/** How long pick first waits before it also dials the next endpoint. Source: balancer/pickfirst (connectionDelayInterval). */
export const NEXT_DIAL_US = 250_000;

/** grpc-go raises a shorter keepalive time to this. Source: dialoptions.go (WithKeepaliveParams). */
export const MIN_KEEPALIVE_US = 10_000_000;

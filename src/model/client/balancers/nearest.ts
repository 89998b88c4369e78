import { balancer, type PolicyEnv } from '../policy.js';
import { rotation } from './round-robin.js';

/** A member that does not answer within this time does not count as near, µs. */
const TIMEOUT_US = 2_000_000;
/** TCP's weight of a new sample (RFC 6298). */
const SAMPLE_WEIGHT = 1 / 8;

/**
 * Sends all calls to the ready member with the lowest measured round trip, and rotates until one has been measured.
 *
 * Status calls measure the round trips once for all channels of a program. The first call to each member opens a connection, so
 * it does not count.
 */
export const nearest = balancer({
  name: 'nearest',
  summary: 'all calls to the member with the lowest measured RTT',
  phrase: 'by [lowest RTT]',
  explanation: 'all requests go to the member with the lowest measured RTT',
  options: {
    'probe-interval': { type: 'duration', above: '0s', default: '10s', help: 'interval between RTT probes' },
  },
  shared: (env) => measureRoundTrips(env, env.options.probeIntervalUs),
  newPicker(ready, env, roundTripsUs) {
    const rotate = rotation(ready, env);
    const roundTripUs = (endpoint: string): number => roundTripsUs.get(endpoint) ?? Number.POSITIVE_INFINITY;
    return {
      pick() {
        let subconnection = ready[0]!;
        for (const each of ready) {
          if (roundTripUs(each.endpoint) < roundTripUs(subconnection.endpoint)) subconnection = each;
        }
        return roundTripsUs.has(subconnection.endpoint) ? { kind: 'complete', subconnection } : rotate();
      },
    };
  },
});

/** @returns the smoothed round trip to each endpoint that has answered lately, µs */
function measureRoundTrips(env: PolicyEnv, intervalUs: number): ReadonlyMap<string, number> {
  const smoothedUs = new Map<string, number>();
  /** @param isConnected false for the call that opens the connection; the first measured call follows at once */
  const probe = (endpoint: string, isConnected: boolean): void => {
    const askedUs = env.nowUs;
    let over = false;
    env.askStatus(endpoint, TIMEOUT_US, ({ kind }) => {
      if (over) return;
      over = true;
      const answered = kind === 'status';
      if (answered && isConnected) {
        const us = env.nowUs - askedUs;
        const before = smoothedUs.get(endpoint) ?? us;
        smoothedUs.set(endpoint, before + SAMPLE_WEIGHT * (us - before));
      }
      if (!answered) smoothedUs.delete(endpoint);
      if (answered && !isConnected) probe(endpoint, true);
      else env.after(intervalUs, () => probe(endpoint, answered));
    });
    env.after(TIMEOUT_US, () => {
      if (over) return;
      over = true;
      smoothedUs.delete(endpoint);
      probe(endpoint, false);
    });
  };
  for (const endpoint of env.endpoints) probe(endpoint, false);
  return smoothedUs;
}

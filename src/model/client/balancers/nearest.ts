import { balancer, type PolicyEnv } from '../policy.js';
import { rotation } from './round-robin.js';

/** A member that does not answer within this time does not count as near, µs. */
const TIMEOUT_US = 2_000_000;
/** TCP's weight of a new sample (RFC 6298). */
const SAMPLE_WEIGHT = 1 / 8;
/** The pauses before the first samples on a new connection, µs. A program is busiest as it starts, so one sample would mislead. */
const FIRST_PAUSES_US = [0, 0, 100_000, 400_000];

interface RoundTrips {
  /** By endpoint, for those that have answered lately, µs. */
  readonly estimatesUs: Map<string, number>;
  /** The endpoints whose first samples are still being taken. */
  readonly starting: Set<string>;
}

/**
 * Sends all calls to the ready member with the lowest measured round trip, and rotates until one has been measured.
 *
 * Status calls measure the round trips once for all channels of a program. The first call to each member opens a connection, so
 * it does not count. Queueing only adds to a round trip, so a lower sample is believed at once, and a higher one gradually.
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
  isStarting: ({ starting }) => starting.size > 0,
  newPicker(ready, env, { estimatesUs }) {
    const rotate = rotation(ready, env);
    const roundTripUs = (endpoint: string): number => estimatesUs.get(endpoint) ?? Number.POSITIVE_INFINITY;
    return {
      pick() {
        let subconnection = ready[0]!;
        for (const each of ready) {
          if (roundTripUs(each.endpoint) < roundTripUs(subconnection.endpoint)) subconnection = each;
        }
        return estimatesUs.has(subconnection.endpoint) ? { kind: 'complete', subconnection } : rotate();
      },
    };
  },
});

function measureRoundTrips(env: PolicyEnv, intervalUs: number): RoundTrips {
  const estimatesUs = new Map<string, number>();
  const starting = new Set(env.endpoints);

  /** @param responses how many probes in a row the endpoint has answered. With 0, this one opens the connection */
  const probe = (endpoint: string, responses: number): void => {
    const askedUs = env.nowUs;
    let isOver = false;
    const fail = (pauseUs: number): void => {
      if (isOver) return;
      isOver = true;
      estimatesUs.delete(endpoint);
      starting.delete(endpoint);
      env.after(pauseUs, () => probe(endpoint, 0));
    };
    env.after(TIMEOUT_US, () => fail(0));
    env.askStatus(endpoint, TIMEOUT_US, ({ kind }) => {
      if (kind !== 'status') fail(intervalUs);
      if (isOver) return;
      isOver = true;
      const sampleUs = env.nowUs - askedUs;
      const beforeUs = estimatesUs.get(endpoint) ?? sampleUs;
      if (responses > 0)
        estimatesUs.set(endpoint, Math.min(sampleUs, beforeUs + SAMPLE_WEIGHT * (sampleUs - beforeUs)));
      if (responses === FIRST_PAUSES_US.length) starting.delete(endpoint);
      env.after(FIRST_PAUSES_US[responses] ?? intervalUs, () => probe(endpoint, responses + 1));
    });
  };
  for (const endpoint of env.endpoints) probe(endpoint, 0);
  return { estimatesUs, starting };
}

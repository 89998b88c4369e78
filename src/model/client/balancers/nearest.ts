import { balancer, type PolicyEnv } from '../policy.ts';
import { QUEUE } from './pick-results.ts';
import { rotation } from './round-robin.ts';

/** The timeout of a probe. A member that exceeds it loses its RTT estimate. */
const TIMEOUT_US = 2_000_000;
/** A sample is kept for this many probe intervals, so in the steady state the estimate uses the last two samples. */
const SAMPLE_LIFETIME = 1.5;
/** The pauses before the first samples on a new connection, µs. A program is busiest as it starts, so one sample would mislead. */
const FIRST_PAUSES_US = [0, 0, 100_000, 400_000];

interface Sample {
  readonly atUs: number;
  readonly rttUs: number;
}

interface RoundTrips {
  /** A random order of the endpoints, for probes and ties. Otherwise the first of equally near members, often the leader, would win. */
  readonly order: readonly string[];
  /** The estimated RTT of each endpoint that has responded recently. */
  readonly estimatesUs: Map<string, number>;
  /** The endpoints whose first samples are still being taken. */
  readonly starting: Set<string>;
}

/**
 * Sends all calls to the ready member with the lowest measured round trip, and rotates until one has been measured.
 *
 * Status calls measure the round trips once for all channels of a program. The first call to each member opens a connection, so
 * it does not count. Queueing only adds to a round trip, so the estimate is the lowest recent sample. An average would let one stall
 * of the client send its watches to a far member, where they would stay.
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
  newPicker(ready, env, { order, estimatesUs, starting }) {
    const ordered = ready.toSorted((a, b) => order.indexOf(a.endpoint) - order.indexOf(b.endpoint));
    const rotate = rotation(ready, env);
    const roundTripUs = (endpoint: string): number => estimatesUs.get(endpoint) ?? Number.POSITIVE_INFINITY;
    return {
      pick({ kind }) {
        // A watch stays where it is opened, so it waits for the first samples.
        if (kind === 'watch' && starting.size > 0) return QUEUE;
        let subconnection = ordered[0]!;
        for (const each of ordered) {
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
  const endStart = (endpoint: string): void => {
    if (starting.delete(endpoint) && starting.size === 0) env.repick();
  };

  /**
   * Sends one Status call, updates the estimate, and schedules the next probe.
   *
   * @param responses how many probes in a row the endpoint has answered. With 0, this probe opens the connection.
   */
  const probe = (endpoint: string, responses: number, earlier: readonly Sample[] = []): void => {
    const askedUs = env.nowUs;
    let isOver = false;
    const fail = (pauseUs: number): void => {
      if (isOver) return;
      isOver = true;
      estimatesUs.delete(endpoint);
      endStart(endpoint);
      env.after(pauseUs, () => probe(endpoint, 0));
    };
    env.after(TIMEOUT_US, () => fail(0));
    env.askStatus(endpoint, TIMEOUT_US, ({ kind }) => {
      if (kind !== 'status') fail(intervalUs);
      if (isOver) return;
      isOver = true;
      const samples = earlier.filter(({ atUs }) => askedUs - atUs < SAMPLE_LIFETIME * intervalUs);
      if (responses > 0) {
        samples.push({ atUs: env.nowUs, rttUs: env.nowUs - askedUs });
        estimatesUs.set(endpoint, Math.min(...samples.map(({ rttUs }) => rttUs)));
      }
      if (responses === FIRST_PAUSES_US.length) endStart(endpoint);
      env.after(FIRST_PAUSES_US[responses] ?? intervalUs, () => probe(endpoint, responses + 1, samples));
    });
  };
  const order = env.stream('order').shuffled(env.endpoints);
  for (const endpoint of order) probe(endpoint, 0);
  return { order, estimatesUs, starting };
}

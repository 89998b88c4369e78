import { exp } from '../../../engine/index.js';
import { balancer } from '../policy.js';

/** The cost of a member that has never answered and has a call in flight: more than any real latency, µs. */
const UNKNOWN_COST_US = 1e12;

/**
 * Finagle's peak EWMA: draws two members, and picks the one with the lower product of latency and calls in flight.
 *
 * The latency is a moving average that rises to each peak at once and decays with a time constant, even while nothing is sent.
 *
 * Source: twitter/finagle PeakEwma.scala (decay 10 s).
 */
export const peakEwma = balancer({
  name: 'peak-ewma',
  summary: 'of two random members, the one with the lower peak-sensitive latency x calls in flight (Finagle)',
  phrase: 'by [peak EWMA]',
  explanation: 'of two random members, the one with the lower expected latency',
  options: {
    decay: { type: 'duration', above: '0s', default: '10s', help: 'decay time of the latency average' },
  },
  remember: (_channel, { endpoints }) =>
    new Map(endpoints.map((endpoint): [string, Seen] => [endpoint, { averageUs: 0, atUs: 0, underWay: 0 }])),
  newPicker(ready, env, _shared, members) {
    const draws = env.stream('pick');
    const observe = (seen: Seen, latencyUs: number): void => {
      const weight = exp(-(env.nowUs - seen.atUs) / env.options.decayUs);
      seen.averageUs = latencyUs > seen.averageUs ? latencyUs : seen.averageUs * weight + latencyUs * (1 - weight);
      seen.atUs = env.nowUs;
    };
    const cost = (endpoint: string): number => {
      const seen = members.get(endpoint)!;
      // As in Finagle, every look decays the stored average, so that the next sample is compared with the decayed one.
      observe(seen, 0);
      const { averageUs, underWay } = seen;
      if (averageUs === 0 && underWay > 0) return UNKNOWN_COST_US + underWay;
      return averageUs * (underWay + 1);
    };
    return {
      pick(call) {
        const place = draws.below(ready.length);
        const step = draws.below(Math.max(1, ready.length - 1));
        const first = ready[place]!;
        // Another member, if there is one.
        const second = ready[ready.length === 1 ? 0 : (place + 1 + step) % ready.length]!;
        const subconnection = cost(second.endpoint) < cost(first.endpoint) ? second : first;
        // A policy is not told when a stream ends, so streams do not count.
        if (call.kind !== 'watch' && call.kind !== 'lease-keep-alive') members.get(subconnection.endpoint)!.underWay++;
        return { kind: 'complete', subconnection };
      },
      ended({ endpoint, placedUs }) {
        const seen = members.get(endpoint)!;
        seen.underWay--;
        observe(seen, env.nowUs - placedUs);
      },
    };
  },
});

interface Seen {
  averageUs: number;
  atUs: number;
  underWay: number;
}

import { exp } from '../../../engine/index.ts';
import { balancer } from '../policy.ts';

/** The cost of a member that has never answered and has a call in flight: more than any real latency, µs. */
const UNKNOWN_COST_US = 1e12;

/**
 * Finagle's peak EWMA: draws two members, and picks the one with the lower cost, which is latency * (calls in flight + 1).
 *
 * The latency is a moving average that rises to each peak at once. Otherwise it becomes average * w + sample * (1 - w), where w
 * = exp(-elapsed / decay). It decays even while nothing is sent. Each channel keeps these values from picker to picker.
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
    new Map(endpoints.map((endpoint): [string, MemberStats] => [endpoint, { averageUs: 0, atUs: 0, inFlight: 0 }])),
  newPicker(ready, env, _shared, members) {
    const draws = env.stream('pick');
    const observe = (stats: MemberStats, latencyUs: number): void => {
      const weight = exp(-(env.nowUs - stats.atUs) / env.options.decayUs);
      stats.averageUs = latencyUs > stats.averageUs ? latencyUs : stats.averageUs * weight + latencyUs * (1 - weight);
      stats.atUs = env.nowUs;
    };
    const cost = (endpoint: string): number => {
      const stats = members.get(endpoint)!;
      // As in Finagle, reading the cost decays the stored average, so that the next sample is compared with the decayed value.
      observe(stats, 0);
      const { averageUs, inFlight } = stats;
      if (averageUs === 0 && inFlight > 0) return UNKNOWN_COST_US + inFlight;
      return averageUs * (inFlight + 1);
    };
    return {
      pick(call) {
        const firstIndex = draws.below(ready.length);
        const step = draws.below(Math.max(1, ready.length - 1));
        const first = ready[firstIndex]!;
        // Another member, if there is one.
        const second = ready[ready.length === 1 ? 0 : (firstIndex + 1 + step) % ready.length]!;
        const subconnection = cost(second.endpoint) < cost(first.endpoint) ? second : first;
        // A policy is not told when a stream ends, so streams do not count.
        if (call.kind !== 'watch' && call.kind !== 'lease-keep-alive') members.get(subconnection.endpoint)!.inFlight++;
        return { kind: 'complete', subconnection };
      },
      ended({ endpoint, placedUs }) {
        const stats = members.get(endpoint)!;
        stats.inFlight--;
        observe(stats, env.nowUs - placedUs);
      },
    };
  },
});

interface MemberStats {
  averageUs: number;
  /** When the average was last updated. */
  atUs: number;
  inFlight: number;
}

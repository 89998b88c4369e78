import type { PickerPolicy } from '../policy.ts';

/**
 * Draws two ready subconnections and picks the one with fewer calls in flight. If both have equally many, it picks the first.
 *
 * Source: Mitzenmacher, The Power of Two Choices in Randomized Load Balancing (2001); gRPC A48 (least_request).
 */
export const leastRequest: PickerPolicy = {
  name: 'least-request',
  summary: 'of two random members, the one with fewer calls in flight',
  phrase: 'by [least request]',
  explanation: 'of two random members, the one with fewer requests in flight',
  newPicker(ready, env) {
    const draws = env.stream('pick'); // continues from picker to picker
    return {
      pick() {
        const first = draws.pickFrom(ready);
        const second = draws.pickFrom(ready);
        return { kind: 'complete', subconnection: second.inFlight < first.inFlight ? second : first };
      },
    };
  },
};

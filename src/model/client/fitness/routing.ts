/*
 * The gRPC picker of the balancers `follow-leader` and `nearest-healthy`, which avoid *unfit* members: those that hang or are
 * slow.
 *
 * All channels of a program share one `FitnessTracker`, which polls the members and names the eligible ones (the `route`). Each
 * channel remembers only its position in the round robin among them.
 */

import { QUEUE } from '../balancers/pick-results.ts';
import type { ChannelMemory, PickerPolicy } from '../policy.ts';
import type { Preference } from './state.ts';
import { FitnessTracker } from './tracker.ts';

export interface RoutingMemory extends ChannelMemory {
  /** Counts the picks by round robin, from a random start. */
  turn: number;
}

type FitnessRouting = Pick<
  PickerPolicy<FitnessTracker, RoutingMemory>,
  'shared' | 'isStarting' | 'remember' | 'newPicker'
>;

/** The functions of a policy that avoids unfit members. */
export function routingByFitness(preference: Preference): FitnessRouting {
  return {
    shared: (env) => new FitnessTracker(preference, env),
    isStarting: ({ state }) => state.lacksRtts,
    remember: (channel, env, tracker) => ({
      turn: env.stream('order').below(env.endpoints.length),
      stateChanged: (subconnection) => tracker.stateChanged(subconnection, channel),
    }),
    newPicker: (ready, _env, tracker, memory) => ({
      pick({ kind }) {
        const isStream = kind === 'watch' || kind === 'lease-keep-alive';
        const route = tracker.state.route(isStream ? 'stream' : 'call', ready);
        if (route.length === 0) {
          tracker.hasBlockedCalls = true;
          return QUEUE;
        }
        const subconnection = route[route.length === 1 ? 0 : memory.turn++ % route.length]!;
        if (!isStream) tracker.callSent(subconnection.endpoint);
        return { kind: 'complete', subconnection };
      },
      ended: (end) => tracker.callEnded(end),
    }),
  };
}

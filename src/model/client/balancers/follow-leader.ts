import { FollowTracker } from '../follow-tracker.js';
import { balancer, type PickableSubconnection, type PickInfo } from '../policy.js';

/**
 * Calls go to the leader, and streams of watches and keep-alives go to all members in turn.
 *
 * Unlike `pick-leader`, it looks for the leader as soon as a call is slow or fails, and it avoids a member that does not respond.
 * Behind `client.proxy`, it also ends that member's streams, so that the clients resume them elsewhere. follow-state.ts has the rules.
 *
 * Source: balancer/, the Go module of this repository.
 */
export const followLeader = balancer({
  name: 'follow-leader',
  summary: 'calls to the leader, which it looks for as soon as one is slow or fails; watches round robin',
  phrase: 'by [follow leader]',
  explanation: 'requests go to the leader, watches to all members; a member that hangs is avoided',
  shared: (env) => new FollowTracker(env),
  remember(channel, env, tracker) {
    return {
      /** Counts the picks by round robin, from a random start. */
      turn: env.stream('order').below(env.endpoints.length),
      stateChanged: (subconnection: PickableSubconnection): void => tracker.stateChanged(subconnection, channel),
    };
  },
  newPicker(ready, _env, tracker, memory) {
    const { state } = tracker;
    const nextInRotation = (): PickableSubconnection => {
      const responsive = ready.filter(({ endpoint }) => !state.isSilent(endpoint));
      const rotation = responsive.length > 0 ? responsive : ready;
      return rotation[memory.turn++ % rotation.length]!;
    };
    return {
      pick(call) {
        if (isStream(call)) return { kind: 'complete', subconnection: nextInRotation() };
        const { leader } = state;
        const subconnection = ready.find(({ endpoint }) => endpoint === leader) ?? nextInRotation();
        tracker.callSent(subconnection.endpoint);
        return { kind: 'complete', subconnection };
      },
      ended: (end) => tracker.callEnded(end),
    };
  },
});

function isStream({ kind }: PickInfo): boolean {
  return kind === 'watch' || kind === 'lease-keep-alive';
}

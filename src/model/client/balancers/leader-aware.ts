import { type LeaderHint, LeaderTracker } from '../leader-tracker.ts';
import { balancer, type PickableSubconnection } from '../policy.ts';
import { StatusTracker } from '../status-tracker.ts';
import { picksByName } from './pick-results.ts';
import { rotation } from './round-robin.ts';

/**
 * The balancer proposed to etcd's maintainers: mutations go to the leader, reads and watches still go to all members in turn.
 *
 * Status responses and the headers of all responses tell who leads. This *hint* is dropped as soon as the leader's connection
 * or one of its responses suggests that it may be wrong. Then all members are asked at once, and again every 3 s until the
 * leader is certain; after that, every 30 s. Responses to calls that were sent before the hint last changed do not affect it.
 *
 * No etcd release names the leader in its headers, and the pull request does not rely on that. `headers: false` models the pull
 * request.
 *
 * Model: the `leader-aware` balancer polls for the leader once for all the etcd clients in a program. The upstream branch polls
 * separately for each client, so in an API server it sends 66 times as many polls.
 *
 * Source: etcd issue 22268, pull requests 22327 and 22328.
 */
export const leaderAware = balancer({
  name: 'leader-aware',
  summary: 'writes to the leader, learnt from polls and unreleased headers; the rest round robin (etcd 22268)',
  phrase: 'by [leader hints]',
  explanation: 'writes go to the leader that responses name; reads use round robin',
  options: {
    rediscovery: { type: 'duration', above: '0s', default: '3s', help: 'poll interval while no leader is known' },
    refresh: { type: 'duration', above: '0s', default: '30s', help: 'poll interval while a leader is known' },
    headers: {
      type: 'flag',
      default: true,
      help: 'whether every response names the leader, which no release up to 3.7 does; false: the balancer only polls, as in the upstream pull request',
    },
  },
  shared(env): LeaderHint {
    return env.options.headers ? new LeaderTracker(env, env.options) : new StatusTracker(env, env.options);
  },
  // Without headers, the first round of polls begins at a random time.
  isStarting: (tracker) => tracker instanceof StatusTracker && !tracker.hasPolled,

  // Each channel reports its lost connections to the tracker, which all channels of a program share.
  remember(_channel, _env, tracker) {
    const ready = new Set<string>();
    return {
      stateChanged({ endpoint, state }: PickableSubconnection): void {
        if (state === 'READY') ready.add(endpoint);
        else if (ready.delete(endpoint)) tracker.disconnected(endpoint);
      },
    };
  },
  newPicker(ready, env, tracker) {
    const rotate = rotation(ready, env);
    const pickNamed = picksByName(ready);
    return {
      pick: ({ mutation }) => (mutation ? pickNamed(tracker.leader) : undefined) ?? rotate(),
      ended: (end) => tracker.heard(end),
    };
  },
});

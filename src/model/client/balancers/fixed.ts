import { pollLeader } from '../leader-poll.ts';
import { balancer } from '../policy.ts';
import { picksByName, QUEUE } from './pick-results.ts';

/**
 * Sends everything to one member, to measure one path by itself.
 *
 * A status poll every 5 s finds `leader` and `follower`; calls wait for its first response. `follower` is the first endpoint by
 * name that does not lead, `follower-2` the second.
 */
export const fixed = balancer({
  name: 'fixed',
  summary: 'all calls to one member: `to: leader`, `follower`, `follower-2`, ... or a name',
  phrase: 'to [one fixed member] ({to})',
  explanation: 'for measurements: no failover, however long that member is down',
  options: { to: { type: 'member', roles: true, default: 'leader', help: 'where all calls go' } },

  // The rules for balancers (docs/studies/balancers.md) that this one breaks on purpose.
  exceptions: {
    B6: 'calls wait for that one member, however long it is away',
    B7: 'the same after a fault that does not end',
  },
  /** The state that all channels share: a function that returns the target endpoint, or undefined while that is not known. */
  shared(env): () => string | undefined {
    const { to } = env.options;
    const follower = /^follower(?:-(\d+))?$/.exec(to);
    if (to !== 'leader' && follower === null) return () => to;
    const view = pollLeader(env, 5_000_000, () => env.repick());
    if (follower === null) return () => view.leader;
    const followerIndex = Number(follower[1] ?? 1) - 1;
    const byName = [...env.endpoints].sort();
    return () => (view.leader === undefined ? undefined : byName.filter((name) => name !== view.leader)[followerIndex]);
  },
  newPicker(ready, _env, endpoint) {
    const pickNamed = picksByName(ready);
    return { pick: () => pickNamed(endpoint()) ?? QUEUE };
  },
});

import { POLL_INTERVAL, pollLeader } from '../leader-poll.js';
import { balancer } from '../policy.js';
import { picksByName } from './pick-results.js';
import { rotation } from './round-robin.js';

/**
 * Sends mutations to the leader as a status poll last saw it, and everything else in rotation.
 *
 * This is the plain form of `leader-aware`: its view can be as old as the poll's interval.
 */
export const writesToLeader = balancer({
  name: 'writes-to-leader',
  summary: 'writes to the leader, found by a status poll every 5 s; reads and watches round robin',
  phrase: 'by [pick leader for writes]',
  explanation: 'the client polls for the leader every 5 s; reads use round robin',
  options: { 'poll-interval': POLL_INTERVAL },
  shared: (env) => pollLeader(env, env.options.pollIntervalUs),
  newPicker(ready, env, view) {
    const rotate = rotation(ready, env);
    const pickNamed = picksByName(ready);
    return { pick: ({ mutation }) => (mutation ? pickNamed(view.leader) : undefined) ?? rotate() };
  },
});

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
  summary: 'mutations to the leader, found by a status poll every 5 s; reads and watches in rotation',
  phrase: 'to the leader as last polled if they are writes',
  explanation: 'the client asks every 5 s who leads; reads go to each in turn',
  options: { 'poll-interval': POLL_INTERVAL },
  shared: (env) => pollLeader(env, env.options.pollIntervalUs),
  newPicker(ready, env, view) {
    const rotate = rotation(ready, env);
    const pickNamed = picksByName(ready);
    return { pick: ({ mutation }) => (mutation ? pickNamed(view.leader) : undefined) ?? rotate() };
  },
});

import { POLL_INTERVAL, pollLeader } from '../leader-poll.ts';
import { balancer } from '../policy.ts';
import { picksByName } from './pick-results.ts';
import { rotation } from './round-robin.ts';

/**
 * A balancer that sends mutations to the leader that the last status poll found, and everything else round robin.
 *
 * All channels of a program share the poll. Unlike the balancer `leader-aware`, it does not react to failures, so its view of
 * the leader can be as old as the poll interval.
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

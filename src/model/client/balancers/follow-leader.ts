import { routingByFitness } from '../fitness/routing.ts';
import { balancer } from '../policy.ts';

/**
 * A balancer that sends unary calls to the leader, and spreads watch and keep-alive streams round robin.
 *
 * Unlike `pick-leader`, which polls at a fixed interval, it looks for the leader as soon as a call is slow or fails. It also
 * avoids an *unfit* member: one that hangs, or responds much later than the others (../fitness/). In a local proxy
 * (`client.proxy`), it ends that member's streams and waiting reads, so that the clients resume them elsewhere.
 *
 * Source: balancer/, the Go module of this repository.
 */
export const followLeader = balancer({
  name: 'follow-leader',
  summary: 'calls to the leader, which it looks for as soon as one is slow or fails; watches round robin',
  phrase: 'by [follow leader]',
  explanation: 'requests go to the leader, watches to all members; a member that hangs is avoided',
  ...routingByFitness('leader'),
});

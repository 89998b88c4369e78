import { routingByFitness } from '../fitness/routing.js';
import { balancer } from '../policy.js';

/**
 * Calls go to the leader, and streams of watches and keep-alives go to all members in turn.
 *
 * Unlike `pick-leader`, it looks for the leader as soon as a call is slow or fails, and it avoids a member that is unfit.
 * Behind `client.proxy`, it also ends that member's streams and waiting reads, so that the clients resume them elsewhere.
 * ../fitness/ has the rules.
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

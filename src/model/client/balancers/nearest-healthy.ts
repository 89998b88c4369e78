import { routingByFitness } from '../fitness/routing.ts';
import { balancer } from '../policy.ts';

/**
 * A balancer that sends calls and streams to the member with the lowest RTT, unless that member is *unfit*: it hangs, or
 * responds much later than the others (../fitness/). In a healthy stacked control plane, each API server thus uses its local
 * member.
 *
 * In a local proxy (`client.proxy`), it also moves the streams and waiting reads of a member that becomes unfit, and moves the
 * streams back once that member has recovered.
 *
 * Model: if several members are equally near, `nearest-healthy` may choose the same member with every seed, whereas in reality
 * timing noise would decide. The result then depends on whether that member is the leader, so try several values of
 * `cluster.leader`.
 *
 * Source: balancer/, the Go module of this repository.
 */
export const nearestHealthy = balancer({
  name: 'nearest-healthy',
  summary: 'calls and watches to the nearest member that is not much slower than another',
  phrase: 'to the [nearest healthy] member',
  explanation: 'requests and watches go to the nearest member, unless it hangs or falls behind',
  ...routingByFitness('nearest'),
});

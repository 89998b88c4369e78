import type { Stream } from '../../../engine/index.ts';
import type { PickableSubconnection, PickerPolicy, PickResult, PolicyEnv } from '../policy.ts';

const GO_MAP_BUCKET = 8;

/**
 * Picks the ready members in turn, regardless of their health and of who leads: clientv3 3.4's default.
 *
 * Each new picker starts its rotation at a random index. Source: etcd clientv3/balancer/picker/roundrobin_balanced.go, v3.4.
 */
export const roundRobin: PickerPolicy = {
  name: 'round-robin',
  summary: 'round robin over all ready members (clientv3 3.4, the default)',
  phrase: 'by [round robin]',
  explanation: "each request goes to the next member; the etcd client's default",
  newPicker: (ready, env) => ({ pick: rotation(ready, env) }),
};

/**
 * Draws the start index of clientv3's own round robin, in which the subconnections pass through two Go maps. A map of up to 8
 * entries is one bucket of 8 slots, and iteration starts at a random slot. So the first endpoint comes first more often: with
 * three endpoints, the probabilities are 0.59, 0.20 and 0.20.
 */
function startAfterMaps(count: number, draws: Stream): number {
  let start = 0;
  for (let map = 0; map < 2; map++) {
    const slot = draws.below(Math.max(count, GO_MAP_BUCKET));
    if (slot < count) start += slot;
  }
  return start % count;
}

/** Returns a function that picks the ready subconnections in turn, in the order of the endpoints, from a random one on. */
export function rotation(ready: readonly PickableSubconnection[], env: PolicyEnv): () => PickResult {
  const draws = env.stream('order');

  // From 3.4.28 on, clientv3 uses gRPC's round robin, whose start is uniform.
  let next = env.startsUniformly ? draws.below(ready.length) : startAfterMaps(ready.length, draws);
  const results = ready.map((subconnection): PickResult => ({ kind: 'complete', subconnection }));
  return () => {
    const result = results[next]!;
    next = next + 1 === results.length ? 0 : next + 1;
    return result;
  };
}

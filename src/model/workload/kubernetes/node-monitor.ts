import { type Process, sleep, spawn } from '../../../engine/index.js';
import type { ComponentProcess } from './component.js';
import { type NodeStatus, nodeName } from './kubelet.js';
import { SIZE_BYTES } from './object-state.js';
import type { NodeRecord } from './records.js';
import { NODE_MONITOR_US } from './timing.js';

const LEASES = '/registry/leases/kube-node-lease/';

/**
 * Marks nodes NotReady whose lease has not changed for 40 s (50 s in newer releases). Like all controllers, it sees leases through its watch, so an etcd
 * that takes no writes looks like a failure of all nodes.
 *
 * Source: pkg/controller/nodelifecycle, Kubernetes 1.20. Model: the pods of a node that is marked NotReady stay there.
 * Kubernetes would evict them after five minutes.
 */
export function monitorNodes(
  { machine, apiserver, newClient }: ComponentProcess,
  nodes: number,
  record: NodeRecord,
): void {
  const client = newClient();
  /** By the key of the node's lease. */
  const heardUs = new Map<string, number>();
  const givenUp = new Set<string>();
  // A new controller gives every node its full time.
  for (let node = 0; node < nodes; node++) heardUs.set(LEASES + nodeName(node), machine.simulator.nowUs);
  apiserver.listen('leases', ({ kv: { key } }) => {
    if (key.startsWith(LEASES)) heardUs.set(key, machine.simulator.nowUs);
  });
  const mark = (lease: string, isUnknown: boolean): Process<unknown> =>
    client.call((call) =>
      call.update<NodeStatus>('minions', lease.slice(LEASES.length), {
        change: ({ node }) => ({ node, isUnknown }),
        sizeOf: () => SIZE_BYTES.node,
      }),
    );
  const run = function* (): Process {
    while (machine.isUp) {
      yield* sleep(machine.simulator, NODE_MONITOR_US);
      if (!machine.isUp) return;
      // Each node is judged when its turn comes. That may be much later than the first one's, because calls are limited.
      for (const [lease, atUs] of heardUs) {
        const isSilent = machine.simulator.nowUs - atUs > apiserver.release.nodeGraceUs;
        if (isSilent && !givenUp.has(lease)) {
          givenUp.add(lease);
          record.gaveUp(lease);
          // The status first, then the taint that keeps new pods away; when the node is back, the taint goes.
          yield* mark(lease, true);
          yield* mark(lease, true);
        } else if (!isSilent && givenUp.size > 0 && givenUp.delete(lease)) {
          yield* mark(lease, false);
          if (givenUp.size === 0) record.allBack();
        }
      }
    }
  };
  spawn(run());
}

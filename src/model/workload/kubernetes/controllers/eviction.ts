/*
 * Evicts the pods of nodes that stay NotReady (*lost* nodes). The controller manager gives lost nodes the NoExecute taint, one after
 * another, and a pod tolerates that taint for five minutes. Its ReplicaSet then replaces it. The evicted pod itself remains until its
 * node returns, since only the kubelet can complete a deletion.
 *
 * The taints are not stored, because a new controller manager removes them and starts over.
 *
 * Source: pkg/controller/nodelifecycle (doNoExecuteTaintingPass, handleDisruption), pkg/controller/tainteviction.
 */

import type { Process } from '../../../../engine/index.ts';
import type { KeyValue } from '../../../api/index.ts';
import type { ApiClient } from '../../apiserver/api-client.ts';
import { type PodState, REPLICA_SETS, stateOf } from '../object-state.ts';
import { deletePod } from '../pods.ts';
import type { NodeRecord } from '../records/cluster-metrics.ts';
import { TOLERATION_US } from '../timing.ts';

interface EvictionParts {
  readonly client: ApiClient;
  readonly record: NodeRecord;
  /** How many nodes the cluster has. */
  readonly nodes: number;
  readonly podsOn: (node: number) => readonly KeyValue[];
}

/**
 * Model: only the pods of Deployments are evicted from a lost node, with one API call each instead of four. A run warns if the pods of
 * jobs, or other pods, stay on such a node.
 *
 * Model: evictions are paced as in a cluster whose nodes have no zone labels. That makes no difference if one of three zones is lost.
 * If most nodes are lost, the simulated evictions slow down or stop, whereas Kubernetes goes on in each zone that is wholly lost.
 */
export class Eviction {
  private readonly parts: EvictionParts;
  /** When each lost node was tainted, by the node's number. */
  private readonly taintedUs = new Map<number, number>();
  private lastTaintUs = Number.NEGATIVE_INFINITY;

  constructor(parts: EvictionParts) {
    this.parts = parts;
  }

  /** Taints the next node if it is time, and evicts the pods that are due. The next round repeats a call that has failed. */
  *round(lostNodes: ReadonlySet<number>): Process {
    const { client, nodes, podsOn } = this.parts;
    const { nowUs } = client.simulator;
    // If all nodes are lost, Kubernetes suspects its own connection to them, and removes the taints.
    const lost = lostNodes.size === nodes ? new Set<number>() : lostNodes;
    for (const node of this.taintedUs.keys()) if (!lost.has(node)) this.taintedUs.delete(node);

    const next = [...lost].find((node) => !this.taintedUs.has(node));
    const intervalUs = taintIntervalUs({ lost: lost.size, all: nodes });
    if (next !== undefined && intervalUs !== undefined && nowUs - this.lastTaintUs >= intervalUs) {
      this.lastTaintUs = nowUs;
      this.taintedUs.set(next, nowUs);
    }

    for (const [node, sinceUs] of this.taintedUs) {
      if (nowUs - sinceUs >= TOLERATION_US) for (const pod of podsOn(node)) yield* this.evict(pod);
    }
  }

  private *evict(pod: KeyValue): Process {
    const { client, record } = this.parts;
    const { owner, isDeleting, phase } = stateOf<PodState>(pod);
    if (isDeleting || phase === 'succeeded') return;
    if (owner?.startsWith(REPLICA_SETS)) yield* deletePod(client, pod.key);
    else record.notEvicted(pod.key);
  }
}

/**
 * The time between two taints; undefined if no node is tainted. Kubernetes slows down if most nodes are lost, and stops in a small cluster.
 *
 * Source: --node-eviction-rate, --secondary-node-eviction-rate, --unhealthy-zone-threshold, --large-cluster-size-threshold.
 */
function taintIntervalUs({ lost, all }: { readonly lost: number; readonly all: number }): number | undefined {
  if (lost <= 2 || lost / all < 0.55) return 10_000_000;
  return all > 50 ? 100_000_000 : undefined;
}

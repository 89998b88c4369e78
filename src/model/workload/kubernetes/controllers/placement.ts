/*
 * Where the scheduler puts the pods of one ReplicaSet, which are *siblings*: on a Ready node with the fewest siblings, and among
 * those on a random one. A pod without siblings goes to any Ready node.
 *
 * Nodes are numbered from 0. They fill in *rounds*: round 0 gives each node its first sibling, round 1 its second, and so on.
 *
 * Source: pkg/scheduler (framework/plugins/podtopologyspread, and selectHost in schedule_one.go).
 */

import type { Stream } from '../../../../engine/index.ts';

export interface NodePool {
  readonly count: number;
  readonly isReady: (node: number) => boolean;
  /** Breaks ties. */
  readonly draws: Stream;
}

/**
 * The nodes of one group of siblings. A round looks at each node three times at most, so a choice takes constant time on average.
 *
 * Model: a node that loses a pod or becomes Ready may get no pod of a ReplicaSet until each of the other nodes has got one more. The
 * real scheduler would fill that node first.
 */
export class SiblingPlacement {
  private readonly nodes: NodePool;
  private readonly nodeByPod = new Map<string, number>();
  private readonly siblingsByNode = new Map<number, number>();
  private round = 0;
  /** The nodes that may still get a sibling in this round. */
  private candidates: CandidateList;

  constructor(nodes: NodePool) {
    this.nodes = nodes;
    this.candidates = new CandidateList(nodes.count);
  }

  get isEmpty(): boolean {
    return this.nodeByPod.size === 0;
  }

  /** Chooses a node for the pod, and counts the pod there. @returns undefined if no node is Ready */
  choose(pod: string): number | undefined {
    this.remove(pod);
    const { count, isReady, draws } = this.nodes;
    // Whether all nodes have been candidates during this call, and whether any of those drawn was Ready.
    let hasTriedAll = false;
    let hasReadyNode = false;
    for (;;) {
      while (this.candidates.size > 0) {
        const index = draws.below(this.candidates.size);
        const node = this.candidates.at(index);
        if (isReady(node)) {
          hasReadyNode = true;
          if (this.siblingsOn(node) <= this.round) {
            this.set(pod, node);
            return node;
          }
        }
        this.candidates.removeAt(index);
      }

      // Before a round ends, the nodes that were NotReady get another chance.
      this.candidates = new CandidateList(count);
      if (hasTriedAll && !hasReadyNode) return undefined;
      if (hasTriedAll) this.round++;
      hasTriedAll = true;
    }
  }

  /** Counts a pod on the node to which it is bound. */
  set(pod: string, node: number): void {
    if (this.nodeByPod.get(pod) === node) return;
    this.remove(pod);
    this.nodeByPod.set(pod, node);
    this.siblingsByNode.set(node, this.siblingsOn(node) + 1);
  }

  remove(pod: string): void {
    const node = this.nodeByPod.get(pod);
    if (node === undefined) return;
    this.nodeByPod.delete(pod);
    this.siblingsByNode.set(node, this.siblingsOn(node) - 1);
  }

  private siblingsOn(node: number): number {
    return this.siblingsByNode.get(node) ?? 0;
  }
}

/** A list that begins as 0 to `size` - 1. It stores only the elements that have moved, so a new one costs nothing. */
class CandidateList {
  size: number;
  private readonly moved = new Map<number, number>();

  constructor(size: number) {
    this.size = size;
  }

  at(index: number): number {
    return this.moved.get(index) ?? index;
  }

  /** The last element takes the free place. */
  removeAt(index: number): void {
    this.moved.set(index, this.at(--this.size));
  }
}

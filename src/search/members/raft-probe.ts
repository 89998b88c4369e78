/*
 * Lets `etcdsim check` observe the inputs of each etcd member's Raft: ticks, messages, and requests from its own process.
 *
 * Members publish no events for these inputs, since that would slow down ordinary runs. So the probe wraps the members'
 * `decisions`, the replaceable hooks that a member calls when it drives Raft.
 */

import { etcdDecisions, type MemberDecisions, type MemberOverrides } from '../../model/etcd/index.ts';
import type { RawNode } from '../../model/raft/raw-node.ts';
import type { Message } from '../../model/raft/types.ts';

export interface RaftProbe {
  /** Raft is about to process a message from another member. */
  receiving(raw: RawNode, message: Message): void;
  /** Raft has ticked. */
  ticked(raw: RawNode): void;
  /** Raft has processed a message or a request. */
  acted(raw: RawNode): void;
  /** The member is about to ask Raft for a read index, with this context. */
  reading(raw: RawNode, context: unknown): void;
}

/** Members that behave as `overrides` says, and that also report to the probe. */
export function withProbe(overrides: MemberOverrides | undefined, probe: RaftProbe): MemberOverrides {
  return () => {
    const own = overrides?.();
    const inner = own?.decisions ?? etcdDecisions;
    const decisions: MemberDecisions = {
      ...inner,
      started(process) {
        inner.started(process);
        // No decision sees a ReadIndex request, so Raft's own method is wrapped.
        const { raw } = process;
        const readIndex = raw.readIndex.bind(raw);
        raw.readIndex = (context) => {
          probe.reading(raw, context);
          return readIndex(context);
        };
      },
      step(raw, message) {
        probe.receiving(raw, message);
        inner.step(raw, message);
        probe.acted(raw);
      },
      ticked(raw) {
        inner.ticked(raw);
        probe.ticked(raw);
      },
      asked(raw) {
        inner.asked(raw);
        probe.acted(raw);
      },
    };
    return { ...own, decisions };
  };
}

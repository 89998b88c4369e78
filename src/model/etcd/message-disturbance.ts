import type { Stream } from '../../engine/index.ts';
import type { Message } from '../raft/types.ts';
import { type MessageCondition, UNDISTURBED } from './condition.ts';
import type { ProcessContext } from './context.ts';
import type { Peers } from './peers.ts';

export interface DisturbanceParts extends Pick<ProcessContext, 'simulator' | 'config' | 'messageLog'> {
  readonly peers: Pick<Peers, 'sendRaft'>;
}

/**
 * Loses, duplicates and delays messages between raft and the transport.
 *
 * Raft relies on neither order nor delivery. TCP provides both while a connection lasts, so without this, raft would
 * hardly ever meet what it must tolerate. It does happen to etcd, because its transport uses two streams and drops
 * messages when a buffer is full.
 */
export class MessageDisturbance {
  private current: MessageCondition = UNDISTURBED;
  /** Whether any message fault is active. If not, the caller can bypass `send`. */
  isActive = false;
  private readonly parts: DisturbanceParts;
  private draws: Stream | undefined = undefined;
  private readonly deliver = (message: Message): void => this.parts.peers.sendRaft(message);

  constructor(parts: DisturbanceParts) {
    this.parts = parts;
  }

  set condition(condition: MessageCondition) {
    const { messageLossRatio, messageCopyRatio, messageLateRatio } = condition;
    this.current = condition;
    this.isActive = messageLossRatio + messageCopyRatio + messageLateRatio > 0;
  }

  send(message: Message): void {
    const { messageLossRatio, messageCopyRatio, messageCopyDelayUs, messageLateRatio, messageLateDelayUs } =
      this.current;
    const { simulator, config, messageLog } = this.parts;
    this.draws ??= simulator.streams.stream(`etcd/${config.name}/messages`);
    // A snapshot has its own connection, and raft sends no second one until it knows whether the first arrived.
    if (message.type !== 'MsgSnap' && this.draws.chance(messageLossRatio)) {
      messageLog?.dropped(message, 'fault');
      return;
    }
    // If a proposal arrived twice, it would be applied twice. Raft does not prevent that, but etcd's transport never
    // does it.
    const copies = message.type !== 'MsgProp' && this.draws.chance(messageCopyRatio) ? 2 : 1;
    for (let i = 0; i < copies; i++) {
      const isLate = i === 0 && this.draws.chance(messageLateRatio);
      const originalMaxDelayUs = isLate ? messageLateDelayUs : 0;
      const maxDelayUs = i > 0 ? messageCopyDelayUs : originalMaxDelayUs;
      if (maxDelayUs > 0) simulator.schedule(this.draws.below(maxDelayUs), this.deliver, message);
      else this.deliver(message);
    }
  }
}

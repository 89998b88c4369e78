/*
 * Detects a livelock in a run of Raft alone: members keep answering each other with the same messages, without any tick in
 * between.
 *
 * A *generation* is all the messages that the delivery of the generation before has caused. A long exchange is fine as long as it moves
 * on, as when a follower catches up entry by entry. It is a livelock if many generations in a row have no message that is new.
 */

import type { Envelope } from './cluster.ts';

/** The first generations are not examined, since nearly all exchanges end within this many. */
const UNCHECKED_GENERATIONS = 12;
const MAX_REPEATED_GENERATIONS = 24;
const MAX_NAMED_MESSAGES = 6;

export class LivelockDetector {
  private readonly names: readonly string[];
  private generations = 0;
  private lastNewGeneration = 0;
  private readonly seen = new Set<string>();
  /** The messages since the last new one, in words. */
  private readonly repeated = new Set<string>();

  /** @param names of the members, in the order of their ids */
  constructor(names: readonly string[]) {
    this.names = names;
  }

  /** @returns the exchange that repeats, in words, once it is a livelock */
  observe(generation: readonly Envelope[]): string | undefined {
    if (++this.generations <= UNCHECKED_GENERATIONS) return undefined;
    for (const envelope of generation) {
      const text = this.describe(envelope);
      const { term, logTerm, commit, rejectHint, entries } = envelope.message;
      const content = [text, term, logTerm, commit, rejectHint, entries.length].join();
      if (this.seen.has(content)) {
        this.repeated.add(text);
      } else {
        this.seen.add(content);
        this.repeated.clear();
        this.lastNewGeneration = this.generations;
      }
    }
    if (this.generations - this.lastNewGeneration < MAX_REPEATED_GENERATIONS) return undefined;
    return `this exchange repeats without end: ${[...this.repeated].slice(0, MAX_NAMED_MESSAGES).join('; ')}`;
  }

  /** Such as `m1 -> m3 MsgSnap (index 7, voters m1 m2, learners m3)`. */
  private describe({ sender, message: { type, to, index, reject, snapshot } }: Envelope): string {
    const facts = [`index ${snapshot?.index ?? index}`];
    if (reject) facts.push('rejected');
    const { voters = [], votersOutgoing = [], learners = [] } = snapshot?.confState ?? {};
    for (const [role, ids] of Object.entries({ voters, 'outgoing voters': votersOutgoing, learners })) {
      if (ids.length > 0) facts.push(`${role} ${ids.map((id) => this.names[id - 1]).join(' ')}`);
    }
    return `${sender.name} -> ${this.names[to - 1]} ${type} (${facts.join(', ')})`;
  }
}

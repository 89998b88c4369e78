import type { CountingCheck, Invariant } from './invariant.ts';
import { describeVoters, isQuorum } from './quorum.ts';

/**
 * Source: Raft paper §5.3; etcd's KV guarantees, "durability".
 *
 * A leader may commit an entry before it applies the configuration that precedes it. A quorum of the previous configuration
 * is then enough.
 */
export const durableAcknowledgement: Invariant = {
  property: 'Durable Acknowledgement',
  meaning: 'an acknowledged write is on the disks of a quorum',
  events: ['acknowledged'],
  levels: ['core', 'members'],
  start(view): CountingCheck {
    return {
      violatedIndex: (event) => (event.kind === 'acknowledged' ? event.index : undefined),
      after(event) {
        if (event.kind !== 'acknowledged') return undefined;
        const { index, term, member } = event;
        const lastTwoConfigs = view.configs.filter((known) => known.index <= index).slice(-2);
        if (lastTwoConfigs.length === 0) return undefined;
        const hasEntry = (name: string): boolean => view.member(name).log.holds(index, term);
        if (lastTwoConfigs.some(({ config }) => isQuorum(config, hasEntry))) return undefined;
        const { config } = lastTwoConfigs.at(-1)!;
        const holders = [...new Set([...config.voters, ...config.votersOutgoing])].sort().filter(hasEntry);
        const holderNames = holders.length === 0 ? 'nobody' : holders.join(' ');
        return `${member} acknowledges index ${index} of term ${term}, durable on ${holderNames} of ${describeVoters(config)}`;
      },
    };
  },
};

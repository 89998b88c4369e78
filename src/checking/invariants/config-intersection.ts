import type { CountingCheck, Invariant } from './invariant.ts';
import { describeVoters, disjointQuorum, haveSameVoters } from './quorum.ts';

/** Source: Raft paper §6; Ongaro's thesis §4.1 and §4.3. */
export const configIntersection: Invariant = {
  property: 'Configuration Intersection',
  meaning:
    'every quorum of a configuration overlaps every quorum of the next one, and the members agree on both configurations',
  events: ['configured'],
  levels: ['core', 'members'],
  start(view): CountingCheck {
    let checkedConfigs = 0;
    return {
      // Counts as exercised only once the configuration has changed.
      isOccasion: () => view.configs.length > 1,
      after(event) {
        if (event.kind !== 'configured') return undefined;

        // The member must agree with the configuration that is known for this log index.
        const { configs } = view;
        let at = configs.length - 1;
        while (at > 0 && configs[at]!.index > event.index) at--;
        const inEffect = configs[at]!;
        if (!haveSameVoters(event.config, inEffect.config)) {
          return `at index ${event.index}, ${event.member} has the voters ${describeVoters(event.config)}; ${inEffect.member} has ${describeVoters(inEffect.config)}`;
        }

        // If the configuration is new, its quorums must intersect those of the previous and of the next one.
        if (configs.length === checkedConfigs) return undefined;
        checkedConfigs = configs.length;
        for (const [earlier, later] of [
          [configs[at - 1], inEffect],
          [inEffect, configs[at + 1]],
        ]) {
          if (earlier === undefined || later === undefined) continue;
          const disjoint = disjointQuorum(earlier.config, later.config);
          if (disjoint === undefined) continue;
          return `${disjoint.join(' ')} can decide for the voters ${describeVoters(earlier.config)} without any that the next voters need: ${describeVoters(later.config)}`;
        }
        return undefined;
      },
    };
  },
};

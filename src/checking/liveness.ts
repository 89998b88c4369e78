import type { Member } from '../model/etcd/index.ts';
import { milliseconds, type Violation } from './invariants/index.ts';

export type FinalMember = Pick<Member, 'name' | 'up' | 'role' | 'term' | 'leader' | 'commitIndex' | 'appliedIndex'>;

/** The state at the end of a run. */
export interface FinalSummary {
  readonly endUs: number;
  /** When the last fault ended. */
  readonly healedUs: number;
  readonly members: readonly FinalMember[];
  /** Later entries were committed too recently to be expected on every member. Default: all committed entries are expected. */
  readonly dueIndex?: number;
  readonly openOperations: readonly { readonly client: string; readonly invokedUs: number; readonly text: string }[];
}

/**
 * Judges whether a cluster has recovered from its faults: all members follow one leader and have caught up, and every
 * operation has ended.
 *
 * Consensus guarantees progress only when there have been no faults for some time. Until then, no violation is reported.
 * Source: Fischer, Lynch & Paterson 1985; Raft paper §5.6.
 *
 * @param quietUs how long the recovery may take after the last fault
 */
export function judgeLiveness(summary: FinalSummary, quietUs: number): Violation[] {
  const { endUs, healedUs, members, openOperations, dueIndex = Number.POSITIVE_INFINITY } = summary;
  if (endUs < healedUs + quietUs) return [];
  const found: Violation[] = [];
  const report = (property: string, member: string, text: string): void => {
    found.push({ property, atUs: endUs, member, text });
  };
  const highestTerm = members.reduce((highest, { term }) => Math.max(highest, term), 0);
  const leader = members.find(({ up, role, term }) => up && role === 'leader' && term === highestTerm);
  if (leader === undefined) report('A Leader Stands', '', `nobody leads term ${highestTerm}`);
  for (const { name, up, leader: followed = 'nobody', appliedIndex } of members) {
    if (!up) report('Every Member Is Back', name, `${name} is down`);
    if (!up || leader === undefined) continue;
    if (followed !== leader.name) report('A Leader Stands', name, `${name} follows ${followed}, not ${leader.name}`);
    if (appliedIndex >= Math.min(dueIndex, leader.commitIndex)) continue;
    const text = `${name} has applied ${appliedIndex} of ${leader.commitIndex} committed entries`;
    report('Every Member Catches Up', name, text);
  }
  for (const { client, invokedUs, text } of openOperations) {
    if (invokedUs + quietUs > endUs) continue;
    const waited = milliseconds(endUs - invokedUs);
    report('Every Operation Ends', client, `${client} has been waiting for ${text} for ${waited}`);
  }
  return found;
}

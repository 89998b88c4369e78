// The types of a finding and its trial. `trials.ts` lists the findings.

import type { RealCluster, RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import type { RealNetwork } from '../../src/tools/verify/real/links.ts';

/** What a trial gets: a new cluster that has elected its leader. */
export interface TrialSetUp {
  readonly cluster: RealCluster;
  readonly leader: RealMember;
  readonly followers: readonly RealMember[];
  /** The first of the followers. */
  readonly follower: RealMember;
  /** The relays between the members. */
  readonly network: RealNetwork;
  /** Whether the trial should leave out the bug's cause. */
  readonly isControl: boolean;
  readonly slowDownFsync: (member: RealMember, extraMs: number) => Promise<void>;
}

export interface TrialOutcome {
  readonly text: string;
  /** Undefined if the trial shows neither the bug nor its absence. */
  readonly isBug?: boolean;
}

export interface Finding {
  /** In the same format as in a scenario. Omitted settings use etcd's defaults. */
  readonly cluster: object;
  /** Further settings of the cluster for older releases. */
  readonly before3_6?: object;
  readonly needs3_6?: boolean;
  /** Slows down every fsync. */
  readonly extraFsyncMs?: number;
  /** Whether the trial calls `slowDownFsync`. */
  readonly needsStrace?: boolean;
  readonly hasControl?: boolean;
  /** @throws Error if the trial is inconclusive */
  readonly run: (setUp: TrialSetUp) => Promise<TrialOutcome>;
}

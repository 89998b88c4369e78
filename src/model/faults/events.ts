import type { FaultEffect } from './effect.ts';

/** The links that a fault delays or makes lossy, seen from its target. */
export interface FaultLink {
  /** The hosts at the other end. */
  readonly peers: readonly string[];
  /** Set if they are a whole zone. */
  readonly peerZone?: string;
  readonly direction: 'both' | 'in' | 'out';
}

/** One injection of a fault. */
export interface Injection {
  /** The fault's name. */
  readonly fault: string;
  /** Its index in the scenario's list of faults, from 0. */
  readonly index: number;
  readonly member: string;
  readonly effect: FaultEffect;
  /** Which of its actions the fault takes, if it has several: `remove` or `add` for `change-members`. */
  readonly form?: string;
  /** If the fault slows the member: how long it can hold up one step, such as an fsync. */
  readonly stallUs?: number;
  readonly isClusterWide?: true;
  /** Set if the fault acts on no member, so that `member` means nothing. */
  readonly hasNoTarget?: true;
  /** Set if the fault hits everything in the member's zone. `zone` is the zone's name, if it has one. */
  readonly isZoneWide?: true;
  readonly zone?: string;
  /** Set if the fault is a plug-in that has the name of a built-in fault. */
  readonly hidesBuiltIn?: true;
  /** The member at the other end of a link that is cut. */
  readonly peer?: string;
  readonly link?: FaultLink;
  /** If the fault splits the cluster: the hosts with which the member loses contact. */
  readonly unreachable?: readonly string[];
}

/** The hosts that an injection concerns: its target, and those at the other end of a bad link. */
export function hostsOf({ member, link }: Pick<Injection, 'member' | 'link'>): readonly string[] {
  return [...new Set([member, ...(link?.peers ?? [])])];
}

export type FaultEvent = { readonly atUs: number } & (
  | ({ readonly kind: 'fault-struck' } & Injection)
  | ({ readonly kind: 'fault-ended' } & Injection)
  /** No member was in the target's role; there was no leader, for example. */
  | { readonly kind: 'fault-missed'; readonly fault: string; readonly index: number; readonly target: string }
  /** A member, or the whole cluster, refuses what an operator wants. `error` is etcd's own. */
  | ({ readonly kind: 'operation-refused'; readonly error: string; readonly step?: string } & Injection)
  /** The cluster version has risen, because all members run a newer release. */
  | { readonly kind: 'cluster-upgraded'; readonly version: string }
  /** All reversible faults have ended. */
  | { readonly kind: 'all-healed' }
);

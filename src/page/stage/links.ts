/*
 * Decides which links the cluster's drawing shows at one moment, and which of them are cut. A member's `conditions` are
 * its active faults. Members and apiservers (*clients*) are identified by their indexes.
 */
import type { Condition, MemberScene } from './scene.ts';
import type { WayPoint } from './ways.ts';

/** A connection between two members, or between an apiserver and a member. */
export interface Link {
  readonly from: WayPoint;
  readonly to: WayPoint;
  /** `idle`: one end is down or paused. `cut`: the network loses what is sent on it, in one direction or in both. */
  readonly state: 'up' | 'idle' | 'cut';
  /** Whether the link is drawn faintly: with over three members, all links that do not end at a leader are. */
  readonly isMinor: boolean;
}

/** With more members than this, only the leader's links are drawn, and those that are cut. */
const MAX_LINKED = 5;

/** The links to draw. @param clients the number of apiservers that have hosts of their own */
export function linksOf(members: readonly MemberScene[], clients: number): readonly Link[] {
  const cuts = members.flatMap(({ conditions }) => conditions.flatMap(cutOf));
  const isStopped = members.map(
    ({ role, conditions }) => role === 'down' || conditions.some(({ effect }) => effect === 'frozen'),
  );
  const member = (number: number): WayPoint => ({ kind: 'member', number });
  const isCutFrom = (one: number, other: number): boolean =>
    cuts.some(({ target, peers }) => target === one && includes(peers, other));
  const hasManyMembers = members.length > 3;
  const links: Link[] = [];
  for (const i of members.keys()) {
    for (let j = i + 1; j < members.length; j++) {
      const state = isStopped[i] || isStopped[j] ? 'idle' : isCutFrom(i, j) || isCutFrom(j, i) ? 'cut' : 'up';
      const leads = members[i]!.role === 'leader' || members[j]!.role === 'leader';
      if (members.length <= MAX_LINKED || leads || state === 'cut')
        links.push({ from: member(i), to: member(j), state, isMinor: hasManyMembers && !leads });
    }
    const isCut = (client: number): boolean => cuts.some((cut) => cut.target === i && includes(cut.clients, client));
    for (let number = 0; number < clients; number++)
      links.push({
        from: { kind: 'client', number },
        to: member(i),
        state: isStopped[i] ? 'idle' : isCut(number) ? 'cut' : 'up',
        isMinor: hasManyMembers && members[i]!.role !== 'leader',
      });
  }
  return links;
}

/** The hosts that a fault makes unreachable from its target. */
interface Cut {
  readonly target: number;
  readonly peers: Hosts;
  readonly clients: Hosts;
}

type Hosts = 'all' | readonly number[];

const includes = (hosts: Hosts, host: number): boolean => hosts === 'all' || hosts.includes(host);

/** What a fault cuts off; empty if it cuts no link. */
function cutOf({ effect, member: target, peer, otherSide }: Condition): readonly Cut[] {
  if (effect === 'no-link') return [{ target, peers: [peer], clients: [] }];
  if (effect === 'no-clients') return [{ target, peers: [], clients: otherSide?.clients ?? 'all' }];
  if (otherSide !== undefined) return [{ target, peers: otherSide.members, clients: otherSide.clients }];
  return effect === 'no-peers' || effect === 'no-network'
    ? [{ target, peers: 'all', clients: effect === 'no-network' ? 'all' : [] }]
    : [];
}

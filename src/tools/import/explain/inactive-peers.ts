/*
 * Finds the peers that a leader has lost just before the logs end. After a peer's orderly shutdown, the leader at first logs only
 * that the peer "became inactive". That is too little to call the peer down, but enough to doubt the quorum (state.ts).
 */

import type { ImportedSources } from '../imported.ts';
import { firstIn, type Logged } from '../log/events.ts';

/** Members probe their peers every 5 s. If an older loss had lasted, later lines would show it. */
const RECENT_SEC = 10;

/** The names of the recently lost peers, except those that a later line or a scrape shows connected. */
export function inactivePeers(
  { cast, incident, membership }: ImportedSources,
  leader: string | undefined,
): readonly string[] {
  const { events, span } = incident;
  if (leader === undefined || span === undefined) return [];

  // Of the lines about a lost peer, only this one has a counterpart for the peer's return.
  const losses = events
    .by(leader, 'peer-lost')
    .filter(
      ({ message, hasTime, atSec }) =>
        hasTime && atSec >= span.toSec - RECENT_SEC && message.includes('became inactive'),
    );
  const connected = cast
    .filter(
      ({ id = '', member }) => membership.connectedIds.has(id) || member?.now.value('etcd_server_has_leader') === 1,
    )
    .map(({ name }) => name);
  const isBack = ({ other = '', atSec }: Logged): boolean =>
    connected.includes(other) ||
    [events.about(other, 'peer-back'), events.by(other, 'peer-back')].some((lines) => firstIn(lines, atSec));
  return [...new Set(losses.filter((loss) => !isBack(loss)).flatMap(({ other }) => other ?? []))];
}

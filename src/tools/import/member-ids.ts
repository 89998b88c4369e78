/* Finds the member ids in a parsed input, such as a scrape or a log. They include those of learners and removed members. */

import type { ParsedInput } from './parsed-input.ts';

/** The id of the member that an input comes from, or that it describes. */
export function ownIdOf(input: ParsedInput): string | undefined {
  if (input.kind === 'member-scrape') return input.samples.label('etcd_server_id', 'server_id');
  return ('memberId' in input && input.memberId) || undefined;
}

/** The ids of the members that an input mentions as peers or leaders. */
export function mentionedIn(input: ParsedInput): readonly string[] {
  return [...new Set(mentionsIn(input))].filter((id): id is string => id !== undefined && /^[0-9a-f]{2,}$/.test(id));
}

export function idsIn(input: ParsedInput): readonly string[] {
  return [ownIdOf(input) ?? [], mentionedIn(input)].flat();
}

function mentionsIn(input: ParsedInput): readonly (string | undefined)[] {
  switch (input.kind) {
    case 'member-scrape': {
      const { samples } = input;
      const peers = [...samples.series('etcd_network_active_peers'), ...samples.series('etcd_network_known_peers')];
      return [
        ...peers.filter(({ labels }) => labels['Remote'] !== labels['Local']).map(({ labels }) => labels['Remote']),
        ...samples.series('etcd_network_peer_round_trip_time_seconds_bucket').map(({ labels }) => labels['To']),
      ];
    }
    case 'member-status':
      return [input.leaderId];
    case 'member-log':
    case 'log-lines': {
      const ids = new Set<string | undefined>();
      for (const { other, former } of input.events) ids.add(other).add(former);
      return [...ids];
    }
    default:
      return [];
  }
}

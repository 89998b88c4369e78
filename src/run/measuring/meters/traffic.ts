import { sum } from 'd3-array';
import type { Member } from '../../../model/etcd/index.ts';
import type { MemberSummary } from '../../result.ts';
import { STATUS_POLL } from '../request-tracker.ts';
import { sinceStart } from './meter.ts';

type Totals = Omit<MemberSummary, 'name' | 'role'>;

/** What each member received and sent. */
export const traffic = sinceStart(
  ({ members }) => members.map((member) => ({ name: member.name, role: member.role, totals: totals(member) })),
  ({ record, members }, before, now) => {
    members.push(...now.map(({ name, role, totals }, i) => ({ name, role, ...difference(totals, before[i]!.totals) })));
    const requests = members.map((member) => requestCount(member.requests));
    const all = sum(requests);
    for (const [i, { name }] of members.entries()) {
      if (all > 0) record(`request_share_${name}`, 'ratio', requests[i]! / all);
    }
    record(
      'peer_sent',
      'bytes',
      sum(members, ({ peerSentBytes }) => peerSentBytes),
    );
  },
);

/** Calls that users sent: all except the polls for status, which balancers send. */
export function requestCount(requests: Readonly<Record<string, number>>): number {
  return Object.entries(requests).reduce((sum, [kind, count]) => (kind === STATUS_POLL ? sum : sum + count), 0);
}

function difference(now: Totals, before: Totals): Totals {
  const requests = Object.entries(now.requests)
    .map(([kind, count]): [string, number] => [kind, count - (before.requests[kind] ?? 0)])
    .filter(([, count]) => count > 0);
  return {
    requests: Object.fromEntries(requests),
    clientReceivedBytes: now.clientReceivedBytes - before.clientReceivedBytes,
    clientSentBytes: now.clientSentBytes - before.clientSentBytes,
    peerReceivedBytes: now.peerReceivedBytes - before.peerReceivedBytes,
    peerSentBytes: now.peerSentBytes - before.peerSentBytes,
  };
}

/** Sums over all `incarnations`: each process of a member has its own metrics, which begin at 0. */
function totals({ incarnations }: Member): Totals {
  const requests: Record<string, number> = {};
  const sums = { clientReceivedBytes: 0, clientSentBytes: 0, peerReceivedBytes: 0, peerSentBytes: 0 };
  for (const metrics of incarnations) {
    for (const [kind, count] of Object.entries(metrics.received.counts())) {
      requests[kind] = (requests[kind] ?? 0) + count;
    }
    sums.clientReceivedBytes += metrics.clientReceivedBytes.value;
    sums.clientSentBytes += metrics.clientSentBytes.value;
    sums.peerReceivedBytes += metrics.peerReceivedBytes.total();
    sums.peerSentBytes += metrics.peerSentBytes.total();
  }
  return { requests: Object.fromEntries(Object.entries(requests).sort(([a], [b]) => (a < b ? -1 : 1))), ...sums };
}

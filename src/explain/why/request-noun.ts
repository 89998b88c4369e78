import type { RequestKind } from '../../model/api/request.ts';
import type { Recording } from '../../run/recording/recording.ts';

/** A recording stores a range request as a `read` or a `stale read`. */
type RecordedKind = Exclude<RequestKind, 'range'> | 'read' | 'stale read';

const NOUNS: Readonly<Record<RecordedKind, string>> = {
  read: 'read',
  'stale read': 'stale read',
  put: 'write',
  txn: 'write',
  'delete-range': 'delete',
  compact: 'compaction',
  'lease-grant': 'lease grant',
  'lease-revoke': 'lease revocation',
  'lease-keep-alive': 'lease keep-alive',
  'lease-time-to-live': 'lease TTL request',
  status: 'status request',
  'move-leader': 'leadership transfer',
};

/** What charts and explanations call a row of the recording's request table: `write`, `status request`. */
export function nounOfRequest({ requests }: Recording, row: number): string {
  return NOUNS[requests.kinds[requests.columns.kind[row]!] as RecordedKind] ?? 'request';
}

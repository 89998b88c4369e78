import type { TxnRequest } from '../api/index.ts';
import type { MemberMetrics } from './metrics.ts';
import type { Command } from './proposals.ts';
import type { Applied } from './storage/results.ts';

/** What `etcd_server_apply_duration_seconds` calls a command. Source: etcd server/etcdserver/apply (Dispatch). */
export const APPLIED_AS: Readonly<Record<Command['kind'], string>> = {
  put: 'Put',
  'delete-range': 'DeleteRange',
  txn: 'Txn',
  compact: 'Compaction',
  'lease-grant': 'LeaseGrant',
  'lease-revoke': 'LeaseRevoke',
  'lease-checkpoint': 'LeaseCheckpoint',
  alarm: 'Alarm',
};

type ChangeMetrics = Pick<MemberMetrics, 'putTotal' | 'putBytes' | 'rangeTotal' | 'deleteTotal' | 'txnTotal'>;

/**
 * Counts what a request did to the store. The operations of a transaction count one by one, and the transaction itself only if it
 * had more than one.
 *
 * Source: etcd server/storage/mvcc/metrics_txn.go.
 */
export function countOperations(
  metrics: ChangeMetrics,
  kind: TxnRequest['kind'] | 'put' | 'delete-range',
  { response, events }: Applied,
): void {
  for (let i = 0; i < events.length; i++) {
    const { type, kv } = events[i]!;
    if (type === 'put') metrics.putBytes.value += kv.key.length + kv.value.sizeBytes;
  }
  if (kind === 'put') metrics.putTotal.add();
  else if (kind === 'delete-range') metrics.deleteTotal.add();
  else if (response.kind === 'txn') {
    if (response.responses.length > 1) metrics.txnTotal.add();
    for (const { kind: operation } of response.responses) {
      if (operation === 'put') metrics.putTotal.add();
      else if (operation === 'range') metrics.rangeTotal.add();
      else metrics.deleteTotal.add();
    }
  }
}

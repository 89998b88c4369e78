import type { PutRequest, TxnRequest } from '../api/index.ts';
import type { ProcessContext } from './context.ts';
import type { Command } from './proposals.ts';

/** What etcd charges for a put in addition to its key and value, and what it charges for a lease. Source: storage/quota.go. */
const KEY_OVERHEAD_BYTES = 256;
const LEASE_BYTES = 64;

/**
 * --quota-backend-bytes: whether the database may grow.
 *
 * Each member checks the size of its own file, including free pages. Source: etcd, server/storage/quota.go.
 */
export class Quota {
  /** Switches the quota off, for example while a workload loads its initial data. */
  isIgnored = false;
  private readonly parts: Pick<ProcessContext, 'config' | 'file'>;

  constructor(parts: Pick<ProcessContext, 'config' | 'file'>) {
    this.parts = parts;
  }

  hasRoomFor(command: Command): boolean {
    const bytes = growthOf(command);
    return (
      bytes === 0 || this.isIgnored || this.parts.file.sizeBytes + bytes < this.parts.config.raft.quotaBackendBytes
    );
  }
}

/** How much a command counts against the quota; 0 if it is allowed even when there is no space. */
export function growthOf(command: Command): number {
  switch (command.kind) {
    case 'put':
      return putBytes(command);
    case 'txn':
      return Math.max(branchBytes(command.success), branchBytes(command.failure));
    case 'lease-grant':
      return LEASE_BYTES;
    default:
      return 0;
  }
}

function branchBytes(operations: TxnRequest['success']): number {
  let bytes = 0;
  for (const operation of operations) bytes += operation.kind === 'put' ? putBytes(operation) : 0;
  return bytes;
}

function putBytes({ key, value }: PutRequest): number {
  return KEY_OVERHEAD_BYTES + key.length + value.sizeBytes;
}

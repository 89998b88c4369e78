/*
 * Summarises the state of an etcd member as a bit mask of *traits*: yes/no facts such as "holds an expired lease"
 * (steering/traits.ts). `etcdsim check` counts them to steer its search towards rare states.
 */

import type { Member } from '../../model/etcd/index.ts';
import type { MemberProcess } from '../../model/etcd/member-process.ts';
import { PortStatus } from '../core/port-status.ts';
import type { MemberView } from '../steering/situations.ts';
import { APPLICATION } from '../steering/traits.ts';

/** @returns undefined while the member is down */
export function viewOfMember(member: Member, nowUs: number): MemberView | undefined {
  const { name, process, appliedIndex } = member;
  if (process === undefined) return undefined;
  const raft = new PortStatus(process.parts.driver.raw.raft);
  const applicationTraits = processTraits(process) | storeTraits(process, nowUs);
  const compacting = member.database.isCompacting ? APPLICATION.compactingStore : 0;
  return { name, raft, appliedIndex, applicationTraits: applicationTraits | compacting };
}

function processTraits(process: MemberProcess): number {
  const { proposals, reads } = process.parts;
  let traits = 0;
  if (process.isReplaying) traits |= APPLICATION.replaying;
  if (process.isStopping) traits |= APPLICATION.stopping;
  if (proposals.pendingCount > 0) traits |= APPLICATION.proposing;
  if (reads.isBusy) traits |= APPLICATION.reading;
  return traits;
}

function storeTraits({ parts }: MemberProcess, nowUs: number): number {
  const { lessor, watches, store, backend, applier } = parts;
  let traits = 0;
  if (lessor.leaseCount > 0) traits |= APPLICATION.leases;
  if (lessor.hasExpired(nowUs)) traits |= APPLICATION.expiredLease;
  if (watches.hub.watcherCount > 0) traits |= APPLICATION.watchers;
  if (watches.hub.unsyncedCount > 0) traits |= APPLICATION.lateWatcher;
  if (watches.hub.hasFutureWatcher) traits |= APPLICATION.earlyWatcher;
  if (store.compactRevision > 0) traits |= APPLICATION.compactedStore;
  if (backend.locked) traits |= APPLICATION.lockedBackend;
  if (applier.alarms.length > 0) traits |= APPLICATION.alarm;
  return traits;
}

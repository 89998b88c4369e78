import {
  type ErrorResponse,
  ETCD_ERRORS,
  type KeyValue,
  NO_VALUE,
  type TxnOperation,
  type WatchEvent,
} from '../../model/api/index.ts';
import type { Command, Proposal } from '../../model/etcd/proposals.ts';
import type { Entry } from '../../model/raft/types.ts';
import { branchTaken, type EtcdState, WITH_REVISIONS } from '../history/etcd-state.ts';
import { executeUnanswered } from '../history/execute.ts';
import { PersistentMap } from '../history/persistent-map.ts';

/** The state that etcd must have after a prefix of the log. Immutable. */
export interface ReplayedState {
  readonly store: EtcdState;
  readonly compactRevision: number;
  readonly leases: readonly number[];
  /** The members whose database is full. */
  readonly alarms: readonly number[];
}

export interface ReplayedEntry extends Proposal, Pick<Entry, 'index' | 'term'> {
  /** When the first member applied it. */
  readonly atUs: number;
  /** The error with which the command must fail; undefined if it succeeds. */
  readonly error: ErrorResponse | undefined;
}

/**
 * The committed log, executed by the checker's own model of etcd's API.
 *
 * It shows which writes without a response took effect, and in which order, so that a history can be judged without a search.
 */
export class ReplayedLog {
  /** The entries with a command: no empty ones, and no configuration changes. */
  readonly entries: ReplayedEntry[] = [];
  /** `states[i]` is the state before `entries[i]`. The last is the present one. */
  readonly states: ReplayedState[] = [
    {
      store: { revision: 1, keys: new PersistentMap(), before: undefined },
      compactRevision: 0,
      leases: [],
      alarms: [],
    },
  ];
  /** The watch events of all entries, in the order of their revisions. */
  readonly events: WatchEvent[] = [];
  private lastIndex = 0;

  get state(): ReplayedState {
    return this.states.at(-1)!;
  }

  /** Executes an entry when the first member applies it; later calls for its index are ignored. */
  add({ index, term, type, data }: Entry, atUs: number): void {
    if (index <= this.lastIndex) return;
    this.lastIndex = index;
    if (type !== 'EntryNormal' || data === undefined) return;
    const { member, sequence, command } = data as Proposal;
    const { state } = this;
    const error = refusalOf(command, state);
    const next = error === undefined ? execute(command, state) : state;
    this.entries.push({ member, sequence, command, index, term, atUs, error });
    this.states.push(next);
    if (next.store !== state.store) this.events.push(...changesBetween(state.store, next.store));
  }
}

/** The error that a request must get in this state. */
export function refusalOf(request: Command | TxnOperation, state: ReplayedState): ErrorResponse | undefined {
  const { store, compactRevision, leases, alarms } = state;
  if (alarms.length > 0 && needsSpace(request)) return ETCD_ERRORS.noSpace;
  switch (request.kind) {
    case 'range':
      if (!request.revision) return undefined;
      if (request.revision < compactRevision) return ETCD_ERRORS.compacted;
      return request.revision > store.revision ? ETCD_ERRORS.futureRevision : undefined;
    case 'compact':
      if (request.revision <= compactRevision) return ETCD_ERRORS.compacted;
      return request.revision > store.revision ? ETCD_ERRORS.futureRevision : undefined;
    case 'txn':
      return (branchTaken(store, request) ? request.success : request.failure)
        .map((each) => refusalOf(each, state))
        .find(Boolean);
    case 'put':
      return request.leaseId && !leases.includes(request.leaseId) ? ETCD_ERRORS.leaseNotFound : undefined;
    case 'lease-revoke':
      return leases.includes(request.leaseId) ? undefined : ETCD_ERRORS.leaseNotFound;
    case 'lease-grant':
      return leases.includes(request.leaseId) ? ETCD_ERRORS.leaseExists : undefined;
    case 'delete-range':
    case 'alarm':
    case 'lease-checkpoint':
      return undefined;
  }
}

function needsSpace(request: Command | TxnOperation): boolean {
  if (request.kind === 'txn') return [...request.success, ...request.failure].some(needsSpace);
  return request.kind === 'put' || request.kind === 'lease-grant';
}

/** The state after a command that succeeds. `executeUnanswered` applies a write without comparing it to any response. */
function execute(request: Command, state: ReplayedState): ReplayedState {
  switch (request.kind) {
    case 'put':
    case 'delete-range':
    case 'txn':
      return { ...state, store: executeUnanswered(state.store, { request }, WITH_REVISIONS) };
    case 'compact':
      return { ...state, compactRevision: request.revision };
    case 'lease-grant':
      return { ...state, leases: [...state.leases, request.leaseId] };
    case 'lease-revoke': {
      const leases = state.leases.filter((id) => id !== request.leaseId);
      return { ...state, leases, store: executeUnanswered(state.store, { request }, WITH_REVISIONS) };
    }
    case 'alarm': {
      const others = state.alarms.filter((member) => member !== request.member);
      return { ...state, alarms: request.isRaised ? [...others, request.member] : others };
    }
    case 'lease-checkpoint':
      return state;
  }
}

function changesBetween(before: EtcdState, { keys, revision: modRevision }: EtcdState): WatchEvent[] {
  const events: WatchEvent[] = [];
  keys.scan('', undefined, ({ key, kv }) => {
    if (kv.modRevision === modRevision) events.push({ type: 'put', kv, previous: before.keys.get(key)?.kv });
  });
  before.keys.scan('', undefined, ({ key, kv: previous }) => {
    if (keys.get(key) !== undefined) return;
    const kv: KeyValue = { key, value: NO_VALUE, createRevision: 0, modRevision, version: 0, leaseId: 0 };
    events.push({ type: 'delete', kv, previous });
  });
  return events;
}

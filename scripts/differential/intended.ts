/*
 * The differences between the simulated server and etcd that are intended. The differential test accepts these and no others,
 * and the table in docs/reference/accuracy.md is generated from this list.
 */

import { ALL_KEYS_END, ETCD_ERRORS, type TxnOperation } from '../../src/model/api/index.ts';
import { type FilledStep, isAtLeast37, type Observation } from './step.ts';

/** One field in which the two observations of a step differ. A side that lacks the field has `undefined`. */
export interface FieldDifference {
  /** Such as `outcome.kvs.0.version` or `watches.1.header.revision`. */
  readonly path: string;
  readonly simulated: unknown;
  readonly real: unknown;
}

export interface ComparedStep extends FilledStep {
  readonly simulated: Observation;
  readonly real: Observation;
}

/** The known state before a step. */
export interface Situation {
  /** Such as `3.6.17`. */
  readonly release: string;
  /** The store's current revision and its last compacted revision. */
  readonly current: number;
  readonly compacted: number;
}

export interface IntendedDifference {
  readonly what: string;
  readonly reason: string;
  /** Whether this intended difference explains a differing field. */
  readonly covers?: (field: FieldDifference, step: ComparedStep) => boolean;
  /** Whether to skip a step because it could trigger this difference. Used for differences that would make the two stores diverge. */
  readonly skips?: (step: FilledStep, situation: Situation) => boolean;
  /** Whether a step may have added extra entries to etcd's log. If so, both sides restart their index count. */
  readonly addsEntries?: (step: ComparedStep) => boolean;
}

export const INTENDED_DIFFERENCES: readonly IntendedDifference[] = [
  {
    what: 'The header of a simulated response names the leader.',
    reason: 'etcd has merged this field, but no release has it. Only the balancers that are built on it read it.',
    covers: ({ path, real }) => path.endsWith('header.leader') && real === undefined,
  },
  {
    what: "The response to MoveLeader has a header. etcd's has none.",
    reason: 'Every simulated response has one, so that no client needs a special case.',
    covers: ({ path }, { action, real: { outcome } }) =>
      action.kind === 'move-leader' && outcome?.kind === 'move-leader' && path.startsWith('outcome.header.'),
  },
  {
    what: "A request that is more than 512 KiB too large gets etcd's `request is too large` (or `duplicate key`, if it has one), not gRPC's `received message larger than max`.",
    reason:
      'Both refuse it before it is proposed, and no client retries either. One error lets reports name the flag to raise.',
    covers: (_, { simulated: { outcome: simulated }, real: { outcome: real } }) =>
      simulated?.kind === 'error' &&
      [ETCD_ERRORS.requestTooLarge.text, ETCD_ERRORS.duplicateKey.text].includes(simulated.text) &&
      real?.kind === 'error' &&
      real.text.startsWith('grpc: received message larger than max'),
  },
  {
    what: 'A lease that is granted without an id gets another id.',
    reason: "etcd derives the id from the member's id and the time.",
    covers: ({ path }, { action }) => action.kind === 'lease-grant' && !action.leaseId && path === 'outcome.leaseId',
  },
  {
    what: 'A lease that exists has another remaining time.',
    reason:
      'Times are not compared. A simulated follower does not ask the leader, and only knows that the lease exists.',
    covers: ({ path, simulated, real }, { action }) =>
      action.kind === 'lease-time-to-live' && path === 'outcome.ttlSec' && Number(simulated) > 0 && Number(real) > 0,
  },
  {
    what: 'A watch that is refused keeps its id, where etcd answers with the id -1.',
    reason:
      "clientv3 matches etcd's answer to its request by their order. The simulated client matches them by the id.",
    covers: ({ path, real }, { action }) => action.kind === 'watch-create' && path.endsWith('.watchId') && real === -1,
  },
  {
    what: 'A watch that starts at a compacted revision is forgotten at once. etcd keeps it until the client cancels it, and confirms that.',
    reason: 'clientv3 cancels such a watch at once, and hides the confirmation.',
    covers: ({ path, simulated }, { real: { watches } }) =>
      path === 'watches.2' &&
      simulated === undefined &&
      watches[1]?.kind === 'watch-canceled' &&
      watches[1].compactRevision > 0 &&
      watches[2]?.kind === 'watch-canceled',
  },
  {
    what: "etcd's log gets further entries when a member starts, and when a membership change is refused only as it is applied.",
    reason:
      'They change no key. The model has no names and URLs to publish, and refuses such a change before it is proposed.',
    addsEntries: ({ action, real }) =>
      action.kind === 'start' || (action.kind === 'change-members' && real.outcome?.kind === 'error'),
  },
  {
    what: 'A transaction that puts a key and deletes it with an open-ended range is refused with `duplicate key`. etcd executes it.',
    reason:
      'etcd refuses this for any other range: its check takes the end `\\0` for the lowest key. The simulated store relies on one write per key and revision.',
    skips: ({ action }) => action.kind === 'txn' && [action.success, action.failure].some(putsIntoOpenDelete),
  },
  {
    what: 'A transaction that writes, and reads a compacted or future revision, fails on all members. Before 3.7, etcd fails it only on the member that was asked.',
    reason:
      'This is a bug of etcd (issue 18667): the other members leave out the read and execute the writes, so their data differs from then on.',
    skips: ({ action }, situation) =>
      !isAtLeast37(situation.release) &&
      action.kind === 'txn' &&
      [action.success, action.failure].some((branch) => writesAndMisreads(branch, situation)),
  },
];

function putsIntoOpenDelete(branch: readonly TxnOperation[]): boolean {
  const openDeletes = branch.filter((each) => each.kind === 'delete-range' && each.rangeEnd === ALL_KEYS_END);
  return branch.some((put) => put.kind === 'put' && openDeletes.some(({ key }) => key <= put.key));
}

function writesAndMisreads(branch: readonly TxnOperation[], { current, compacted }: Situation): boolean {
  const revisions = branch.flatMap((each) => (each.kind === 'range' && each.revision ? [each.revision] : []));
  return branch.some(({ kind }) => kind !== 'range') && revisions.some((each) => each < compacted || each > current);
}

/*
 * Compares the checker with a brute-force search on histories with leases, compactions, errors and a watch.
 * The search uses the simulated store, which shares no code with the checker.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { RecordedOperation, RecordedWatch } from '../../../src/checking/index.ts';
import { ETCD_ERRORS, type Outcome, type Request, type WatchEvent } from '../../../src/model/api/index.ts';
import { MvccStore } from '../../../src/model/etcd/storage/index.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { isLinearizableByForce } from './brute-force.ts';
import { answerOf, put, range, remove } from './etcd-histories.ts';
import { verdictOf } from './legal-histories.ts';

const LEASE_ID = 7;
const TTL_SEC = 3600;
const WATCHED = { key: 'a' };
const GRANT: Request = { kind: 'lease-grant', leaseId: LEASE_ID, ttlSec: TTL_SEC };
const LAST_READ: Request = { kind: 'range', key: 'z' };

/** A store with one lease, which never expires, and the events of one watch. */
class Server {
  readonly events: WatchEvent[] = [];
  private readonly store = new MvccStore();
  private hasLease = false;

  answer(request: Request): Outcome {
    const next = this.store.revision + 1;
    const outcome = this.execute(request);
    if (this.store.revision === next)
      this.events.push(
        ...this.store.events({ start: 'a', end: 'b' }, next, next).map(({ type, kv }) => ({ type, kv })),
      );
    return outcome;
  }

  private execute(request: Request): Outcome {
    const { store } = this;
    const header = (revision: number) => ({ member: 'm1', revision, raftTerm: 2 });
    if (request.kind === 'compact') return store.compact(request.revision) ?? { kind: 'compact', header: header(0) };
    if (request.kind === 'lease-grant' && this.hasLease) return ETCD_ERRORS.leaseExists;
    if (request.kind !== 'lease-grant' && 'leaseId' in request && !this.hasLease) return ETCD_ERRORS.leaseNotFound;
    if (request.kind !== 'lease-grant' && request.kind !== 'lease-revoke') return answerOf(store, request);
    this.hasLease = request.kind === 'lease-grant';
    if (!this.hasLease) store.deleteKeysOf(LEASE_ID);
    return { kind: 'lease', header: header(store.revision), leaseId: LEASE_ID, ttlSec: TTL_SEC };
  }
}

const revision = fc.integer({ min: 1, max: 3 });
const step = fc.record({
  request: fc.oneof(
    put,
    put.map((each) => ({ ...each, leaseId: LEASE_ID })),
    remove,
    fc.tuple(range, revision).map(([each, revision]) => ({ ...each, revision })),
    revision.map((revision) => ({ kind: 'compact', revision })),
    fc.constantFrom(GRANT, { kind: 'lease-revoke', leaseId: LEASE_ID }),
  ) as fc.Arbitrary<Request>,
  lost: fc.constantFrom('no', 'no', 'done', 'not done'),
  /** Shifts the recorded time by this many steps, which may make the history illegal. */
  shift: fc.constantFrom(0, 0, 0, -2, 2),
});

it.each(SEEDS)(
  'the history checker agrees with a brute-force search on leases, compactions and watches (seed %i)',
  async (seed) => {
    const sometimes = new Sometimes('legal', 'illegal', 'illegal by the watch alone');
    const property = fc.property(fc.array(step, { minLength: 3, maxLength: 6 }), fc.nat(5), (steps, droppedEvent) => {
      const server = new Server();
      const operations: RecordedOperation[] = [];
      const call = (request: Request, atUs: number, lost = 'no'): void => {
        const answer = lost === 'not done' ? undefined : server.answer(request);
        // A refused grant or revocation may have had an earlier attempt, which the brute-force search does not model.
        const isKept = lost === 'no' && !(request.kind.startsWith('lease-') && answer?.kind === 'error');
        const outcome = isKept ? answer : ETCD_ERRORS.timeout;
        operations.push({ client: `c${atUs}`, request, invokedUs: atUs, returnedUs: atUs, outcome });
      };
      call(GRANT, 1);
      for (const [i, { request, lost, shift }] of steps.entries()) call(request, 100 + 10 * i + 12 * shift, lost);
      call(LAST_READ, 1000);

      const events = server.events.toSpliced(droppedEvent, 1);
      const lastRevision = Object(operations.at(-1)!.outcome).header.revision;
      const observations: RecordedWatch['observations'] = [
        { kind: 'events', atUs: 2000, revision: lastRevision, events },
        { kind: 'progress', atUs: 2000, revision: lastRevision },
      ];
      const watches = [{ client: 'w', name: 'w1', ...WATCHED, startRevision: 1, observations }];
      const isLegal = isLegalByForce(operations, events);
      const verdict = verdictOf({ operations, watches });
      expect(verdict === 'linearizable', verdict).toBe(isLegal);
      sometimes.saw(isLegal ? 'legal' : 'illegal');
      sometimes.saw(
        'illegal by the watch alone',
        !isLegal && verdictOf({ operations, watches: [] }) === 'linearizable',
      );
    });
    await fc.assert(property, { seed, numRuns: 600 });
    expect(sometimes.missing()).toEqual([]);
  },
);

function isLegalByForce(operations: readonly RecordedOperation[], events: readonly WatchEvent[]): boolean {
  const isLost = ({ outcome }: RecordedOperation): boolean => outcome === ETCD_ERRORS.timeout;
  const timed = operations.map((op) => ({ op, invoked: op.invokedUs, returned: isLost(op) ? Infinity : op.invokedUs }));
  return isLinearizableByForce(timed, (sequence) => {
    const server = new Server();
    return sequence.every((operation) => {
      const answer = server.answer(operation.request);
      if (operation.request === LAST_READ && JSON.stringify(server.events) !== JSON.stringify(events)) return false;
      return isLost(operation) || JSON.stringify(answer) === JSON.stringify(operation.outcome);
    });
  });
}

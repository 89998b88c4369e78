import type { ResponseHeader, WatchCreateRequest, WatchEvent, WatchResponse } from '../../../../src/model/api/index.ts';
import { ETCD_LIMITS } from '../../../../src/model/etcd/batch-limits.ts';
import { checkTxn, MvccStore, WatchHub } from '../../../../src/model/etcd/storage/index.ts';
import { inRange } from './model-store.ts';
import { type Write, withoutRevisions } from './operations.ts';

export interface Watch {
  readonly streamId: number;
  readonly create: WatchCreateRequest;
  /** The first revision that the watch should receive. */
  readonly start: number;
  readonly received: WatchEvent[];
  readonly batches: (readonly WatchEvent[])[];
  canceled: (WatchResponse & { readonly kind: 'watch-canceled' }) | undefined;
  open: boolean;
}

/** A store with its watch hub, a log of all writes, and clients that record the responses they receive. */
export class WatchedStore {
  readonly store = new MvccStore();
  readonly hub: WatchHub;
  /** All events so far, in order. */
  readonly written: WatchEvent[] = [];
  readonly watches: Watch[] = [];
  readonly progressed: { readonly streamId: number; readonly watchId: number; readonly revision: number }[] = [];
  readonly problems: string[] = [];

  /** Whether unsynced watchers are served immediately, and not only by a test's own `sync`. */
  private readonly syncsAtOnce: boolean;

  constructor(sync: 'at-once' | 'later') {
    this.syncsAtOnce = sync === 'at-once';
    const header = (revision: number): ResponseHeader => ({ member: 'm1', revision, raftTerm: 1 });
    const push = (streamId: number, response: WatchResponse): void => this.take(streamId, response);
    this.hub = new WatchHub({ history: this.store, header, push, limits: ETCD_LIMITS });
  }

  write(request: Write): readonly WatchEvent[] {
    const events = this.applyTo(this.store, request);
    this.hub.notify(this.store.revision, events);
    return events;
  }

  /** Applies writes on another member, and then restores this store from that member's snapshot. */
  jump(requests: readonly Write[], compactTo: number): void {
    const ahead = new MvccStore();
    ahead.restore(this.store.snapshot());
    for (const request of requests) this.applyTo(ahead, request);
    ahead.compact(Math.min(compactTo, ahead.revision));
    this.store.restore(ahead.snapshot());
    this.hub.restored();
    this.syncAtOnce();
  }

  create(streamId: number, create: WatchCreateRequest): Watch {
    const start = create.startRevision || this.store.revision + 1;
    const watch: Watch = { streamId, create, start, received: [], batches: [], canceled: undefined, open: false };
    this.watches.push(watch);
    this.hub.create(streamId, create);
    this.syncAtOnce();
    return watch;
  }

  closeStream(streamId: number): void {
    this.hub.closeStream(streamId);
    for (const watch of this.watches) if (watch.streamId === streamId) watch.open = false;
  }

  /** All events that the watch should receive, up to a revision. */
  wanted({ create, start }: Watch, upTo: number): WatchEvent[] {
    return this.written.filter(
      ({ kv }) => kv.modRevision >= start && kv.modRevision <= upTo && inRange(kv.key, create.key, create.rangeEnd),
    );
  }

  private syncAtOnce(): void {
    if (this.syncsAtOnce) while (this.hub.sync() > 0);
  }

  private applyTo(store: MvccStore, request: Write): readonly WatchEvent[] {
    const real = withoutRevisions(request);
    if (real.kind === 'txn' && checkTxn(real) !== undefined) return [];
    const { events } = store.apply(real);
    this.written.push(...events);
    return events;
  }

  private take(streamId: number, response: WatchResponse): void {
    const { watchId, header } = response;
    if (response.kind === 'watch-progress') {
      this.progressed.push({ streamId, watchId, revision: header.revision });
      for (const watch of this.watches) {
        if (!watch.open || watch.streamId !== streamId || (watchId !== -1 && watch.create.watchId !== watchId))
          continue;
        if (this.wanted(watch, header.revision).length !== watch.received.length) this.problems.push('false progress');
      }
      return;
    }
    const watch = this.watches.findLast((one) => one.streamId === streamId && one.create.watchId === watchId);
    if (watch === undefined) {
      this.problems.push('response to nobody');
    } else if (response.kind === 'watch-created') {
      watch.open = true;
    } else if (!watch.open) {
      this.problems.push(`${response.kind} on a closed watch`);
    } else if (response.kind === 'watch-canceled') {
      watch.open = false;
      watch.canceled = response;
    } else {
      this.batch(watch, response.events, header.revision);
    }
  }

  private batch(watch: Watch, events: readonly WatchEvent[], revision: number): void {
    const first = events[0];
    const last = events.at(-1);
    if (first === undefined || last === undefined) {
      this.problems.push('empty batch');
      return;
    }
    if (last.kv.modRevision > revision) this.problems.push('header behind its events');
    const whole = this.wanted(watch, last.kv.modRevision).slice(watch.received.length);
    const same =
      whole.length === events.length &&
      whole.every(({ type, kv, previous }, i) => {
        const event = events[i]!;
        const known = kv.modRevision - 1 >= this.store.compactRevision;
        const before = event.previous === previous || (event.previous === undefined && !known);
        return event.type === type && event.kv === kv && (watch.create.previousKv ? before : !event.previous);
      });
    if (!same) this.problems.push(`batch up to ${last.kv.modRevision} is not what was written`);
    watch.batches.push(events);
    watch.received.push(...events);
  }
}

/*
 * A watch stream to one real member, for the differential test. It detects, without a timer, when the member has sent everything.
 *
 * etcd queues two kinds of responses separately, and each queue keeps its order. So each has its own marker:
 * - Requests are handled one by one. A *fence* is a watch of an empty range: once it is refused, all earlier requests are handled.
 * - A *probe* watches the marker key from a past revision. etcd serves it together with all watchers that are behind, and its
 *   response queues up after the events of earlier writes.
 */

import type { Client, ServiceError } from '@grpc/grpc-js';
import type { ErrorResponse, WatchRequest, WatchResponse } from '../../src/model/api/index.ts';
import { TrialFailed } from '../../src/tools/verify/real/clock.ts';
import { errorOf, eventOf, headerOf, openStream, type Reply } from '../../src/tools/verify/real/etcd-grpc.ts';

/** Written once before each sequence. It sorts before all keys that sequences use. */
export const MARKER_KEY = 'a';
const FIRST_PROBE_ID = 1_000_000;
const PATIENCE_MS = 20_000;

interface RealWatchesParts {
  readonly connection: Client;
  /** The members' names by their ids. */
  readonly names: ReadonlyMap<string, string>;
  readonly markerRevision: number;
  readonly received: (response: WatchResponse | ErrorResponse) => void;
}

export class RealWatches {
  hasEnded = false;
  private readonly parts: RealWatchesParts;
  private readonly stream: ReturnType<typeof openStream>;
  private nextProbeId = FIRST_PROBE_ID;
  /** Watches that etcd has cancelled because of a compaction. It keeps them until the client cancels them too, as clientv3 does. */
  private readonly compacted: number[] = [];
  /** The awaited response. It is passed on to `received` unless it belongs to a marker. */
  private awaited: { readonly is: (reply: Reply) => boolean; readonly isMarker: boolean; done(): void } | undefined;

  constructor(parts: RealWatchesParts) {
    this.parts = parts;
    this.stream = openStream(parts.connection, 'Watch', false);
    this.stream.on('data', (reply: Reply) => this.receive(reply));
    this.stream.on('error', (error: ServiceError) => {
      if (!this.hasEnded) parts.received(errorOf(error));
      this.hasEnded = true;
      this.awaited?.done();
    });
  }

  /** Sends a request, and waits until the member has handled it. A watch that begins in the past has then caught up. */
  async send(request: WatchRequest): Promise<void> {
    if (request.kind === 'watch-create') {
      await this.exchange({ create: request.create }, { is: ({ created }) => created, isMarker: false });
      if (request.create.startRevision) await this.probe();
      return;
    }
    if (!this.hasEnded) this.stream.write(request.kind === 'watch-cancel' ? { cancel: request } : { progress: {} });
    await this.fence();
  }

  /** Waits for the events of all writes that the member has applied. */
  async flush(): Promise<void> {
    // The responses to watchers that are served together have no order, so some may follow the first probe's.
    await this.probe();
    await this.probe();
  }

  /** Cancels the watches that a compaction has ended, and waits for the confirmations. */
  async cancelCompacted(): Promise<void> {
    for (const watchId of this.compacted.splice(0)) await this.send({ kind: 'watch-cancel', watchId });
  }

  close(): void {
    this.hasEnded = true;
    this.stream.cancel();
  }

  private async probe(): Promise<void> {
    const watchId = this.nextProbeId++;
    const create = { watchId, key: MARKER_KEY, startRevision: this.parts.markerRevision };
    const is = (reply: Reply): boolean => Number(reply.watchId) === watchId && !reply.created;
    await this.exchange({ create }, { is, isMarker: true });
    if (!this.hasEnded) this.stream.write({ cancel: { watchId } });
  }

  private fence(): Promise<void> {
    return this.exchange(
      { create: { key: 'b', rangeEnd: 'a' } },
      { is: ({ created, canceled }) => created && canceled, isMarker: true },
    );
  }

  private exchange(request: object, response: { is(reply: Reply): boolean; isMarker: boolean }): Promise<void> {
    if (this.hasEnded) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new TrialFailed('a watch stream does not respond')), PATIENCE_MS);
      const done = (): void => {
        clearTimeout(timer);
        this.awaited = undefined;
        resolve();
      };
      this.awaited = { ...response, done };
      this.stream.write(request);
    });
  }

  private receive(reply: Reply): void {
    const awaited = this.awaited?.is(reply) ? this.awaited : undefined;
    awaited?.done();
    const watchId = Number(reply.watchId);
    if (this.hasEnded || awaited?.isMarker || watchId >= FIRST_PROBE_ID) return;

    const { names, received } = this.parts;
    const header = headerOf(reply, names);
    const compactRevision = Number(reply.compactRevision);
    if (reply.created) received({ kind: 'watch-created', watchId, header });
    if (reply.canceled) received({ kind: 'watch-canceled', watchId, header, compactRevision, reason: reply.reason });
    if (reply.events.length > 0) received({ kind: 'watch-events', watchId, header, events: reply.events.map(eventOf) });
    else if (!reply.created && !reply.canceled) received({ kind: 'watch-progress', watchId, header });
    if (compactRevision > 0) this.compacted.push(watchId);
  }
}

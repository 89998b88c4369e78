import type { Process, Simulator } from '../../../engine/index.ts';
import { type KeyValue, type Outcome, prefixRangeEnd, type Request } from '../../api/index.ts';
import { prefixOf } from './resource-keys.ts';
import { CACHE_LIST_LIMIT } from './timing.ts';

/** What to list. */
export interface Listing {
  /** The name of the apiserver's etcd client, which is that of the resource. */
  readonly client: string;
  /** Objects per page; 0: all at once. */
  readonly limit: number;
  readonly namespace?: string | undefined;
  /** Default: the newest. */
  readonly revision?: number;
}

/** After a member has refused RangeStream, it is not tried for this long. Source: apiserver/pkg/storage/feature (rangeStreamRecheckInterval). */
const RECHECK_US = 600_000_000;

/** How an apiserver lists in etcd: page by page, or with RangeStream. Source: apiserver/pkg/storage/etcd3 (store.go, watcher.go). */
export class Lists {
  private readonly simulator: Simulator;
  /** The time from which RangeStream may be tried; infinite if the Kubernetes release never uses it. */
  private streamsFromUs: number;

  /** @param streams whether the release tries RangeStream */
  constructor(simulator: Simulator, streams: boolean) {
    this.simulator = simulator;
    this.streamsFromUs = streams ? 0 : Number.POSITIVE_INFINITY;
  }

  /**
   * @param take gets the objects of each page
   * @returns the revision of the list; undefined if a request has failed
   */
  *read(
    listing: Listing,
    send: (request: Request) => Process<Outcome>,
    take?: (kvs: readonly KeyValue[]) => void,
  ): Process<number | undefined> {
    const { client, limit, namespace } = listing;
    let { revision } = listing;
    let key = prefixOf(client) + (namespace === undefined ? '' : `${namespace}/`);
    const rangeEnd = prefixRangeEnd(key);
    for (;;) {
      const streams = this.simulator.nowUs >= this.streamsFromUs;
      // A watch cache takes everything in one stream. Other callers still ask for pages.
      const paging = streams ? { streamed: true, limit: limit === CACHE_LIST_LIMIT ? 0 : limit } : { limit };
      const page = yield* send({
        kind: 'range',
        key,
        rangeEnd,
        ...paging,
        ...(revision !== undefined && { revision }),
      });
      if (page.kind === 'error' && page.code === 'Unimplemented') {
        this.streamsFromUs = this.simulator.nowUs + RECHECK_US;
        continue;
      }
      if (page.kind !== 'range') return undefined;
      revision ??= page.header.revision;
      take?.(page.kvs);
      if (!page.more) return revision;
      key = `${page.kvs.at(-1)!.key}\0`;
    }
  }
}

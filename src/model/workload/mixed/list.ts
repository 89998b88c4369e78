/* The `list` operation of the `mixed` workload, whose paging a watch that lists first uses too. */

import type { Process } from '../../../engine/index.ts';
import { prefixRangeEnd, type RangeRequest } from '../../api/index.ts';
import type { EtcdClient } from '../../client/index.ts';
import { CONSISTENCY, KEY_OPTIONS } from './keys.ts';
import { operation, type StreamEnv } from './operation.ts';

export const PAGE_LIMIT = {
  type: 'whole-number',
  min: 0,
  max: 1e7,
  default: 0,
  help: 'maximum keys per page; 0: all at once',
} as const;

interface Listing extends Pick<RangeRequest, 'limit' | 'serializable' | 'countOnly' | 'keysOnly'> {
  /** Is asked before each page after the first. The list is given up if it returns false. */
  readonly goesOn: () => boolean;
}

/**
 * Reads all keys with the stream's prefix, page by page at one revision.
 * Source: Kubernetes, apiserver/pkg/storage/etcd3/store.go (GetList).
 *
 * @returns undefined if a page has failed, or if the list was given up
 */
export function* listPrefix(
  { prefix, call }: StreamEnv,
  client: EtcdClient,
  { goesOn, ...request }: Listing,
): Process<{ readonly keys: number; readonly revision: number } | undefined> {
  const rangeEnd = prefixRangeEnd(prefix);
  let key = prefix;
  let revision = 0;
  let keys = 0;
  do {
    const page = yield* call(client, 'list', { kind: 'range', ...request, key, rangeEnd, revision });
    if (page.kind !== 'range') return undefined;
    const last = page.kvs.at(-1);
    keys += last === undefined ? page.count : page.kvs.length;
    revision ||= page.header.revision;
    if (!page.more || last === undefined) return { keys, revision };
    key = `${last.key}\0`;
  } while (goesOn());
  return undefined;
}

/** A list chooses no key, so it has all key options but `order`. */
const { order, ...LISTED_KEYS } = KEY_OPTIONS;

export const list = operation({
  name: 'list',
  summary: 'reads all keys with the prefix, paginated if there is a limit; all pages are read at the same revision',
  options: {
    ...LISTED_KEYS,
    consistency: CONSISTENCY,
    limit: PAGE_LIMIT,
    returns: {
      type: 'one-of',
      words: ['values', 'keys', 'count'],
      default: 'values',
      help: 'what etcd sends: keys with their values, only keys, or only the count',
    },
  },
  keyUse: 'lists',
  begin(env, { consistency, limit, returns }) {
    const listing: Listing = {
      serializable: consistency === 'serializable',
      limit,
      countOnly: returns === 'count',
      keysOnly: returns === 'keys',
      goesOn() {
        env.record.count('further_pages');
        return true;
      },
    };
    return function* (client) {
      const listed = yield* listPrefix(env, client, listing);
      if (listed !== undefined) env.observe(`listed_keys_${env.name}`, 'count', listed.keys);
      return listed !== undefined;
    };
  },
});

import { sum } from 'd3-array';
import { groupBy } from '../../../engine/index.js';
import { DEFRAGMENTATION_BATCH } from '../../../model/etcd/database/database-file.js';
import { CPU_COSTS } from '../../../scenario/cluster.js';
import { durationText } from '../../../words/duration.js';
import { assumed, derived, plain, read } from '../annotated.js';
import type { MeasuredMember } from '../members.js';
import { FSYNC } from './disk.js';
import type { WrittenStream } from './requests.js';

export const SIZE = 'etcd_mvcc_db_total_size_in_bytes';
const IN_USE = 'etcd_mvcc_db_total_size_in_use_in_bytes';
const KEYS = 'etcd_debugging_mvcc_keys_total';

/** Minimum database size to prefill. */
const MIN_BYTES = 1e6;

/** Approximate overhead of one version of a key. */
const VERSION_BYTES = 200;

/** If the requests' own keys fill the database, this share is left for others. */
const MIN_SHARE = 0.05;

/**
 * The scenario's `cluster.prefill`: what the database needs, besides the workload's keys, to be as large as that of the largest
 * real member. Members are about equally large, unless some were defragmented.
 *
 * @param streams the workload's, each of which adds its own keys to the database
 */
export function databaseOf(members: readonly MeasuredMember[], streams: readonly WrittenStream[], quotaBytes: number) {
  const largest = members.map(contentOf).reduce((a, b) => (b.bytes > a.bytes ? b : a));
  const { keys, history: fullHistory, source } = largest;
  // Space may have been freed since the alarm.
  const isAtQuota = members.some(isFull) && (largest.bytes === 0 || Math.abs(largest.bytes / quotaBytes - 1) < 0.1);
  const bytes = isAtQuota ? 1.005 * quotaBytes : largest.bytes;
  const used = largest.usedBytes || bytes;
  if (bytes < MIN_BYTES) return bytes === 0 ? undefined : read(undefined, source);
  const size = `${Number((bytes / 1e6).toPrecision(3))}MB`;
  const ofStreams = contentWrittenBy(streams);
  const othersBytes = Math.max(used - ofStreams.bytes, MIN_SHARE * used);
  const othersKeys = Math.max(Math.round((keys ?? bytes / 10_000) - ofStreams.keys), 1);
  const maxHistory = Math.floor(othersBytes / VERSION_BYTES / 2) - othersKeys;
  const history = Math.min(fullHistory, Math.max(maxHistory, 0));
  return {
    size: isAtQuota ? derived(size, 'the quota, since there is the alarm NOSPACE') : read(size, source),
    free: derived(
      Number(Math.max(1 - othersBytes / bytes, 0).toFixed(2)),
      `the size in use, without the keys of the requests below`,
    ),
    keys:
      keys === undefined
        ? assumed(othersKeys, '10 kB for each key')
        : derived(othersKeys, `${KEYS}, without those of the requests`),
    history: history > 0 ? derived(history, 'revisions since the last compaction') : undefined,
  };
}

/** Whether a status or a log has the alarm NOSPACE. */
export function isFull({ status, logs }: MeasuredMember): boolean {
  const isLogged = logs.some(({ events }) => events.some(({ kind }) => kind === 'no-space'));
  return status === undefined ? isLogged : status.errors.some((error) => error.includes('NOSPACE'));
}

/** What a member's database has. */
export function contentOf({ now, status, logs }: MeasuredMember) {
  const stated = status ?? logs.flatMap(({ database, source }) => (database ? [{ ...database, source }] : [])).at(-1);
  const bytes = now.value(SIZE) ?? stated?.sizeBytes ?? 0;
  const revision = now.value('etcd_debugging_mvcc_current_revision') ?? 0;
  const compacted = Math.max(now.value('etcd_debugging_mvcc_compact_revision') ?? 0, 0);
  return {
    bytes,
    /** Without the pages that compactions have freed. */
    usedBytes: now.value(IN_USE) || stated?.inUseBytes || bytes,
    keys: now.value(KEYS),
    /** Older versions of keys. */
    history: Math.max(revision - compacted, 0),
    source: now.has(SIZE) ? SIZE : (stated?.source ?? ''),
  };
}

/** What streams write before the first request. Those with the same prefix share their keys. */
function contentWrittenBy(streams: readonly WrittenStream[]): { readonly keys: number; readonly bytes: number } {
  const contents = [...groupBy(streams, ({ prefix }) => prefix).values()].map((alike) => {
    const keys = Math.max(0, ...alike.map((stream) => Number(plain(stream['keys']) ?? 0)));
    const valueBytes = Math.max(0, ...alike.map((stream) => bytesIn(String(plain(stream['value-size']) ?? 0))));
    return { keys, bytes: keys * (valueBytes + VERSION_BYTES) };
  });
  return { keys: sum(contents, ({ keys }) => keys), bytes: sum(contents, ({ bytes }) => bytes) };
}

/** Sizes are written as `1554B` or `1kB` here. */
const bytesIn = (size: string): number => Number.parseFloat(size) * (size.endsWith('kB') ? 1000 : 1);

const DEFRAG_DURATION = 'etcd_disk_backend_defrag_duration_seconds';

/** What copying the database costs a member, for the section `cpu.costs`. */
type CopyCosts = Readonly<Record<'copy' | 'copy-byte', unknown>>;

/**
 * The costs with which a defragmentation lasts as long as those that the member has had. One that has had none is assumed to be like
 * the others.
 *
 * @returns by the names of the members; empty if there was no defragmentation since they started
 */
export function copyCosts(members: readonly MeasuredMember[]): ReadonlyMap<string, CopyCosts> {
  const own = new Map(members.flatMap((member) => [[member.name, ownCosts(member)] as const]));
  const fallback = [...own.values()].find((costs) => costs !== undefined);
  if (fallback === undefined) return new Map();
  return new Map([...own].map(([name, costs]) => [name, costs ?? fallback]));
}

function ownCosts(member: MeasuredMember): CopyCosts | undefined {
  const { now } = member;
  const { usedBytes, keys = 0, history } = contentOf(member);
  const defragCount = now.value(`${DEFRAG_DURATION}_count`) ?? 0;
  if (defragCount === 0 || usedBytes === 0) return undefined;
  const tookUs = ((now.value(`${DEFRAG_DURATION}_sum`) ?? 0) * 1e6) / defragCount;
  const versions = keys + history;
  const fsyncUs = ((now.value(`${FSYNC}_sum`) ?? 0) * 1e6) / Math.max(now.value(`${FSYNC}_count`) ?? 0, 1);
  // After each batch, the file is flushed twice.
  const copyingUs = Math.max(tookUs - 2 * Math.ceil(versions / DEFRAGMENTATION_BATCH) * fsyncUs, 0);
  const { copyUs, copyByteUs } = CPU_COSTS;
  const slowness = copyingUs / (versions * copyUs + usedBytes * copyByteUs);
  return {
    copy: derived(`${rounded(copyUs * slowness)}us`, `${DEFRAG_DURATION}: ${durationText(tookUs)}`),
    'copy-byte': `${rounded(copyByteUs * 1000 * slowness)}ns`,
  };
}

const rounded = (value: number): number => Number(value.toPrecision(3));

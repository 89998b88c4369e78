/*
 * Derives two settings of an imported cluster's scenario: the initial content of the database, and the cost of defragmenting
 * it.
 *
 * `member.now` is a member's latest scrape. A *stream* is one kind of request in the scenario's workload. `read`, `derived` and
 * `assumed` attach a note to a value, which becomes a comment in the scenario file.
 */

import { sum } from 'd3-array';
import { DEFRAGMENTATION_BATCH } from '../../../model/etcd/database/database-file.ts';
import { CPU_COSTS } from '../../../scenario/cluster.ts';
import { durationText } from '../../../words/duration.ts';
import { assumed, derived, plain, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { FSYNC } from '../samples.ts';
import type { WrittenStream } from './requests.ts';

export const SIZE = 'etcd_mvcc_db_total_size_in_bytes';
const IN_USE = 'etcd_mvcc_db_total_size_in_use_in_bytes';
const KEYS = 'etcd_debugging_mvcc_keys_total';

/** Minimum database size to prefill. */
const MIN_BYTES = 1e6;

/** Approximate overhead of one version of a key. */
const VERSION_BYTES = 200;

/** The prefill gets at least this share of the bytes in use, even if the workload's keys alone would fill them. */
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
  // With a NOSPACE alarm, start just above the quota, unless the size is far from it: space may have been freed since.
  const isAtQuota = members.some(isFull) && (largest.bytes === 0 || Math.abs(largest.bytes / quotaBytes - 1) < 0.1);
  const bytes = isAtQuota ? 1.005 * quotaBytes : largest.bytes;
  const used = largest.usedBytes || bytes;
  if (bytes < MIN_BYTES) return bytes === 0 ? undefined : read(undefined, source);
  const size = `${Number((bytes / 1e6).toPrecision(3))}MB`;

  // Subtract what the workload writes. Old versions are capped so that the overhead of all versions takes half of the rest.
  const workloadContent = contentWrittenBy(streams);
  const prefillBytes = Math.max(used - workloadContent.bytes, MIN_SHARE * used);
  const prefillKeys = Math.max(Math.round((keys ?? bytes / 10_000) - workloadContent.keys), 1);
  const maxHistory = Math.floor(prefillBytes / VERSION_BYTES / 2) - prefillKeys;
  const history = Math.min(fullHistory, Math.max(maxHistory, 0));
  return {
    size: isAtQuota ? derived(size, 'the quota, since the NOSPACE alarm is active') : read(size, source),
    free: derived(
      Number(Math.max(1 - prefillBytes / bytes, 0).toFixed(2)),
      `the size in use, without the keys of the requests below`,
    ),
    keys:
      keys === undefined
        ? assumed(prefillKeys, '10 kB for each key')
        : derived(prefillKeys, `${KEYS}, without the keys that the requests use`),
    history: history > 0 ? derived(history, 'revisions since the last compaction') : undefined,
  };
}

/** Whether a status or a log has the alarm NOSPACE. */
export function isFull({ status, logs }: MeasuredMember): boolean {
  const isLogged = logs.some(({ events }) => events.some(({ kind }) => kind === 'no-space'));
  return status === undefined ? isLogged : status.errors.some((error) => error.includes('NOSPACE'));
}

/** The size and key count of a member's database. Sizes come from its metrics, else its status, else its logs. */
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
  const contents = [...Map.groupBy(streams, ({ prefix }) => prefix).values()].map((alike) => {
    const keys = Math.max(0, ...alike.map((stream) => Number(plain(stream['keys']) ?? 0)));
    const valueBytes = Math.max(0, ...alike.map((stream) => bytesIn(String(plain(stream['value-size']) ?? 0))));
    return { keys, bytes: keys * (valueBytes + VERSION_BYTES) };
  });
  return { keys: sum(contents, ({ keys }) => keys), bytes: sum(contents, ({ bytes }) => bytes) };
}

/** Parses a stream's `value-size`, which `import` writes in only two units: `1554B` or `1kB`. */
const bytesIn = (size: string): number => Number.parseFloat(size) * (size.endsWith('kB') ? 1000 : 1);

const DEFRAG_DURATION = 'etcd_disk_backend_defrag_duration_seconds';

/** What copying the database costs a member, for the section `cpu.costs`. */
type CopyCosts = Readonly<Record<'copy' | 'copy-byte', unknown>>;

/**
 * The CPU costs with which a simulated defragmentation lasts as long as each member's real ones did. A member that was never
 * defragmented gets the costs of the first member that was.
 *
 * @returns by the names of the members; empty if there was no defragmentation since they started
 */
export function copyCosts(members: readonly MeasuredMember[]): ReadonlyMap<string, CopyCosts> {
  const own = new Map(members.flatMap((member) => [[member.name, ownCosts(member)] as const]));
  const fallback = [...own.values()].find((costs) => costs !== undefined);
  if (fallback === undefined) return new Map();
  return new Map([...own].map(([name, costs]) => [name, costs ?? fallback]));
}

/** Scales the default costs by the real copying time (the mean defragmentation without its fsyncs) over the modelled one. */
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

/*
 * Finds the backend quota of an imported cluster, from the latest scrape (`now`), `etcdctl endpoint status`, flags or the
 * database size.
 *
 * A *setup* holds the flags with which one etcd is started, and a *claim* is its value for one flag. `writtenValue` and
 * `sizeSetting` format a value as in a scenario file. `read`, `derived` and `assumed` note how a value is known.
 */

import { max } from 'd3-array';
import { readSize } from '../../../engine/options/units.ts';
import { type Annotated, assumed, derived, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { type Claim, claimsOf } from '../settings/claims.ts';
import { sizeSetting, writtenValue } from '../settings/flags.ts';
import type { Setup } from '../settings/setups.ts';
import { contentOf, isFull } from './database.ts';

export const QUOTA_FLAG = 'quota-backend-bytes';
const QUOTA = 'etcd_server_quota_backend_bytes';

/** Source: etcd, server/storage/quota.go: DefaultQuotaBytes, MaxQuotaBytes. */
const DEFAULT_BYTES = 2 * 2 ** 30;
const MAX_QUOTA_BYTES = 8 * 2 ** 30;

/** Relative tolerance for sizes, which etcdctl's tables round to two digits. */
export const ROUNDING = 0.05;

/** What the sources say about the quota of a member. */
export function statedQuotas(
  { now, scrapes, status }: MeasuredMember,
  setups: readonly Setup[],
): readonly { readonly bytes: number; readonly source: string }[] {
  const claims = setups.flatMap((setup) => claimsOf(setup).get(QUOTA_FLAG) ?? []);
  return [
    { bytes: now.value(QUOTA) ?? 0, source: scrapes.at(-1)?.source ?? '' },
    { bytes: status?.quotaBytes ?? 0, source: status?.source ?? '' },
    ...claims.map(({ value = '0', source }) => {
      const written = writtenValue(QUOTA_FLAG, value);
      return { bytes: 'value' in written ? quotaBytes(written.value) : 0, source };
    }),
  ].filter(({ bytes }) => bytes > 0);
}

/** Parses a scenario's quota, such as `8GiB`. Anything else, such as undefined, gives etcd's default. */
export function quotaBytes(written: unknown): number {
  const size = readSize(String(written));
  return size.ok ? size.value : DEFAULT_BYTES;
}

/** The quota that running members show, or that their databases need. @returns undefined if the flags or etcd's default hold */
export function observedQuota(members: readonly MeasuredMember[], flag: Claim | undefined): Annotated | undefined {
  const inMetrics = members.map(({ now }) => now.value(QUOTA) ?? 0).find((bytes) => bytes > 0);
  if (inMetrics !== undefined) return read(sizeSetting(Math.round(inMetrics)), QUOTA);
  const { quotaBytes: inStatus, source = '' } = members.find(({ status }) => status?.quotaBytes)?.status ?? {};
  const written = writtenValue(QUOTA_FLAG, flag?.value ?? '0');
  const ofFlag = flag && 'value' in written ? quotaBytes(written.value) : 0;
  // If both agree within the rounding, the flag wins, since it is exact.
  if (inStatus && Math.abs(ofFlag / inStatus - 1) > ROUNDING) return read(sizeSetting(inStatus), source);
  if (flag !== undefined) return undefined;

  // Nothing states the quota. A full database is as large as its quota, and any other database is smaller.
  const sizeBytes = max(members, (member) => contentOf(member).bytes) ?? 0;
  if (members.some(isFull)) {
    const differsFromDefault = sizeBytes > 0 && Math.abs(sizeBytes / DEFAULT_BYTES - 1) > ROUNDING;
    return differsFromDefault ? derived(sizeSetting(sizeBytes), 'the size of the database, which is full') : undefined;
  }
  if (sizeBytes < DEFAULT_BYTES) return undefined;
  // Leave 20 % of headroom, and round up to a multiple of etcd's recommended maximum.
  const bytes = MAX_QUOTA_BYTES * Math.ceil((1.2 * sizeBytes) / MAX_QUOTA_BYTES);
  return assumed(sizeSetting(bytes), "the database is larger than etcd's default quota, and there is no alarm");
}

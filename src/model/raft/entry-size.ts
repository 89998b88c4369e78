import type { Entry } from './types.ts';

/**
 * Size of an entry as raftpb encodes it, bytes. Term and index are always encoded, data if there is any (even an empty
 * text), and the type only for configuration changes, including refused ones.
 *
 * etcd: limits on messages and on entries to apply use this size; those on uncommitted and inflight data use payloads.
 */
export function encodedBytes(entry: Entry): number {
  const hasType = entry.type !== 'EntryNormal' || entry.isRefusedChange === true;
  const head = (hasType ? 4 : 2) + varintBytes(entry.term) + varintBytes(entry.index);
  const payload = entry.dataBytes;
  if (payload === 0 && entry.data === undefined) return head;
  return head + 1 + varintBytes(payload) + payload;
}

export function totalEncodedBytes(entries: readonly Entry[]): number {
  let bytes = 0;
  for (let i = 0; i < entries.length; i++) bytes += encodedBytes(entries[i]!);
  return bytes;
}

export function totalPayloadBytes(entries: readonly Entry[]): number {
  let bytes = 0;
  for (let i = 0; i < entries.length; i++) bytes += entries[i]!.dataBytes;
  return bytes;
}

/** Bytes that protobuf spends on an unsigned integer below 2^53: seven bits per byte. */
export function varintBytes(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x200000) return 3;
  if (value < 0x10000000) return 4;
  let bytes = 4;
  for (let rest = Math.floor(value / 0x10000000); rest > 0; rest = Math.floor(rest / 0x80)) bytes++;
  return bytes;
}

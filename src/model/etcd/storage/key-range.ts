import { ALL_KEYS_END } from '../../api/index.ts';

/** The keys with `start` <= key < `end`, by UTF-16 code units. Without `end`, there is no upper limit. */
export interface KeyRange {
  readonly start: string;
  readonly end: string | undefined;
}

/** Whether a request is about one key. In protobuf an empty range end is the same as none. */
export function isSingleKey(rangeEnd: string | undefined): boolean {
  return rangeEnd === undefined || rangeEnd === '';
}

/** The range of a request. */
export function keyRange(key: string, rangeEnd: string | undefined): KeyRange {
  if (isSingleKey(rangeEnd)) return { start: key, end: `${key}\0` };
  return { start: key, end: rangeEnd === ALL_KEYS_END ? undefined : rangeEnd };
}

export function rangeContains(range: KeyRange, key: string): boolean {
  return key >= range.start && (range.end === undefined || key < range.end);
}

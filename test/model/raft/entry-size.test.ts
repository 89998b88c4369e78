import { describe, expect, test } from 'vitest';
import { encodedBytes, totalEncodedBytes, totalPayloadBytes } from '../../../src/model/raft/entry-size.ts';
import type { Entry } from '../../../src/model/raft/types.ts';

const empty: Entry = { term: 1, index: 1, type: 'EntryNormal', data: undefined, dataBytes: 0, confChange: undefined };
const change: Entry = {
  ...empty,
  type: 'EntryConfChangeV2',
  confChange: { transition: 'ConfChangeTransitionAuto', changes: [] },
};

describe('the protobuf-encoded size of an entry', () => {
  // A field tag takes one byte, and a number takes one byte per seven bits. Unset fields are omitted.
  test.each<[string, Partial<Entry>, number]>([
    ['only a term and an index', {}, 4],
    ['a 7-bit index', { index: 127 }, 4],
    ['an 8-bit index', { index: 128 }, 5],
    ['a 14-bit index', { index: 16_383 }, 5],
    ['a 15-bit index', { index: 16_384 }, 6],
    ['a 28-bit index', { index: 2 ** 28 - 1 }, 7],
    ['a 29-bit index', { index: 2 ** 28 }, 8],
    ['a 50-bit index', { index: 2 ** 50 - 1 }, 11],
    ['a 22-bit term', { term: 2 ** 21 }, 7],
    ['127 bytes of data', { data: 'x', dataBytes: 127 }, 4 + 2 + 127],
    ['128 bytes of data', { data: 'x', dataBytes: 128 }, 4 + 3 + 128],
    ['data that is set but empty', { data: '' }, 4 + 2],
    ['an empty configuration change', change, 4 + 2],
    ['a configuration change', { ...change, dataBytes: 8 }, 4 + 2 + 2 + 8],
    ['a rejected configuration change', { isRefusedChange: true }, 4 + 2],
  ])('is correct with %s', (_name, fields, bytes) => {
    expect(encodedBytes({ ...empty, ...fields })).toBe(bytes);
  });

  test('is summed over several entries, separately from their payload size', () => {
    const entries = [empty, { ...empty, data: 'x', dataBytes: 10 }, { ...change, dataBytes: 8 }];
    expect([totalEncodedBytes(entries), totalPayloadBytes(entries)]).toEqual([4 + 16 + 16, 18]);
  });
});

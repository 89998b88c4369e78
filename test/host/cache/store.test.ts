import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { clear, readEntry, usageOf, writeEntry } from '../../../src/host/cache/store.ts';
import { emptyFolder } from '../../empty-folder.ts';

const key = (n: number) => createHash('sha256').update(String(n)).digest('hex');
const newStore = (blocks = 100) => ({ folder: emptyFolder(), limitBytes: blocks * 4096 });
const fileOf = ({ folder }: { folder: string }, n: number) => join(folder, 'runs', key(n));

describe('the cache store', () => {
  test('round-trips values exactly, including those that JSON cannot represent', () => {
    const store = newStore();
    const value = { none: undefined, numbers: [-0, Number.NaN, Number.POSITIVE_INFINITY], bytes: Uint8Array.of(1, 2) };
    expect(readEntry(store, key(1))).toBeUndefined();
    writeEntry(store, key(1), value);
    expect(readEntry(store, key(1))).toStrictEqual({ value });
  });

  test('ignores entries that are corrupted, truncated or stored under the wrong key', () => {
    const store = newStore();
    writeEntry(store, key(1), { figure: 42 });
    copyFileSync(fileOf(store, 1), fileOf(store, 2));
    expect(readEntry(store, key(2))).toBeUndefined();
    const valid = readFileSync(fileOf(store, 1));
    for (let at = 0; at < valid.length; at++) {
      for (const damaged of [valid.subarray(0, at), valid.with(at, valid[at]! ^ 1)]) {
        writeFileSync(fileOf(store, 1), damaged);
        expect(readEntry(store, key(1))).toBeUndefined();
      }
    }
    writeEntry(store, key(1), { figure: 42 });
    expect(readEntry(store, key(1))).toEqual({ value: { figure: 42 } });
  });

  test('stays within its size limit after every write, but remains over half full', () => {
    const store = newStore(40);
    for (let n = 0; n < 120; n++) {
      writeEntry(store, key(n), 'x'.repeat((n * 997) % 12_000));
      const { bytes } = usageOf(store);
      expect(bytes).toBeLessThanOrEqual(store.limitBytes);
      if (n > 40) expect(bytes).toBeGreaterThan(store.limitBytes / 2);
    }
  });

  test('evicts the least recently used entries', () => {
    const store = newStore(8);
    for (let n = 0; n < 8; n++) {
      writeEntry(store, key(n), n);
      utimesSync(fileOf(store, n), n, n);
    }
    readEntry(store, key(0));
    writeEntry(store, key(8), 8);
    const kept = Array.from({ length: 9 }, (_, n) => n).filter((n) => existsSync(fileOf(store, n)));
    expect(kept).toEqual([0, 4, 5, 6, 7, 8]);
  });

  test('enforces a reduced size limit on the next write, even if the tally file is missing', () => {
    const store = newStore();
    for (let n = 0; n < 30; n++) writeEntry(store, key(n), n);
    rmSync(join(store.folder, 'runs/tally'));
    writeEntry({ ...store, limitBytes: 8 * 4096 }, key(30), 30);
    expect(usageOf(store).entries).toBe(6);
  });

  test('does not let one large value evict the other entries', () => {
    const store = newStore(8);
    writeEntry(store, key(1), 1);
    writeEntry(store, key(2), 'x'.repeat(5 * 4096));
    expect([readEntry(store, key(1)), readEntry(store, key(2))]).toEqual([{ value: 1 }, undefined]);
  });

  test('removes leftover temporary files when cleared, but keeps unrelated files', () => {
    const store = newStore();
    writeEntry(store, key(1), 1);
    const others = [join(store.folder, 'notes.txt'), join(store.folder, 'runs/notes.txt')];
    for (const file of [...others, `${fileOf(store, 2)}.0d3c2c9e-6a4f-4f0e-9d55-1f2a3b4c5d6e`])
      writeFileSync(file, 'x');
    expect(usageOf(store).entries).toBe(2);
    clear(store);
    expect([usageOf(store), others.map(existsSync)]).toEqual([{ entries: 0, bytes: 0 }, [true, true]]);
  });
});

import { describe, expect, test } from 'vitest';
import type { KeyValue } from '../../../../src/model/api/index.ts';
import { DatabaseFile } from '../../../../src/model/etcd/database/database-file.ts';

const MB = 1e6;

function version(revision: number, sizeBytes: number): KeyValue {
  const value = { text: '', sizeBytes };
  return { key: 'key0000000000', value, createRevision: revision, modRevision: revision, version: 1, leaseId: 0 };
}

/** @param perCommit versions that one commit writes */
function filled(versions: number, sizeBytes = 1024, perCommit = 1000): DatabaseFile {
  const file = new DatabaseFile();
  for (let i = 1; i <= versions; i++) {
    file.write(version(i, sizeBytes));
    if (i % perCommit === 0) file.commit();
  }
  file.commit();
  return file;
}

function compact(file: DatabaseFile, upTo: number, outdated: readonly KeyValue[]): number {
  let scanned = 0;
  file.compact(upTo, outdated);
  while (file.isCompacting) {
    scanned += file.sweep(1000).scanned;
    file.commit();
  }
  return scanned;
}

test('a copy of a database file is independent of the original', () => {
  const original = filled(10_000);
  const { sizeBytes } = original;
  const copies = [original.copy(), original.copy()];
  const outdated = Array.from({ length: 5000 }, (_, i) => version(i + 1, 1024));
  for (const file of [copies[0]!, original]) {
    for (let i = 0; i < 5000; i++) file.write(version(10_001 + i, 1024));
    file.commit();
    compact(file, 10_000, outdated);
    expect(file.versions).toBe(10_000);
  }
  expect(copies[1]!.versions).toBe(10_000);
  expect(copies[1]!.sizeBytes).toBe(sizeBytes);
  compact(copies[1]!, 10_000, outdated);
  expect(copies[1]!.versions).toBe(5000);
});

describe('a database file', () => {
  test('takes 103.5 MB for 75,000 keys of 1 KiB each, as measured (operations/defrag.csv)', () => {
    const { sizeBytes, inUseBytes } = filled(75_000);
    expect(Math.abs(sizeBytes / 103.5e6 - 1)).toBeLessThan(0.02);
    expect(inUseBytes).toBe(sizeBytes);
  });

  test('starts at 20 KiB, and stores large values with less than 5 % overhead', () => {
    expect(new DatabaseFile().sizeBytes).toBe(20_480);
    const { sizeBytes } = filled(1000, 100_000);
    expect(sizeBytes / 100 / MB).toBeGreaterThan(1);
    expect(sizeBytes / 100 / MB).toBeLessThan(1.05);
  });

  test('reuses the pages that a compaction has freed before it grows', () => {
    const file = filled(10_000);
    const before = file.sizeBytes;
    const outdated = Array.from({ length: 5000 }, (_, i) => version(i + 1, 1024));
    expect(compact(file, 10_000, outdated)).toBe(10_000);
    expect(file.versions).toBe(5000);
    expect(file.sizeBytes).toBe(before);
    expect(file.inUseBytes / before).toBeCloseTo(0.5, 1);
    for (let i = 0; i < 4000; i++) file.write(version(10_001 + i, 1024));
    file.commit();
    expect(file.sizeBytes).toBe(before);
    expect(compact(file, 14_000, [])).toBe(9000);
  });

  test('compacts away all keys that were deleted in a single revision', () => {
    const file = filled(10_000);
    const deletions = Array.from({ length: 10_000 }, () => version(10_001, 0));
    for (const [place, kv] of deletions.entries()) file.write(kv, place);
    file.commit();
    const written = Array.from({ length: 10_000 }, (_, i) => version(i + 1, 1024));
    expect(compact(file, 10_001, [...written, ...deletions])).toBe(20_000);
    expect(file.versions).toBe(0);
    expect(file.inUseBytes).toBeLessThan(50_000);
  });

  test('shrinks to its size in use when it is defragmented', () => {
    const file = filled(10_000);
    compact(
      file,
      10_000,
      Array.from({ length: 5000 }, (_, i) => version(i + 1, 1024)),
    );
    const { inUseBytes } = file;
    file.defragment();
    expect(file.sizeBytes / inUseBytes).toBeCloseTo(1, 1);
    expect(file.versions).toBe(5000);
  });

  test('keeps partly empty pages in use until it is defragmented', () => {
    const file = filled(30_000, 200);
    const before = file.inUseBytes;
    const outdated = Array.from({ length: 30_000 }, (_, i) => version(i + 1, 200)).filter((_, i) => i % 3 !== 0);
    compact(file, 30_000, outdated);
    expect(file.versions).toBe(10_000);
    expect(file.inUseBytes / before).toBeGreaterThan(0.6);
    file.defragment();
    expect(file.inUseBytes / before).toBeLessThan(0.4);
  });

  test('resumes an interrupted compaction after it is copied and defragmented', () => {
    const file = filled(10_000);
    file.compact(
      10_000,
      Array.from({ length: 5000 }, (_, i) => version(i + 1, 1024)),
    );
    file.sweep(2000);
    const copy = file.copy();
    copy.defragment();
    while (copy.isCompacting) copy.sweep(1000);
    expect(copy.versions).toBe(5000);
    expect(file.isCompacting).toBe(true);
  });
});

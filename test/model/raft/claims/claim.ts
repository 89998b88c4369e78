import { test } from 'vitest';

/**
 * A statement that holds for every correct Raft implementation. Each claim runs as a test with etcd's rules,
 * and again with each seeded bug, which some claim must catch.
 */
export interface Claim {
  readonly name: string;
  readonly check: () => void;
}

/** Registers one test per claim. */
export function testClaims(claims: readonly Claim[]): void {
  for (const { name, check } of claims) test(name, check);
}

/** Creates one claim per table row. */
export function claimRows<Row>(name: (row: Row) => string, rows: readonly Row[], check: (row: Row) => void): Claim[] {
  return rows.map((row) => ({ name: name(row), check: () => check(row) }));
}

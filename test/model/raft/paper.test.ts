import { describe, expect, test } from 'vitest';
import { testClaims } from './claims/claim.ts';
import { paperClaims } from './claims/paper.ts';

describe('the Raft paper', () => {
  test('is covered by 26 claims', () => {
    expect(paperClaims).toHaveLength(26);
  });
  testClaims(paperClaims);
});

import { describe } from 'vitest';
import { allClaims } from './claims/all.ts';
import { testClaims } from './claims/claim.ts';

// The paper's claims have a test file of their own.
for (const [name, claims] of Object.entries(allClaims)) {
  if (name !== 'the Raft paper') describe(name, () => testClaims(claims));
}

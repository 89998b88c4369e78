/* What the harness adds to a request depends on the path that the request takes. */
import { expect, test } from 'vitest';
import { pathOf } from '../../../src/tools/verify/real/overhead.ts';

const members = ['m1', 'm2', 'm3'].map((name) => ({ name, disk: { wasTracedAt: () => false } }));
const cluster = { members, founders: members, roles: [{ role: 'leader', member: 'm1', atUs: 0 }] };

test.each([
  { kind: 'put', member: 'm1', calls: 1, hops: 4 },
  { kind: 'put', member: 'm2', calls: 1, hops: 6 },
  { kind: 'lease-keep-alive', member: 'm1', calls: 0, hops: 2 },
  { kind: 'lease-keep-alive', member: 'm2', calls: 0, hops: 4 },
])('$kind at $member costs $calls calls and $hops hops', ({ kind, member, calls, hops }) => {
  const request = { kind, member, isWrite: kind === 'put', sentUs: 0 };
  expect(pathOf(request as never, cluster as never, 0)).toMatchObject({ calls, hops });
});

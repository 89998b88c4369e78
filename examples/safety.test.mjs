import { checkSafety, variant } from 'etcdsim';
import { expect, test } from 'vitest';

/** @param {NonNullable<import('etcdsim').VariantDecisions['grantsVote']>} grantsVote */
const votingIf = (grantsVote) =>
  variant({ name: 'mine', summary: 'another rule for votes', decisions: { grantsVote } });

test("etcd's rule for votes is safe", async () => {
  await checkSafety({ variant: votingIf((_member, { etcd }) => etcd), runs: 10 });
}, 300_000);

test('comparing only the lengths of the logs is not', async () => {
  const byLength = votingIf((member, { lastIndex }) => lastIndex >= member.lastIndex);
  await expect(checkSafety({ variant: byLength })).rejects.toThrow('Leader Completeness');
}, 300_000);

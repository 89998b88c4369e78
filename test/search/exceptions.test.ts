import { describe, expect, it } from 'vitest';
import { withDecisions, withRules } from '../../src/checking/mutants/mutant.ts';
import { variant } from '../../src/index.ts';
import type { MemberOverrides } from '../../src/model/etcd/index.ts';
import { explore } from '../../src/search/explore.ts';
import { checkSafety } from '../../src/tools/check/check-safety.ts';

function broken(): never {
  throw new TypeError('no such peer');
}

describe.each([
  { runs: 0, coreRuns: 50 },
  { runs: 5, coreRuns: 0 },
])('an exception in a search with %o', (budget) => {
  const search = (overrides: MemberOverrides) =>
    explore({ ...budget, seed: '1', mutant: { name: '', source: '', property: '', overrides } });

  it.each(['mayCommit', 'mayAnswerReads', 'mayApplyUnstable', 'newInflights'])(
    "violates No Panic if it is thrown in Raft's %s",
    async (rule) => {
      const { found } = await search(withRules({ [rule]: broken }));
      expect(found?.violation).toMatchObject({
        property: 'No Panic',
        text: 'Raft throws TypeError in broken: no such peer',
      });
    },
  );

  it('is rethrown if it comes from outside Raft', async () => {
    await expect(search(withDecisions(() => ({ hardStateToStore: broken })))).rejects.toThrow('no such peer');
  });

  it('becomes a PlugInError if it comes from a plug-in that Raft called', async () => {
    const mine = variant({ name: 'mine', summary: 'throws', decisions: { grantsVote: broken } });
    await expect(checkSafety({ ...budget, variant: mine })).rejects.toMatchObject({ name: 'PlugInError' });
  });
});

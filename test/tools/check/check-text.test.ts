import { expect, test } from 'vitest';
import { emptyTally, Search, type Tally } from '../../../src/search/explore.ts';
import { knownText } from '../../../src/tools/check/check-text.ts';

test('the summary lists each known behaviour with its total count and earliest run across batches', async () => {
  const search = new Search({ seed: '1', budget: { core: 0, members: 12 } });
  const behaviours = [
    { cause: 'a pause', run: 9, runs: 2 },
    { cause: 'a refusal', run: 7, runs: 1 },
    { cause: 'a pause', run: 4, runs: 3 },
  ];
  await search.work(async ({ number }) => {
    const behaviour = behaviours[number]!;
    return {
      ...emptyTally(number),
      known: { [behaviour.cause]: { ...behaviour, text: `lease ${behaviour.run}` } },
    } as Tally;
  });
  expect(knownText(search.finish())).toEqual([
    'known behaviour of etcd, in 5 runs: a pause (run 4: lease 4)',
    'known behaviour of etcd, in 1 run: a refusal (run 7: lease 7)',
  ]);
});

import { expect, test } from 'vitest';
import { emptyTally, Search, type Tally } from '../../../src/run/check/explore.js';
import { knownText } from '../../../src/tools/check/check-text.js';

test('each known behaviour is named with its own count and its first run, whichever thread found it', () => {
  const search = new Search();
  const tally = (cause: string, run: number, runs: number) =>
    ({ ...emptyTally(run), known: { [cause]: { cause, text: `lease ${run}`, run, runs } } }) as Tally;
  for (const each of [tally('a pause', 9, 2), tally('a refusal', 7, 1), tally('a pause', 4, 3)]) search.add(each);
  expect(knownText(search.finish())).toEqual([
    'known behaviour of etcd, in 5 runs: a pause (run 4: lease 4)',
    'known behaviour of etcd, in 1 run: a refusal (run 7: lease 7)',
  ]);
});

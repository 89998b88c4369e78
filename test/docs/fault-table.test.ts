/* Checks the table in accuracy.md that says, for each fault, whether `verify` runs it and whether it was compared with real etcd. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { scoredPredictions } from '../../scripts/accuracy/predictions.ts';
import { faults } from '../../src/model/faults/index.ts';
import { suites } from '../../src/tools/reproduce/index.ts';
import { REAL_FAULTS } from '../../src/tools/verify/real/faults.ts';

test('the table of faults lists each fault once, and agrees with verify and with the stored trials', () => {
  const section = readFileSync('docs/reference/accuracy.md', 'utf8').split('\n## Faults\n')[1]!.split('\n## ')[0]!;
  const documented = [...section.matchAll(/^\| (.*) \| (yes|no).* \| (yes|no).* \|$/gm)].flatMap(
    ([, names, runs, compared]) =>
      [...names!.matchAll(/`([a-z-]+)`/g)].map(([, name]) => `${name}: ${runs}, ${compared}`),
  );

  // The scenarios of all comparisons, with the settings that the suites change.
  const runs = suites.flatMap((suite) => ('runs' in suite ? suite.runs : []));
  const scenarios = [
    ...scoredPredictions().map(({ scenario }) => JSON.stringify(scenario)),
    ...runs.map(({ set, axes }) => JSON.stringify({ set, axes })),
    ...[...new Set(runs.map(({ scenario }) => scenario))].map((name) => readFileSync(`scenarios/${name}.yaml`, 'utf8')),
  ].join('\n');
  const isCompared = (name: string) => new RegExp(`action\\W+${name}(?![\\w-])`).test(scenarios);

  const answer = (isTrue: boolean) => (isTrue ? 'yes' : 'no');
  const actual = faults.map(({ name }) => `${name}: ${answer(REAL_FAULTS.has(name))}, ${answer(isCompared(name))}`);
  expect(documented.toSorted()).toEqual(actual.toSorted());
});

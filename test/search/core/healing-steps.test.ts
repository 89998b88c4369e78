import { expect, test } from 'vitest';
import { runAndListHealing } from '../../../src/search/core/healing-steps.ts';
import { runCoreSchedule } from '../../../src/search/core/run.ts';
import { mutantNamed, replaySchedule } from '../../../src/search/counterexample.ts';
import { keyEventTexts } from '../../../src/search/diagram-folding.ts';
import { explore } from '../../../src/search/explore.ts';
import { counterexampleOf } from '../../../src/search/search.ts';
import { Script } from './script.ts';

const mutant = mutantNamed('vote-without-log-check');

test.each([
  { preVote: false, checkQuorum: false },
  { preVote: false, checkQuorum: true },
  { preVote: true, checkQuorum: true },
])('with %j, the listed steps end in the same states as the healing, although its timeouts are random', (settings) => {
  for (let seed = 1; seed <= 5; seed++) {
    const { listed, finalStates } = runAndListHealing({ ...new Script(settings).healed, seed });
    expect(listed).not.toHaveProperty('healsWithout');
    const logsOf = (states: ReturnType<typeof finalStates>) => states.map(({ term, lastEntry }) => [term, lastEntry]);
    expect(logsOf(runCoreSchedule(listed).finalStates())).toEqual(logsOf(finalStates()));
  }
});

test('a vote for an older log is a key event, and no other vote is', () => {
  const { schedule } = new Script({ checkQuorum: false })
    .step(1, 'campaign')
    .exchange(1, 2)
    .step(3, 'campaign')
    .elect(3, 2);
  const votesIn = (options: object): string[] =>
    keyEventTexts(replaySchedule(schedule, options).trace).filter((text) => text.includes('votes in term'));
  expect(votesIn({ mutant })).toEqual([
    expect.stringContaining('m2 votes in term 3 for m3, whose log is older (1/1 < 2/2)'),
  ]);
  expect(votesIn({})).toEqual([]);
});

test('a safety violation shrinks to a few ordinary steps, although healing alone would cause it', {
  tags: 'slow',
}, async () => {
  const { found } = await explore({ seed: '1', mutant, runs: 0 });
  const { counterexample } = await counterexampleOf(found!, { version: 'test', mutant });
  expect(counterexample.schedule).not.toHaveProperty('healsWithout');
  expect(counterexample.steps.length).toBeLessThanOrEqual(15);
});

test('a liveness violation keeps its healing', { tags: 'slow' }, async () => {
  const stuck = mutantNamed('postponed-reads-forgotten');
  const { found } = await explore({ seed: '1', mutant: stuck, runs: 0 });
  const { counterexample } = await counterexampleOf(found!, { version: 'test', mutant: stuck });
  expect(counterexample.schedule).toHaveProperty('healsWithout');
});

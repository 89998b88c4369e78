// @module-tag long

import { describe, expect, it } from 'vitest';
import { mutants } from '../../../src/checking/mutants/index.ts';
import { counterexampleLines } from '../../../src/search/counterexample.ts';
import { explore } from '../../../src/search/explore.ts';
import { counterexampleOf } from '../../../src/search/search.ts';
import { mutantNamed, readCounterexample, replaySchedule } from '../../../src/tools/check/index.ts';
import { mermaidText, shivizLog, spaceTimeSvg } from '../../../src/tools/check/space-time.ts';
import { RUNS_ALL_TESTS } from '../../all-tests.ts';

/** Found within a few runs, so that the tests stay short; `etcdsim check --mutant all` looks for all of them. */
const QUICK = [
  'term-not-persisted',
  'second-vote-in-a-term',
  'commit-quorum-off-by-one',
  'commit-beyond-the-message',
  'acknowledges-before-the-fsync',
  'progress-stuck-in-probe',
  'progress-stuck-in-snapshot',
  'removed-leader-still-heartbeats',
  'vote-not-remembered',
  'heartbeat-with-the-whole-commit',
  'second-change-while-one-is-pending',
  'commits-older-terms',
  'answers-before-storing',
  'read-index-before-the-first-commit',
];

/** Mutants that exist only in complete members. */
const OF_MEMBERS = [
  'installed-index-without-data',
  'watch-loses-events',
  'reads-served-locally',
  'client-pinned-to-a-partitioned-member',
];

it('two searches with the same seed give identical results', { tags: 'slow' }, async () => {
  const search = () => explore({ runs: 10, seed: 'twice' });
  expect(JSON.stringify(await search())).toBe(JSON.stringify(await search()));
});

describe('seeded bugs', () => {
  it('include at least 40 bugs and 5 equivalent changes, each with a source and a property', () => {
    const bugs = mutants.filter(({ equivalent }) => !equivalent);
    expect(bugs.length).toBeGreaterThanOrEqual(40);
    expect(mutants.length - bugs.length).toBeGreaterThanOrEqual(5);
    expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
    for (const { source, property } of mutants) {
      expect(source.length).toBeGreaterThan(10);
      expect(property.length).toBeGreaterThan(5);
    }
  });

  it.each([...QUICK, ...OF_MEMBERS])(
    '%s is found, and replays to the same violation',
    { tags: 'slow' },
    async (name) => {
      const mutant = mutantNamed(name)!;
      const { found } = await explore({ seed: '1', mutant, ...(OF_MEMBERS.includes(name) && { coreRuns: 0 }) });
      const { counterexample } = await counterexampleOf(found!, { version: 'test', mutant });
      const { violation, steps } = counterexample;
      expect(steps.length).toBeLessThanOrEqual(30);
      const file = JSON.stringify(counterexample);
      const read = readCounterexample(file);
      if (typeof read === 'string') throw new Error(read);
      const runs = [replaySchedule(read.schedule, { mutant }), replaySchedule(read.schedule, { mutant })];
      for (const run of runs) expect(run.violation).toEqual(violation);
      for (const draw of [spaceTimeSvg, mermaidText, shivizLog]) expect(draw(runs[0]!)).toBe(draw(runs[1]!));
      expect(spaceTimeSvg(runs[0]!)).toContain(`violated: ${violation!.property}`);
    },
  );

  it('the counterexample for a snapshot bug names snapshot-count and shows the snapshot near the top of the diagram', {
    tags: 'slow',
  }, async () => {
    const mutant = mutantNamed('watch-skips-a-snapshot');
    const { found } = await explore({ seed: '1', mutant, coreRuns: 0 });
    const { counterexample, replayed } = await counterexampleOf(found!, { version: 'test', mutant });
    expect(counterexampleLines(counterexample).join(' ')).toMatch(/snapshot-count \d.* installs a snapshot/);
    const labels = [...spaceTimeSvg(replayed).matchAll(/<text x="\d+" y="(\d+)"[^>]*>([^<]*)/g)];
    const firstScreen = labels.flatMap(([, y, text]) => (Number(y) < 850 ? text : []));
    expect(firstScreen.join()).toMatch(/violated: Watch Reliable.*installs a snapshot/);
    expect(firstScreen.join()).toMatch(/watch w\d: created/);
  });

  // A mutant that is wrongly labelled equivalent may fail only after thousands of runs, so ETCDSIM_ALL_TESTS runs the whole default search.
  it.each(mutants.filter(({ equivalent }) => equivalent))(
    'the equivalent change $name causes no violation',
    { tags: 'slow', timeout: 1_800_000 },
    async (mutant) => {
      const { found } = await explore({ mutant, seed: '1', runs: RUNS_ALL_TESTS ? undefined : 12 });
      expect(found?.violation).toBeUndefined();
    },
  );
});

describe('a counterexample file', () => {
  it.each([
    ['{', /not JSON/],
    ['[]', /expected an object/],
    ['{"format":"etcdsim-counterexample-1"}', /schedule/],
    ['{"format":"etcdsim-counterexample-1","mutant":"none"}', /mutant/],
  ])('is rejected if its content is %s', (content, problem) => {
    expect(readCounterexample(content)).toMatch(problem);
  });
});

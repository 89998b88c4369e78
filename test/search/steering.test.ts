// @module-tag long
import { expect, test } from 'vitest';
import { Stream } from '../../src/engine/index.ts';
import { type PlannedBatch, runBatch, Search } from '../../src/search/explore.ts';
import { drawPlan, runPlan, varyPlan } from '../../src/search/run-plan.ts';
import {
  addSituations,
  drawExamples,
  SituationCounter,
  type SituationTable,
  summaryOfTable,
} from '../../src/search/steering/rarity.ts';
import { type Encounter, EncounterLog } from '../../src/search/steering/situations.ts';

const encounter = (event: string): Encounter => ({
  event,
  role: 3,
  raftTraits: 0b10000,
  applicationTraits: 0,
  atMs: 1,
  member: 1,
});

test('steering strongly prefers a rare situation until that situation has been varied', () => {
  const newTable = () => {
    const table: SituationTable<string> = new Map();
    const counter = new SituationCounter<string>();
    for (let i = 0; i < 100; i++) counter.add(`common ${i}`, [encounter('MsgApp')]);
    counter.add('rare', [encounter('MsgSnap'), encounter('MsgSnap')]);
    addSituations(table, counter.counted);
    return table;
  };
  const draws = new Stream('rarity');
  const firstChoices = Array.from({ length: 100 }, () => drawExamples(newTable(), 1, draws)[0]!.run);
  expect(firstChoices.filter((run) => run === 'rare').length).toBeGreaterThan(90);

  const table = newTable();
  const choices = Array.from({ length: 100 }, () => drawExamples(table, 1, draws)[0]!.run);
  expect(choices.filter((run) => run !== 'rare').length).toBeGreaterThan(10);
  expect(summaryOfTable(table).rare).toEqual([
    { situation: 'MsgSnap at a leader', runs: 1 },
    { situation: 'MsgSnap at a leader that is in a joint configuration', runs: 1 },
  ]);
});

test.each(['core', 'members'] as const)(
  'a variation at level %s repeats the original run up to the chosen moment, and then diverges',
  (level) => {
    const encountersOf = (plan: Parameters<typeof runPlan>[0]) => {
      const log = new EncounterLog();
      runPlan(plan, { encounters: log });
      return log.encounters;
    };
    // A new fault may rule out a step of the original, as a membership change rules out a lasting crash.
    const search = { constraints: { actions: ['pause', 'cut-link', 'slow-disk', 'message-loss'] } };
    for (let seed = 1; seed <= 10; seed++) {
      const draws = new Stream(`vary/${seed}`);
      const run = drawPlan(draws, level, search);
      const original = encountersOf(run);
      const moment = original[original.length >> 1]!;
      const varied = encountersOf(varyPlan(draws, { run, moment }, search));
      const before = ({ atMs }: Encounter) => atMs < moment.atMs;
      expect(varied.filter(before)).toEqual(original.filter(before));
      expect(varied).not.toEqual(original);
    }
  },
);

test('a search plans the same runs regardless of the number and speed of its threads', { tags: 'slow' }, async () => {
  const options = { seed: 'threads', budget: { core: 2700, members: 0 } };
  const tallies = new Map<number, Awaited<ReturnType<typeof runBatch>>>();
  const plansWith = async (threads: number) => {
    const plans: string[] = [];
    const delays = new Stream(`delays/${threads}`);
    const run = async (batch: PlannedBatch) => {
      plans[batch.number] = JSON.stringify(batch);
      for (let turns = delays.below(30); turns > 0; turns--) await Promise.resolve();
      // Equal plans give equal tallies, so the second search only has to plan.
      if (!tallies.has(batch.number)) tallies.set(batch.number, await runBatch(batch, options));
      return structuredClone(tallies.get(batch.number)!);
    };
    const search = new Search(options);
    await Promise.all(Array.from({ length: threads }, () => search.work(run)));
    return { plans, result: search.finish() };
  };
  const alone = await plansWith(1);
  expect(JSON.parse(alone.plans.at(-1)!).examples).toHaveLength(30);
  expect(await plansWith(24)).toEqual(alone);
});

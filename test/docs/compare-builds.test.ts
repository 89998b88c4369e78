import { expect, test } from 'vitest';
import { changesBetween, reportLines } from '../../scripts/comparing/changes.ts';
import { drawScenario } from '../../scripts/comparing/draw.ts';
import { changedDrill, drillOutcomeOf } from '../../scripts/comparing/drills.ts';
import { changedHeadline, headlineOf } from '../../scripts/comparing/headlines.ts';
import { conclusionsOf, differencesBetween, type Importer, inputsBelow } from '../../scripts/comparing/twins.ts';
import { changedWinners, drawPair, winnersOf } from '../../scripts/comparing/winners.ts';
import { compareCells } from '../../src/analysis/judging/comparison.ts';
import { diagnose } from '../../src/tools/import/explain/diagnosis.ts';
import { findingsIn, importCluster } from '../../src/tools/import/imported.ts';
import { readFiles, readText } from '../../src/tools/import/sources/files.ts';
import { invoke } from '../cli/invoke.ts';
import { isValid } from '../properties/scenarios.ts';

const outcome = (wait: number[], exitCode = 0) => ({ exitCode, values: { wait_mean: wait } });

test('compare-builds reports a metric only if it changes by more than the spread between seeds', () => {
  expect(changesBetween(outcome([10, 20]), outcome([15, 25]))).toEqual([]);
  expect(changesBetween(outcome([10, 10]), outcome([10.1, 10.1]))).toEqual([]);
  expect(changesBetween(outcome([10, 12]), outcome([30, 32], 1))).toMatchObject([
    { kind: 'exit code 0 becomes 1' },
    { kind: 'wait_mean rises', detail: '11 to 31' },
  ]);
});

test('compare-builds describes a group of changed scenarios by its distinguishing traits', () => {
  const changes = changesBetween(outcome([1, 1]), outcome([2, 2]));
  const cases = [
    { name: 'a', traits: ['reads', 'zones'], changes },
    { name: 'b', traits: ['writes', 'zones'], changes },
    { name: 'c', traits: ['reads', 'even'], changes: [] },
  ];
  expect(reportLines(cases)).toEqual([
    'wait_mean rises in 2',
    '  2 of 2 with zones; a 1 to 2',
    '2 of 3 scenarios changed',
  ]);
});

test('the random scenarios are valid, and cover every family and every kind of stream', { tags: 'long' }, () => {
  const drawn = Array.from({ length: 300 }, (_, i) => drawScenario(`drawn-${i}`, ['round-robin']));
  expect(drawn.filter(({ scenario }) => !isValid(scenario))).toEqual([]);
  expect(drawn.slice(0, 60).filter((each) => !isValid(drawPair(each).alternative))).toEqual([]);
  const traits = [...new Set(drawn.flatMap((each) => each.traits))];
  expect(traits.filter((trait) => trait.startsWith('family='))).toHaveLength(6);
  expect(traits.filter((trait) => trait.startsWith('stream='))).toHaveLength(8);
});

test('compare-builds reports a winner that is reversed or disappears, but not one that only wins by more', () => {
  const runsAround = (ms: number) =>
    [0, 1, 2, 3].map((replication) => ({
      replication,
      metrics: { wait_mean: { value: ms * (1 + replication / 100), unit: 'ms' } },
    }));
  const winners = (ms: number) =>
    winnersOf({ compareCells }, { runs: runsAround(200), alternativeRuns: runsAround(ms) });
  expect(changedWinners(winners(100), winners(50), '.')).toEqual([]);
  expect(changedWinners(winners(100), winners(200), '.')).toMatchObject([{ detail: 'the alternative to none' }]);
  expect(changedWinners(winners(100), winners(400), '.')).toMatchObject([
    { kind: 'the winner of wait_mean is reversed' },
  ]);
});

test("compare-builds reports a twin's changed settings, but not its changed comments", () => {
  const input = inputsBelow('test/tools/import/cases').find(({ name }) => name.endsWith('talos'))!;
  const build = { readFiles, readText, findingsIn, diagnose, importCluster };
  const changedBuild: Importer = {
    ...build,
    importCluster: (sources) => ({ text: importCluster(sources).text.replaceAll('stacked', 'external') }),
  };
  expect(differencesBetween(conclusionsOf(build, input), conclusionsOf(changedBuild, input))).toEqual([
    'cluster.topology: "stacked" becomes "external"',
  ]);
});

test('compare-builds reads the headline of a real sweep, and reports each part of it that changes', async () => {
  const axis = ['--vary', 'delay=5ms,20ms', '--metrics', 'wait_mean', '--replications', '3'];
  const { stdout } = await invoke('sweep', 'hello', '--set', 'stop.after=2s', '--jobs', '1', ...axis);
  const headline = headlineOf(stdout);
  expect(headline).toMatchObject({ metric: 'Request latency', winners: ['baseline'], advice: [] });
  expect(headline.baseline).toContain('5 ms');

  const kindsAfter = (text: string) => changedHeadline(headline, headlineOf(text)).map(({ kind }) => kind);
  expect(kindsAfter(stdout)).toEqual([]);
  expect(kindsAfter(stdout.replace(/result\n/, 'result  successful\ndelay  only\n'))).toEqual([]);
  expect(kindsAfter(stdout.replace(/slower$/m, 'faster'))).toEqual(['a winner is reversed']);
  expect(kindsAfter(stdout.replaceAll('Request latency', 'Throughput'))).toEqual(['the metric changes']);
  expect(kindsAfter(stdout.replace('compared with', 'compared with m1 and'))).toEqual(['the compared axis changes']);
  expect(kindsAfter(`${stdout}Add\nreplications.`)).toEqual(['the advice to add replications appears']);
});

test("compare-builds reports a drill's changed measures, and an all-clear that disappears", () => {
  const drilled = (least: number, text: string) =>
    drillOutcomeOf({ text, json: JSON.stringify([{ failedRequests: { median: least, least, most: least + 1 } }]) });
  expect(changedDrill(drilled(0, 'Clients see no\nimpact.'), drilled(400, 'Clients wait.'))).toMatchObject([
    { kind: 'failedRequests rises' },
    { kind: '"no impact" disappears' },
  ]);
});

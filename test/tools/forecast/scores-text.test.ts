import { readdirSync, readFileSync } from 'node:fs';
import { sum } from 'd3-array';
import { expect, test } from 'vitest';
import { invoke } from '../../cli/invoke.ts';

const RECORDING = 'measurements/forecast-windows.csv.gz';

const evaluate = async (...models: readonly string[]): Promise<string> =>
  (await invoke('forecast', 'evaluate', ...models, '--data', RECORDING)).stdout;
const rowsOf = (text: string, model: string): readonly string[][] =>
  text
    .split('\n')
    .filter((line) => line.startsWith(`${model} `))
    .map((line) => line.split(/ +/).slice(1));

/** Checks the printed scores by recomputing them from each confusion matrix in the text. */
function expectTrueScores(text: string): void {
  const matrices = [...text.matchAll(/^(\S+), number of windows.*\n.*\n((?:.*\n){4})/gm)];
  expect(matrices.length).toBeGreaterThan(0);
  for (const [, model, lines] of matrices) {
    const matrix = lines!
      .trim()
      .split('\n')
      .map((line) => line.split(/ +/).slice(1).map(Number));
    matrix.forEach((row, state) => {
      const [hits, actual, predicted] = [row[state]!, sum(row), sum(matrix, (each) => each[state])];
      const expected = [hits / predicted, hits / actual, (2 * hits) / (actual + predicted)];
      const printed = rowsOf(text, model!)[state]!.slice(1, 4);
      expect(printed, model).toEqual(expected.map((value) => (value || 0).toFixed(3)));
    });
  }
}

test("a model's printed scores match its confusion matrix, whether it is evaluated alone or with another model", async () => {
  const [alone, second] = [await evaluate('thesis-xgboost'), await evaluate('thesis-threshold-rule', 'thesis-xgboost')];
  expectTrueScores(second);
  expect(rowsOf(alone, 'thesis-xgboost')[1]!.slice(0, 4)).toEqual(['delay', '1.000', '0.637', '0.778']);
  expectTrueScores(alone);
  expect(rowsOf(second, 'thesis-xgboost')[1]!.slice(0, 4)).toEqual(['delay', '1.000', '0.637', '0.778']);
});

const filesIn = (folder: string, ending: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(ending))
    .map((name) => `${folder}/${name}`);

test.each([...filesIn('models', '.md'), ...filesIn('results/forecast', 'report.txt')])(
  'the scores in %s match its confusion matrices',
  (file) => {
    expectTrueScores(readFileSync(file, 'utf8'));
  },
);

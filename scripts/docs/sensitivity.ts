// How changing one parameter affects the results of each suite, from results/sensitivity/.

import { markdownTable, readCsv, versionOf } from './results.ts';

type Column = 'parameter' | 'change' | 'suite' | 'mean_change';

/** One line per parameter, one column per suite: the mean change in percent when the parameter falls, and when it rises. */
export function sensitivityTable(): string {
  const rows = readCsv<Column>('sensitivity/sensitivity.csv');
  const different = (column: Column): string[] => [...new Set(rows.map((row) => row[column]))];
  const suites = different('suite');
  const changes = different('change').map(Number);
  const [less, more] = [Math.min(...changes), Math.max(...changes)];
  const percent = (parameter: string, suite: string, change: number): string => {
    const row = rows.find(
      (each) => each.parameter === parameter && each.suite === suite && Number(each.change) === change,
    )!;
    const value = Number(row.mean_change);
    return `${value < 0 ? '-' : '+'}${Math.abs(value * 100).toFixed(1)}`;
  };
  const matters = (parameter: string): boolean =>
    rows.some((row) => row.parameter === parameter && Math.abs(Number(row.mean_change)) >= 0.01);
  const table = markdownTable(
    [`${more * 100} % less / more of`, ...suites.map((suite) => `\`${suite}\``)],
    different('parameter')
      .filter(matters)
      .map((parameter) => [
        `\`${parameter}\``,
        ...suites.map((suite) => `${percent(parameter, suite, less)} / ${percent(parameter, suite, more)}`),
      ]),
  );
  return `${table}\n\nThis table was measured with etcdsim ${versionOf('sensitivity')}.`;
}

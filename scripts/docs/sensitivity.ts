// How changing one parameter affects the results of each suite, from results/sensitivity/.

import { markdownTable, readCsv, versionOf } from './results.ts';

/** One line per parameter, one column per suite: the mean change in percent when the parameter falls, and when it rises. */
export function sensitivityTable() {
  const rows = readCsv('sensitivity/sensitivity.csv');
  const different = (column) => [...new Set(rows.map((row) => row[column]))];
  const suites = different('suite');
  const [less, more] = different('change').sort((a, b) => a - b);
  const percent = (parameter, suite, change) => {
    const row = rows.find((each) => each.parameter === parameter && each.suite === suite && each.change === change);
    const value = Number(row.mean_change);
    return `${value < 0 ? '-' : '+'}${Math.abs(value * 100).toFixed(1)}`;
  };
  const matters = (parameter) => rows.some((row) => row.parameter === parameter && Math.abs(row.mean_change) >= 0.01);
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

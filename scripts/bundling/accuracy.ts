import type { Accuracy } from '../../src/page/accuracy/accuracy.ts';
import { AGREEMENT_HEAD, agreementCells, ROLES } from '../../src/report/accuracy.ts';
import { NARROW } from '../../src/report/figures/plot-frame.ts';
import { conclusion, startUpCells } from '../../src/tools/reproduce/start-up.ts';
import { accuracyFigure } from '../accuracy/figure.ts';
import { QUESTION_LEGEND } from '../accuracy/predictions.ts';
import { accuracyIn } from '../accuracy/tables.ts';

/** The content of the playground's accuracy view. @param folder contains the stored results of all suites */
export function accuracyView(folder: string): Accuracy {
  const { rows, byQuestion, bySuite, startUp, knownMisses } = accuracyIn(folder);
  return {
    chart: { wide: accuracyFigure(rows), narrow: accuracyFigure(rows, NARROW) },
    byQuestion,
    legend: QUESTION_LEGEND,
    roles: Object.entries(ROLES).map(([role, meaning]) => ({ role, meaning })),
    head: AGREEMENT_HEAD,
    bySuite: bySuite.map(({ suite, agreement }) => [suite.summary, ...agreementCells(agreement)]),
    conclusion: conclusion(startUp),
    startUp: startUp.map(({ release, source, times }) => ({
      title: `${release} (${source})`,
      rows: times.map((each) => ({ delayMs: each.delayMs, cells: startUpCells(each), role: each.pickLeader.role })),
    })),
    knownMisses,
  };
}

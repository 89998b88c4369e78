import type { ReportOfCommand } from '../../explain/report/document.js';
import { RunList } from '../../explain/report/run-list.js';
import type { SectionCell } from '../../explain/report/section.js';
import type { Setting } from '../../scenario/index.js';
import type { ValueCase, ValueOutcome } from './value.js';
import { isForecaster, lengthFigure, type ValueReport } from './value-text.js';

interface Swept {
  readonly text: string;
  readonly set: readonly Setting[];
}

const WORDS: Readonly<Record<ValueOutcome['verdict'], string>> = {
  pays: 'pays',
  harms: 'harms',
  'pays and harms': 'both',
  'does nothing': 'no difference',
};

/** Where forecasting pays, as a report whose cells open as runs. */
export function valueReport(value: ValueReport, { text, set }: Swept): ReportOfCommand {
  const { baseline, cells } = value;
  const content = new RunList();
  const policies = [...new Set(cells.flatMap(({ outcomes }) => outcomes.map(({ policy }) => policy)))];
  const forecasters = policies.filter(isForecaster);
  const count = (policy: string, verdict: ValueOutcome['verdict']): number =>
    cells.filter(({ outcomes }) => outcomes.some((each) => each.policy === policy && each.verdict === verdict)).length;
  const [best] = [...forecasters].sort(
    (a, b) => count(b, 'pays') - count(b, 'harms') - (count(a, 'pays') - count(a, 'harms')),
  );
  const answer =
    best === undefined || count(best, 'pays') === 0
      ? 'Forecasting does not pay here.'
      : `Forecasting pays in ${count(best, 'pays')} of ${cells.length} cases.`;
  const figure = lengthFigure(value);
  return {
    title: `Does it pay to forecast the leader's status? ${answer}`,
    sections: [
      {
        question: ["Does it pay to forecast faults, and to move etcd's leadership away from them?"],
        answer,
        reason: best === undefined ? '' : reasonFor(best),
        figure,
        table: { head: ['', ...policies], rows: cells.map((cell) => ({ cells: [cell.label, ...verdicts(cell)] })) },
        notes: [`Each is compared with ${baseline} in paired runs with common random numbers.`],
      },
    ],
    content,
  };

  /** What there is to say about the best forecast. */
  function reasonFor(policy: string): string {
    const harms = count(policy, 'harms');
    const cost = `harms in ${harms} ${harms === 1 ? 'case' : 'cases'}`;
    if (count(policy, 'pays') === 0) return harms === 0 ? '' : `Even the best forecast, "${policy}", ${cost}.`;
    const which =
      forecasters.length === 1 ? `That is "${policy}".` : `That is "${policy}", the best of ${forecasters.length}.`;
    return harms === 0 ? which : `${which} It ${cost}.`;
  }

  function verdicts({ outcomes }: ValueCase): SectionCell[] {
    return policies.map((policy) => {
      const found = outcomes.find((each) => each.policy === policy);
      const [row] = found?.rows.values() ?? [];
      if (found === undefined || row === undefined) return '';
      const settings = Object.entries({ ...row.cell, 'client.balancer': found.value });
      const run = content.add(text, [...set, ...settings.map(([path, value]) => ({ path, value }))]);
      return { text: WORDS[found.verdict], run };
    });
  }
}

import { expect, test } from 'vitest';
import type { CellResult } from '../../../src/analysis/judging/cell.ts';
import { sectionsMarkdown } from '../../../src/explain/report/section-text.ts';
import { comparePolicies } from '../../../src/tools/forecast/value.ts';
import { valueReport } from '../../../src/tools/forecast/value-report.ts';

const POLICIES = ['pick-leader', 'pick-leader-forecast'];
/** A start-up that takes this long was cut off by the end of its run. */
const LIMIT_S = 900;

/** The summary for one case with these start-up times. `errors` is the number of failed requests in each of the forecaster's runs. */
function answerFor(baseline: readonly number[], forecaster: readonly number[], errors = 0): string {
  const cells = [baseline, forecaster].flatMap((times, policy) =>
    times.map(
      (value, replication): CellResult => ({
        index: policy * times.length + replication,
        cell: { 'client.balancer': POLICIES[policy]! },
        replication,
        metrics: {
          total: { value, unit: 's', ...(value === LIMIT_S && { isLowerBound: true }) },
          errors: { value: policy * errors, unit: 'count' },
        },
      }),
    ),
  );
  const text = 'name: start\nworkload: { kind: kube-apiserver-init }\nstop: { after: 15m }';
  const swept = { name: 'start', text, set: [], axes: [{ path: 'client.balancer', values: POLICIES }], cells };
  return sectionsMarkdown(valueReport(comparePolicies(swept, 'pick-leader'), swept).sections);
}

const USUAL = [83, 84, 85];

test.each([
  ['did not finish', USUAL, [455, 444, 900], '| over 600 s | 84 s | 1 of 3 did not finish'],
  ['did not finish', [455, 444, 900], USUAL, '| 84 s | over 600 s | with pick-leader, 1 of 3 did not finish'],
  ['did not finish', [900, 900, 900], [900, 900, 900], '| over 900 s | over 900 s | 3 of 3 did not finish'],
  ['slower', USUAL, [900, 900, 900], '| slower; 3 of 3 did not finish'],
  ['no significant difference', USUAL, [20, 21, 85], 'start-up time 42 s versus 84 s (no significant difference)'],
  ['no effect', USUAL, USUAL, '| 84 s | 84 s | no effect |'],
  ['no effect', USUAL, [83.25, 84.25, 85.25], '| 84.3 s | 84 s | no effect |'],
  ['faster', USUAL, [41, 42, 43], '| 42 s | 84 s | faster |'],
])(
  'the value report says "%s" for start-up times of %j without forecasts and %j with them',
  (result, baseline, forecaster, detail) => {
    const answer = answerFor(baseline, forecaster);
    expect(answer).toContain(`| policy | ${result} | more harm | less harm |`);
    expect(answer).toContain('| forecast | 1 | 0 | 0 |');
    expect(answer).toContain(detail);
  },
);

test('the value report mentions additional failed requests even if start-up is faster', () => {
  const answer = answerFor(USUAL, [41, 42, 43], 10);
  expect(answer).toContain('It does more harm in one case.');
  expect(answer).toContain('faster; failed requests 10 versus 0 (worse)');
});

import { describe, expect, test } from 'vitest';
import { type Assertion, type MeasuredValues, readAssertion } from '../../../src/analysis/judging/assertions.ts';
import { failedRuns, withoutAssertedRefusals } from '../../../src/analysis/judging/judgement.ts';
import { withFailureBounds } from '../../../src/analysis/judging/lost-work.ts';
import { judgeCells, runsToTolerate, toleratedFailures } from '../../../src/analysis/judging/tolerance.ts';

const read = (text: string) => readAssertion(text, { failures: [] }) as Assertion;
const GATE = read('leader_changes < 2 in 90% of runs');

/** The runs of one cell, of which the first `failures` fail `GATE`. */
function cellOf(name: string, { runs, failures }: { runs: number; failures: number }): readonly MeasuredValues[] {
  return Array.from({ length: runs }, (_, i) => ({
    cell: { design: name },
    metrics: { leader_changes: { value: i < failures ? 2 + i : 1, unit: 'count' } },
  }));
}

describe('the suffix', () => {
  test('is read apart from an amount that is a percentage too', () => {
    const text = 'failed_request_share < 1% in 99.5 % of runs';
    expect(read(text)).toMatchObject({ text, limit: 0.01, percentOfRuns: 99.5 });
  });

  test("is no part of the limit of a plug-in's metric", () => {
    expect(readAssertion('mine < 2s in 90% of runs', { failures: [], hasPlugIns: true })).toMatchObject({
      limit: '2s',
    });
  });

  test.each(['in 0% of runs', 'in 101% of runs', 'in 90 of runs', 'in 90%', 'in 9 of 10 runs'])(
    '"%s" is refused with an example',
    (suffix) => expect(read(`errors = 0 ${suffix}`)).toMatchObject({ hint: 'write errors = 0 in 90% of runs' }),
  );
});

test('the tolerated failures and the runs that they take agree with integer arithmetic', () => {
  for (let perMille = 1; perMille < 1000; perMille++) {
    const percentOfRuns = perMille / 10;
    const runs = [1, 2, 3, 9, 10, 19, 20, 100, 999, 1000];
    expect(runs.map((n) => toleratedFailures({ percentOfRuns }, n))).toEqual(
      runs.map((n) => Math.floor((n * (1000 - perMille)) / 1000)),
    );
    expect(runsToTolerate(percentOfRuns)).toBe(Math.ceil(1000 / (1000 - perMille)));
  }
});

test('a cell with too many failures fails, although 90 % of all runs pass', () => {
  const runs = [...cellOf('a', { runs: 10, failures: 2 }), ...cellOf('b', { runs: 20, failures: 1 })];
  const { failed, tolerated } = judgeCells(GATE, runs);
  expect(failed.map(({ run }) => run)).toEqual([runs[1], runs[0]]);
  expect(tolerated.map(({ run }) => run)).toEqual([runs[10]]);
});

test('a run that could not be checked counts as failed', () => {
  const unchecked = { cell: { design: 'a' }, metrics: { 'not_injected: crash': { value: 1, unit: 'count' } } };
  const failures = (count: number) =>
    judgeCells(GATE, [...cellOf('a', { runs: 9, failures: count }), unchecked]).failed;
  expect(failures(0)).toHaveLength(0);
  expect(failures(1)).toHaveLength(2);
});

test('with runs missing, a cell fails only once it has more failures than all its planned runs tolerate', () => {
  const planned = cellOf('a', { runs: 10, failures: 0 });
  expect(judgeCells(GATE, cellOf('a', { runs: 5, failures: 1 }), planned).failed).toHaveLength(0);
  const { failed, cells } = judgeCells(GATE, cellOf('a', { runs: 5, failures: 2 }), planned);
  expect(failed).toHaveLength(2);
  expect(cells).toEqual([{ runs: 10, passes: 3, failures: 2, tolerated: 1 }]);
});

test('a bound on errors with the suffix accepts lost requests only in the runs that meet it', () => {
  const [latency] = withFailureBounds([read('put_latency_p99 < 100ms'), read('errors <= 5 in 90% of runs')]);
  const runs = [5, 6].map((errors) => ({
    metrics: {
      errors: { value: errors, unit: 'count' },
      put_latency_p99: { value: 10, unit: 'ms', lostShare: errors / 100 },
    },
  }));
  expect(failedRuns(latency!, runs)).toMatchObject([{ run: runs[1], finding: { kind: 'lost-work' } }]);
});

test('an assertion on refusals with the suffix accepts them only in the runs that meet it', () => {
  const runs = [1, 2].map((refused) => ({
    metrics: {
      operations_refused: { value: refused, unit: 'count' },
      'not_injected: remove-member': { value: 1, unit: 'count', refusal: 'unhealthy cluster' },
    },
  }));
  const accepted = withoutAssertedRefusals(runs, [read('operations_refused = 1 in 90% of runs')]);
  expect(accepted.map(({ metrics }) => 'not_injected: remove-member' in metrics)).toEqual([false, true]);
});

import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { accuracyIn } from '../../../scripts/accuracy/tables.ts';
import { colors } from '../../../src/report/table.ts';
import { suites } from '../../../src/tools/reproduce/index.ts';
import { judge } from '../../../src/tools/reproduce/judge.ts';
import { knownMisses } from '../../../src/tools/reproduce/known-misses.ts';
import type { Measurement } from '../../../src/tools/reproduce/suite.ts';
import { reproduceText } from '../../../src/tools/reproduce/text.ts';

/** The error and the tolerance that the table shows. */
function errorsShown(simulated: number, figure: Pick<Measurement, 'tolerance' | 'absolute'>): string[] {
  const row = judge(
    's',
    { name: 'puts', unit: 'count', measured: 20, simulated: () => simulated, ...figure },
    simulated,
  );
  const result = { suite: 's', skipped: undefined, scenarios: {}, rows: [row], runs: [], notes: [], figures: [] };
  const line = reproduceText([result], colors(false), { all: true })
    .split('\n')
    .find((each) => each.startsWith('puts'));
  return line!.split(/ {2,}/).slice(-3, -1);
}

it('the results table shows relative errors as percentages and absolute errors as plain numbers', () => {
  expect(errorsShown(21, { tolerance: 0.1 })).toEqual(['+5.0 %', '10 %']);
  expect(errorsShown(21, { tolerance: 2, absolute: true })).toEqual(['1', '2']);
  expect(errorsShown(20, { tolerance: 2, absolute: true })).toEqual(['0', '2']);
});

describe('the stored results of reproduce', () => {
  const { rows, knownMisses: listed } = accuracyIn(
    fileURLToPath(new URL('../../../results/reproduce', import.meta.url)),
  );
  const outcomes = suites.map((suite) => ({
    suite: suite.name,
    skipped: undefined,
    scenarios: {},
    runs: [],
    notes: [],
    figures: [],
    rows: rows.filter((row) => row.suite === suite.name),
    startUp: 'startUp' in suite ? suite.startUp : undefined,
  }));
  const widest = (text: string): number => Math.max(...text.split('\n').map((line) => line.length));

  it('contain exactly the known misses, each at its expected value', () => {
    expect(rows.filter(({ status }) => status === 'miss')).toEqual([]);
    expect(listed.map((each) => each.rows.length)).toEqual(
      knownMisses().map((each) => Object.keys(each.expected).length),
    );
    for (const { status, simulated, expected } of rows.filter((row) => 'expected' in row)) {
      expect([status, Number(simulated.toPrecision(3))]).toEqual(['known', expected]);
    }
    expect(rows.filter((row) => row.status === 'known' && row.expected === undefined)).toEqual([]);
  });

  it('label only held-out measurements as validation', () => {
    const validation = rows.filter(({ role }) => role === 'validation');
    const cells = validation.map(
      ({ suite, cell }) => `${suite} ${cell['network.members.egress.delay'] ?? Object.keys(cell)[0]}`,
    );
    expect([...new Set(cells)].sort()).toEqual([
      'disks trial',
      'failures trial',
      'kubernetes-1-34 15ms',
      'kubernetes-1-34 45ms',
      'lease-expiry load',
      expect.stringMatching(/^memory /),
      'verify trial',
    ]);
  });

  it('are printed within 100 columns, with validation first and passing rows hidden by default', {
    tags: 'long',
  }, () => {
    const [brief, all] = [false, true].map((all) => reproduceText(outcomes, colors(false), { all }));
    expect([widest(brief!), widest(all!)].filter((columns) => columns > 100)).toEqual([]);
    const statuses = (text: string): readonly string[] => text.match(/(?<= {2})(ok|known|miss)$/gm) ?? [];
    expect(statuses(all!)).toHaveLength(rows.length);
    expect(statuses(brief!)).toHaveLength(rows.filter(({ status }) => status !== 'ok').length);
    expect(brief).toMatch(/^suite +role .* ok +both 0 +off\nkubernetes-1-34 +validation /m);
  });

  it('summarise the Kubernetes start-up comparison on one screen', () => {
    const text = reproduceText(
      outcomes.filter(({ startUp }) => startUp !== undefined),
      colors(false),
    );
    // The screen also has to fit npm's own output, the report's path and the next steps.
    expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(29);
    expect(widest(text)).toBeLessThanOrEqual(100);
    expect(text.match(/^Kubernetes 1\.\d+(?= \()/gm)).toEqual(['Kubernetes 1.19', 'Kubernetes 1.34']);
    // 1 - 82.486 / 104.395 in table 6.1, and 1 - 67.9 / 94.5 in measurements/.
    expect(text.replace(/\s+/g, ' ')).toMatch(
      /1\.19 by \d+ % \(the thesis measured 21 %\) .* 1\.34 by \d+ % \(we measured 28 %\)/,
    );
    expect(text).toMatch(/^ +45 ms +104\.4 s .* fitted$/m);
    expect(text).toMatch(/^ +45 ms +94\.5 s +9\d\.\d s +67\.9 s +6\d\.\d s +1\.39 +1\.\d\d +- +held out$/m);
  });
});

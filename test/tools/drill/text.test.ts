import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { DrillBaseline, DrillImpact } from '../../../src/analysis/drills/index.ts';
import { sectionsText } from '../../../src/explain/report/section-text.ts';
import type { DrillRow } from '../../../src/host/jobs/study.ts';
import { colors } from '../../../src/report/table.ts';
import { drillReport } from '../../../src/tools/drill/report.ts';
import { drillCsv, summaryOf } from '../../../src/tools/drill/summary.ts';
import { drillVerdict } from '../../../src/tools/drill/verdict.ts';
import { USUAL } from '../../analysis/drills/requests.ts';
import { SEEDS } from '../../seeds.ts';
import { rowsWith, SETTING } from './made-up-drill.ts';

const drillText = (rows: readonly DrillRow[], baseline: readonly DrillBaseline[] = []) =>
  sectionsText(drillReport('', { ...SETTING, rows, baseline }).sections, colors(false));

describe('the table of a drill', () => {
  it('fits a terminal of 80 columns and 30 lines', () => {
    const rows = rowsWith(
      { withoutWritesSec: 1.04, failedRequests: 104, during: { medianMs: 300, p99Ms: 12_000 }, recoverySec: 1.3 },
      { withoutWritesSec: 9.9, failedRequests: 9120, during: { medianMs: 900, p99Ms: 19_000 }, recoverySec: 11 },
    );
    const lines = drillText(rows).trimEnd().split('\n');
    expect(lines.length).toBeLessThan(30);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80);
    for (const { plan } of rows) expect(lines.some((line) => line.startsWith(plan.title))).toBe(true);
  });

  it('shows the recovery time as a lower bound if the cluster never recovers', () => {
    const [lasting, over] = [rowsWith({ recoverySec: undefined }), rowsWith({ recoverySec: 1.5 })].map((rows) =>
      drillText(rows.slice(0, 1)),
    );
    expect(lasting).toContain('over 14 s');
    expect(over).toContain('1.5 s');
  });

  it('gives a lower bound for an outage that outlasts the run, in its summary too', () => {
    const [first] = rowsWith({ withoutWritesSec: 300, isStillWithoutWrites: true });
    expect(drillText([first!]).match(/over 300 s/g)).toHaveLength(2);
  });

  it('keeps the median recovery time if only one run never recovers', () => {
    const [first] = rowsWith({}, { recoverySec: 1.5 }, { recoverySec: undefined });
    const text = drillText([first!]);
    expect(text).toContain('1.5 s (>14)');
  });

  it('gives the median, and the worst run in brackets', () => {
    const [first] = rowsWith(...[1.1, 1.2, 7.1].map((withoutWritesSec) => ({ withoutWritesSec })));
    const text = drillText([first!]);
    expect(text).toContain('causes 1.2 s without writes.');
    expect(text).toContain('1.2 s (7.1)');
  });

  it('says how full the database is, and how to fill an empty one', () => {
    const rows = rowsWith({}).filter(({ plan }) => plan.drill === 'leader-defragmented');
    const text = (baseline: readonly DrillBaseline[]) => drillText(rows, baseline).replace(/\n/g, ' ');
    expect(text([USUAL])).toMatch(/--set "cluster\.prefill=.*defragmenting an almost empty database/);
    expect(text([{ ...USUAL, databaseBytes: 1.5e9 }])).toMatch(/holds 1\.5 GB.*the leader's 1\.5 GB/);
  });

  it('reports a controller outage even if it occurs in only one run', () => {
    const [first] = rowsWith(...[0, 0, 17.7].map((withoutControllersSec) => ({ withoutControllersSec })));
    const text = drillText([first!]);
    expect(text.replace(/\n/g, ' ')).toContain(
      'In one of three runs, Kubernetes has no controller manager or no scheduler for 18 s.',
    );
    expect(text).toContain('0 s (18)');
  });

  it('has columns for the confidence interval and the range in CSV format', () => {
    const [head, first] = drillCsv(rowsWith({ withoutWritesSec: 1 }, { withoutWritesSec: 2 }).map(summaryOf)).split(
      '\n',
    );
    expect(head).toBe('failure,strikes,metric,unit,mean,ci_low,ci_high,least,most,n,median,lower_bound,unfinished');
    expect(first).toMatch(/^leader-dies,m1,without_writes,s,1\.5,.*,1,2,2,1\.5,false,0$/);
  });
});

describe('the verdict of a drill', () => {
  it('says how many nodes became NotReady in the worst run', () => {
    const [leaderCrash] = rowsWith({}, { nodesNotReady: 10 }, { nodesNotReady: 4 }).map(summaryOf);
    expect(drillVerdict([leaderCrash!]).reason).toContain(
      'Nodes become NotReady after a leader crash (up to ten nodes).',
    );
  });

  it('begins with the loss of a machine, and then names the worst failure', () => {
    const rows = rowsWith({}).map(({ plan, seen }) => {
      const failedRequests = { 'zone-gone': 5, 'leader-cut-off': 90 }[plan.drill] ?? 0;
      return summaryOf({ plan, seen: seen.map((each) => ({ ...each, impact: { ...each.impact, failedRequests } })) });
    });
    const { answer, reason } = drillVerdict(rows);
    expect(answer).toMatch(/machine.*5 failed/);
    expect(reason).toMatch(/worst.*partition.*90 failed/);
  });

  it('reports a higher p99, and does not say "no impact" if a single run does not recover', () => {
    const answer = (...impacts: readonly Partial<DrillImpact>[]) =>
      drillVerdict(
        rowsWith(...impacts)
          .map(summaryOf)
          .filter(({ failure }) => failure === 'region-10ms'),
      ).answer;
    const slower = { before: { medianMs: 45, p99Ms: 53 }, during: { medianMs: 60, p99Ms: 73 } };
    expect(answer(slower)).toBe('An RTT to the leader that is 10 ms longer raises p99 from 53 ms to 73 ms.');
    expect(answer({}, {}, { recoverySec: undefined })).toBe(
      'An RTT to the leader that is 10 ms longer fails no request, but slows some down.',
    );
  });

  it('gives an outcome that only some runs have with their share', () => {
    const [row] = rowsWith({ failedRequests: 9 }, { failedRequests: 4, withoutWritesSec: 2 }, {}).map(summaryOf);
    expect(drillVerdict([row!]).answer).toBe(
      'A leader crash causes 2.0 s without writes (in one of three runs) and 4 failed requests (in two of three runs).',
    );
  });

  describe('if no request fails and the p99 stays the same', () => {
    const verdict = (failure: string, impact: Partial<DrillImpact>) =>
      drillVerdict(
        rowsWith(impact)
          .map(summaryOf)
          .filter((row) => row.failure === failure),
      );

    it.each([
      ['permanent', 'region-10ms', { recoverySec: undefined }],
      ['long', 'leader-paused', { recoverySec: 21 }],
    ])('does not say "no impact" beside a %s recovery', (_, failure, impact) => {
      expect(verdict(failure, impact).answer).toMatch(/ fails no request, but slows some down\.$/);
    });

    it('claims no impact only for the API calls if the workload starts pods', () => {
      expect(verdict('region-10ms', { startsPods: true })).toEqual({
        answer: 'API calls show no impact from an RTT to the leader that is 10 ms longer.',
        reason: 'A drill does not judge how long pods take to start.',
      });
    });
  });

  it("quotes only numbers from the failure's table row", async () => {
    const impact = fc.record({
      withoutWritesSec: fc.double({ min: 0, max: 300, noNaN: true }),
      failedRequests: fc.nat(100_000),
      withoutControllersSec: fc.double({ min: 0, max: 300, noNaN: true }),
      isStillAbsent: fc.boolean(),
    });
    const numbersIn = (text: string): readonly string[] => text.match(/\d+(?:[.,]\d+)*/g) ?? [];
    const property = fc.property(fc.array(impact, { minLength: 1, maxLength: 6 }), (impacts) => {
      const { answer, reason, table } = drillReport('', { ...SETTING, rows: rowsWith(...impacts).slice(0, 1) })
        .sections[0]!;
      const inTable = table!.rows[0]!.cells.slice(1).flatMap((cell) => numbersIn(cell as string));
      for (const number of numbersIn(`${answer} ${reason}`)) expect(inTable).toContain(number);
    });
    for (const seed of SEEDS) await fc.assert(property, { seed, numRuns: 50 });
  });

  it('names no worst failure if no failure has an impact', () => {
    const { answer, reason } = drillVerdict(rowsWith({}).map(summaryOf));
    expect(`${answer} ${reason}`).not.toMatch(/worst/);
  });
});

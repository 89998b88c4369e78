// @module-tag slow
/*
 * Checks what `advise` predicts for drawn clusters, by sweeps with fresh seeds under the cluster's own workload. To check other or more
 * clusters, and to keep the numbers:
 *
 *     DRAWN_CASES=1..20 DRAWN_TABLE=table.txt npx vitest run test/tools/advise/predictions.test.ts
 */

import { sum } from 'd3-array';
import { expect, test } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { runSweep } from '../../../src/host/jobs/sweep.ts';
import { confidenceInterval, type Interval } from '../../../src/run/statistics/statistics.ts';
import { changed, type Document } from '../../../src/scenario/change.ts';
import { SHIPPED_CHOICES } from '../../../src/scenario/index.ts';
import type { Advice, Change, TimeoutsRow } from '../../../src/tools/advise/advice.ts';
import { advise, advisedDocument, fixedDocument } from '../../../src/tools/advise/advise.ts';
import { withTimeouts } from '../../../src/tools/advise/variant.ts';
import { drawnCases, recordCase } from '../../drawn-cases.ts';
import { sharedRunner } from './advised.ts';

const runner = sharedRunner();

/** Three members in three zones, with a light load. Half of the clusters have jitter and packet loss. */
function drawnCluster(seed: number): Document {
  const draws = new Streams(`predictions/${seed}`).stream('all');
  const between = (low: number, high: number): number => Math.round(low + (high - low) * draws.uniform());
  const rtt = { a: { b: `${between(8, 15)}ms`, c: `${between(20, 50)}ms` }, b: { c: `${between(20, 50)}ms` } };
  const heartbeatMs = draws.pickFrom([50, 100, 100]);
  const lossy = seed % 2 === 1 && { jitter: `${between(1, 3)}ms`, loss: `${between(5, 50) / 10}%` };
  return {
    name: `cluster-${seed}`,
    seed,
    cluster: {
      leader: draws.pickFrom(['m1', 'm2', 'm3']),
      raft: { 'heartbeat-interval': `${heartbeatMs}ms`, 'election-timeout': `${10 * heartbeatMs}ms` },
    },
    network: { zones: { rtt, spread: ['a', 'b', 'c'], ...lossy } },
    workload: { kind: 'open-loop', operations: { put: 1, lget: 1 }, rate: `${between(8, 15)}/s` },
    stop: { after: '10s' },
  };
}

/** A metric in each of some fresh runs. */
async function fresh(document: Document, metric: string, { seconds, runs }: { seconds: number; runs: number }) {
  const text = JSON.stringify({ ...document, seed: 'fresh', stop: { after: `${Math.ceil(seconds)}s` } });
  const { cells } = await runSweep({ text, fileName: 'cluster', jobs: 1, replications: runs });
  return cells.map(({ metrics }) => metrics[metric]!.value);
}

interface Check {
  readonly what: string;
  readonly predicted: number;
  readonly found: number;
  readonly holds: boolean;
}

/** A mean holds if it is within 10 % of the 95 % interval of the fresh runs. */
function meanCheck(what: string, predicted: number, { mean, ciLow, ciHigh }: Interval): Check {
  return { what, predicted, found: mean, holds: predicted >= 0.9 * ciLow && predicted <= 1.1 * ciHigh };
}

async function checkLatencies(today: Document, { changes }: Advice): Promise<readonly Check[]> {
  const checks: Check[] = [];
  let document = today;
  // Each of these changes was measured on top of the earlier ones.
  for (const kind of ['leader', 'endpoints', 'balancer']) {
    const change = changes.find((each) => each.kind === kind);
    if (change === undefined) continue;
    const advised = advisedDocument(document, [change]);
    for (const [when, each] of [
      ['before', document],
      ['after', advised],
    ] as const) {
      const waits = await fresh(each, 'wait_mean', { seconds: 20, runs: 6 });
      checks.push(meanCheck(`latency ${when} ${kind}`, change[when], confidenceInterval(waits)));
    }
    document = advised;
  }
  return checks;
}

async function checkTimeouts(today: Document, row: TimeoutsRow): Promise<readonly Check[]> {
  const { electionMs, outage, counted } = row;
  const document = withTimeouts(today, row);
  const crashed = changed(document, { faults: [{ at: '1030ms', action: 'crash', target: 'leader' }] });
  const outagesMs = await fresh(crashed, 'after_fault_new_leader', { seconds: 2 + electionMs / 200, runs: 16 });
  const elections = sum(await fresh(document, 'leader_changes', { seconds: counted.watchedSec, runs: 1 }));
  // Two counts of one Poisson process rarely differ by more than twice the square root of their sum.
  const agree = Math.abs(elections - counted.elections) <= 2 * Math.sqrt(elections + counted.elections);
  return [
    meanCheck(`outage with ${electionMs} ms`, 1000 * outage!.mean, confidenceInterval(outagesMs)),
    { what: `elections with ${electionMs} ms`, predicted: counted.elections, found: elections, holds: agree },
  ];
}

const STALL_FAULTS = {
  disk: (length: string) => ({ action: 'slow-disk', extra: length, for: '200ms' }),
  process: (length: string) => ({ action: 'pause', for: length }),
  network: (length: string) => ({ action: 'partition', from: 'peers', for: length }),
};

/** A survived stall holds if it deposes the leader in at most 3 of 30 runs. */
async function checkStalls(today: Document, { timeouts, stalls = [] }: Change): Promise<readonly Check[]> {
  const checks: Check[] = [];
  for (const { kind, afterMs } of stalls.filter(({ afterMs }) => afterMs > 0)) {
    let deposed = 0;
    for (const at of ['1010ms', '1143ms', '1277ms']) {
      const faults = [{ at, target: 'leader', ...STALL_FAULTS[kind](`${afterMs}ms`) }];
      const stalled = changed(withTimeouts(today, timeouts!), { faults });
      deposed += (await fresh(stalled, 'leader_changes', { seconds: 3 + afterMs / 500, runs: 10 })).filter(
        Boolean,
      ).length;
    }
    checks.push({
      what: `deposed by ${kind} stall of ${afterMs} ms`,
      predicted: 0,
      found: deposed,
      holds: deposed <= 3,
    });
  }
  return checks;
}

test.each(drawnCases('7..8'))('the predictions for drawn cluster %i hold in fresh runs', async (seed) => {
  const document = drawnCluster(seed);
  const advice = await advise({ runner: runner(), document, choices: SHIPPED_CHOICES, goal: 'mix' });
  const today = fixedDocument(document, advice.health);
  const checks = [...(await checkLatencies(today, advice))];
  for (const row of advice.timeouts.filter(({ whose }) => /today|advice/.test(whose)))
    checks.push(...(await checkTimeouts(today, row)));
  for (const change of [...advice.changes, ...advice.tradeOffs]) checks.push(...(await checkStalls(today, change)));

  recordCase(`${seed}: advised ${advice.changes.map(({ kind, to }) => `${kind} ${to}`).join(', ') || 'nothing'}`);
  for (const { what, predicted, found, holds } of checks)
    recordCase(
      `${seed}: ${holds ? 'ok' : 'MISS'} ${what}: predicted ${predicted.toFixed(1)}, found ${found.toFixed(1)}`,
    );
  expect(checks.length).toBeGreaterThan(1);
  expect(checks.filter(({ holds }) => !holds)).toEqual([]);
});

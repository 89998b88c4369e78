/* Tests the CPU calibration of `verify` without real servers: the "real" start is made up. */

import { median, range } from 'd3-array';
import { describe, expect, test } from 'vitest';
import { REPLICATIONS, valuesIn } from '../../../src/analysis/verify/agreement.ts';
import { type MetricValues, MILESTONES } from '../../../src/analysis/verify/observed.ts';
import { simulatedValues } from '../../../src/analysis/verify/simulated.ts';
import { changed, type Document } from '../../../src/scenario/change.ts';
import type { ResolvedScenario } from '../../../src/scenario/index.ts';
import {
  type CalibrationSides,
  calibrateCpu,
  fitSpeed,
  withCalibration,
} from '../../../src/tools/verify/cpu-calibration.ts';
import { planOf, type VerifyPlan } from '../../../src/tools/verify/plan.ts';
import { TrialFailed } from '../../../src/tools/verify/real/clock.ts';
import type { Trial } from '../../../src/tools/verify/real/trial.ts';

const START_UP = {
  name: 'start',
  cluster: { leader: 'm1' },
  workload: { kind: 'kube-apiserver-init', version: '1.34' },
};
const DELAYED = { ...START_UP, network: { members: { egress: { delay: '30ms' } } } };

function planFor(document: Document): VerifyPlan {
  return { ...planOf(document, ['The releases.', 'The network.']), warning: undefined, expect: [] };
}

const CALM = { stallMs: 3, diskStallMs: 1, saturatedRatio: 0, clientBusyRatio: 0.1, packetLatenessMs: 0.05 };

function trialWith(milestones: MetricValues, more: Partial<Trial> = {}): Trial {
  const rest = { requests: [], electedUs: [], injectionsUs: [], timeline: [], failures: [], files: {} };
  return { milestones, endUs: 60e6, conditions: CALM, overhead: { overheadMs: 0, overheadsMs: {} }, ...rest, ...more };
}

/** A start that serves at this time, and reaches one further milestone per second. */
const milestonesFrom = (servingSec: number): MetricValues =>
  Object.fromEntries(MILESTONES.map((name, i) => [name, servingSec + i]));

/** A made-up simulator, in which `serving` takes 2 s of waiting, 100 one-way delays, and CPU work: 2.7 s in the first ten runs, and otherwise 3 s. */
const simulate: CalibrationSides['simulate'] = async ({ scenario: { cluster, network } }, replications) => {
  const delaySec = (network.hosts[0]!.egress?.delayUs ?? 0) / 1e6;
  return replications.map((replication) => {
    const workSec = (replication < 10 ? 2.7 : 3) / cluster.clientSpeed;
    return { ...milestonesFrom(2 + 100 * delaySec + workSec), leader_changes: 0 };
  });
};

const calibrated = (document: Document, trial: Trial) =>
  calibrateCpu(planFor(document), { start: async () => trial, simulate });

describe('the CPU calibration', () => {
  test.each([
    { servingSec: 8, speed: 0.5 },
    { servingSec: 3, speed: 3 },
  ])('chooses and prints a speed of $speed if the real API server serves after $servingSec s', async (expected) => {
    const calibration = await calibrated(DELAYED, trialWith(milestonesFrom(expected.servingSec)));
    const { scenario, notes } = withCalibration(planFor(DELAYED), calibration);
    expect(scenario.cluster.clientSpeed).toBe(expected.speed);
    expect(notes).toEqual([
      'The releases.',
      expect.stringContaining(`--set cluster.client-cpu.speed=${expected.speed} `),
      'The network.',
    ]);
  });

  test("changes no setting but the speed of the clients' CPU", async () => {
    const calibration = await calibrated(DELAYED, trialWith(milestonesFrom(8)));
    const { document } = withCalibration(planFor(DELAYED), calibration);
    expect(document).toEqual(changed(DELAYED, { 'cluster.client-cpu.speed': 0.5 }));
  });

  test("makes one start, without the scenario's delays, zones, faults and time limit", async () => {
    const started: ResolvedScenario[] = [];
    const document = changed(DELAYED, {
      'cluster.members': ['a', 'b', 'c'].map((zone, i) => ({ name: `m${i + 1}`, zone })),
      'network.zones': { rtt: '20ms' },
      faults: [{ at: '1s', action: 'crash', target: 'leader' }],
      stop: { after: '2s' },
    });
    const start = async (scenario: ResolvedScenario): Promise<Trial> => {
      started.push(scenario);
      return trialWith(milestonesFrom(8));
    };
    await calibrateCpu(planFor(document), { start, simulate });
    expect(started).toEqual([planFor({ ...START_UP, stop: { after: '3m' } }).scenario]);
  });

  test.each([
    { delay: '0ms', isFitted: true },
    { delay: '1ms', isFitted: true },
    { delay: '10ms', isFitted: false },
  ])('says whether serving is fitted at a delay of $delay', async ({ delay, isFitted }) => {
    const document = changed(DELAYED, { 'network.members.egress.delay': delay });
    const { note } = (await calibrated(document, trialWith(milestonesFrom(8))))!;
    expect(note.includes('serving is fitted')).toBe(isFitted);
  });

  test('uses a start that kept the cores busy, but warns of other programs', async () => {
    const conditions = { ...CALM, saturatedRatio: 0.6, packetLatenessMs: 2 };
    expect(await calibrated(DELAYED, trialWith(milestonesFrom(8), { conditions }))).toMatchObject({
      speed: 0.5,
      note: expect.stringContaining('too low if other programs'),
    });
  });

  test.each<[string, Trial, string]>([
    ['agrees in every metric', trialWith(milestonesFrom(5.8)), 'already agrees'],
    ['does not finish', trialWith({ serving: 8 }), 'failed (it did not finish)'],
    [
      'loses a member',
      trialWith(milestonesFrom(8), { failures: ['m2 has exited\nits log'] }),
      'failed (m2 has exited)',
    ],
    ['stalls', trialWith(milestonesFrom(8), { conditions: { ...CALM, stallMs: 900 } }), 'stalled for 900 ms'],
    ['is faster than any CPU could make it', trialWith(milestonesFrom(1)), 'no speed lets'],
  ])('keeps a speed of 1, and says so, if the start %s', async (_, trial, reason) => {
    const calibration = await calibrated(DELAYED, trial);
    expect(calibration!.note).toContain('keeps a speed of 1');
    expect(calibration!.note).toContain(reason);
    expect(withCalibration(planFor(DELAYED), calibration).document).toEqual(DELAYED);
  });

  test('fits serving even if only a later milestone disagrees', async () => {
    const trial = trialWith({ ...milestonesFrom(5.75), total: 20 });
    expect(await calibrated(DELAYED, trial)).toMatchObject({ speed: 0.8 });
  });

  test('survives servers that do not start, but not an interruption', async () => {
    const failingWith = (error: Error) =>
      calibrateCpu(planFor(DELAYED), { start: () => Promise.reject(error), simulate });
    expect(await failingWith(new TrialFailed('waited 60 s for m1'))).toMatchObject({
      speed: 1,
      note: expect.stringContaining('failed (waited 60 s for m1)'),
    });
    await expect(failingWith(AbortSignal.abort().reason)).rejects.toMatchObject({ name: 'AbortError' });
  });

  test('starts no servers for another workload, or for a stacked topology', async () => {
    const sides = { start: () => Promise.reject(new Error('started')), simulate };
    const running = planFor({ ...DELAYED, workload: { kind: 'kubernetes', nodes: 0 }, stop: { after: '5s' } });
    expect(await calibrateCpu(running, sides)).toBeUndefined();
    const stacked = planFor(changed(DELAYED, { 'cluster.topology': 'stacked' }));
    expect(await calibrateCpu(stacked, sides)).toMatchObject({ speed: 1, note: expect.stringContaining('stacked') });
  });

  test('lets the median of the simulated runs serve when the real API server did', { tags: 'slow' }, async () => {
    const simulateRuns: CalibrationSides['simulate'] = async ({ scenario }, replications) => {
      // The runs may stop early, since only `serving` matters here.
      const short = { ...scenario, stop: { ...scenario.stop, afterUs: 4e6 } };
      return replications.map((replication) => simulatedValues(short, replication));
    };
    const plan = planFor(START_UP);
    const sides = { start: async () => trialWith(milestonesFrom(2.4)), simulate: simulateRuns };
    const runs = await simulateRuns(withCalibration(plan, await calibrateCpu(plan, sides)), range(REPLICATIONS));
    expect(Math.abs(median(valuesIn(runs, 'serving'))! / 2.4 - 1)).toBeLessThan(0.05);
  });
});

test('a fit gives up if the speed has no effect', async () => {
  expect(await fitSpeed({ realSec: 8, simulatedSec: 5 }, async () => 5)).toBeUndefined();
});

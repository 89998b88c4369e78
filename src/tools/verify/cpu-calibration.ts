/*
 * Calibrates the simulated CPU for a control plane's start-up, which takes seconds longer on a slow machine.
 *
 * The *calibrating start* is one extra start on real servers, without network delay or faults. It is never judged. One setting,
 * `cluster.client-cpu.speed`, is fitted so that the same start reaches one milestone, `serving`, at the same time in the simulation.
 * That milestone is mostly CPU work of kube-apiserver.
 *
 * Example: the real API server serves after 6.3 s, and the simulated one after 4.5 s. At a speed of 0.64, both take 6.3 s.
 */

import { least, medianIndex, range } from 'd3-array';
import { judgeValues, REPLICATIONS, ruleOf, TOLERANCES, valuesIn } from '../../analysis/verify/agreement.ts';
import { boundsOf, type MetricValues, valuesOf } from '../../analysis/verify/observed.ts';
import { changed } from '../../scenario/change.ts';
import type { ResolvedScenario } from '../../scenario/index.ts';
import { durationText } from '../../words/duration.ts';
import { sentences } from '../../words/list.ts';
import { stallOf, troubleOf } from './comparison.ts';
import { isStartUp } from './feasible.ts';
import { type CpuCalibration, planOf, type VerifyPlan } from './plan.ts';
import type { Trial } from './real/trial.ts';

/** The two sides that a calibration compares. */
export interface CalibrationSides {
  /** Runs a scenario on real servers. @throws TrialFailed */
  readonly start: (scenario: ResolvedScenario) => Promise<Trial>;
  /** Returns the metrics of these replications of a scenario, in their order. */
  readonly simulate: (plan: VerifyPlan, replications: readonly number[]) => Promise<readonly MetricValues[]>;
}

const TIME_LIMIT = { after: '3m' } as const;
const SPEED_PATH = 'cluster.client-cpu.speed';

/** Whether `calibrateCpu` starts real servers. A stacked API server runs on its member's cores, which the speed does not affect. */
export function needsCalibratingStart(scenario: ResolvedScenario): boolean {
  return isStartUp(scenario) && scenario.cluster.topology !== 'stacked';
}

/** @returns undefined unless the scenario is a start-up */
export async function calibrateCpu(plan: VerifyPlan, sides: CalibrationSides): Promise<CpuCalibration | undefined> {
  if (!isStartUp(plan.scenario)) return undefined;
  if (!needsCalibratingStart(plan.scenario)) return notCalibrated("stacked API servers share their members' cores");

  // Make the calibrating start. Nothing is fitted if the simulation already agrees with it.
  const calibrating = calibratingPlan(plan);
  const start = await measureStart(calibrating.scenario, sides);
  if ('failure' in start) return notCalibrated(`the calibrating start failed (${start.failure})`);
  const { measured, wasBusy } = start;
  const runs = await sides.simulate(calibrating, range(REPLICATIONS));
  if (judgeValues([measured], ruleOf(runs)).every(({ outcome }) => outcome !== 'disagrees')) {
    const note = 'The simulated CPU keeps a speed of 1, since an extra start without delay or faults already agrees.';
    return { speed: 1, note, measured };
  }

  // Fit the median run. A replication draws the same CPU work at every speed, so that run stays the median.
  const typical = medianIndex(valuesIn(runs, 'serving'));
  const servingSecOf = async (each: VerifyPlan) => (await sides.simulate(each, [typical]))[0]!['serving']!;
  const [realSec, simulatedSec] = [measured['serving']!, runs[typical]!['serving']!];
  const speed = await fitSpeed({ realSec, simulatedSec }, (tried) => servingSecOf(atSpeed(calibrating, tried)));
  const realTime = durationText(1e6 * realSec);
  if (speed === undefined) {
    return {
      ...notCalibrated(`no speed lets the simulated API server serve after ${realTime} without delay`),
      measured,
    };
  }

  // If the scenario's network hardly delays `serving`, the trial only repeats what was fitted.
  const ownSec = await servingSecOf(changedPlan(plan, { stop: TIME_LIMIT }));
  const isServingFitted = ownSec <= (1 + TOLERANCES.startUp.share) * simulatedSec;
  const note = sentences(
    `The CPU is calibrated by an extra start without delay or faults, whose API server served after ${realTime} instead of ${durationText(1e6 * simulatedSec)}.`,
    `Add --set ${SPEED_PATH}=${speed} to other commands to simulate this machine.`,
    wasBusy ? 'The cores were busy during that start, so the speed is too low if other programs were running.' : '',
    isServingFitted ? 'This scenario has little or no delay, so its metric serving is fitted, not predicted.' : '',
  );
  return { speed, note, measured };
}

/** Gives the simulated side the calibrated speed. The calibration's note follows the note on the releases and the disk. */
export function withCalibration(plan: VerifyPlan, calibration: CpuCalibration | undefined): VerifyPlan {
  if (calibration === undefined) return plan;
  const calibrated = calibration.speed === 1 ? plan : atSpeed(plan, calibration.speed);
  return { ...calibrated, notes: plan.notes.toSpliced(1, 0, calibration.note), calibration };
}

function notCalibrated(reason: string): CpuCalibration {
  const advice = 'If the real start-up is late, this machine may be slower than the simulated one.';
  return { speed: 1, note: `The simulated CPU keeps a speed of 1, because ${reason}. ${advice}` };
}

function changedPlan(plan: VerifyPlan, changes: Readonly<Record<string, unknown>>): VerifyPlan {
  return { ...plan, ...planOf(changed(plan.document, changes), plan.notes) };
}

function atSpeed(plan: VerifyPlan, speed: number): VerifyPlan {
  return changedPlan(plan, { [SPEED_PATH]: speed });
}

/** The same cluster and control plane, without the network and the faults, and with enough time to finish. */
function calibratingPlan(plan: VerifyPlan): VerifyPlan {
  const zones = plan.scenario.cluster.members.map((_, i) => [`cluster.members[${i}].zone`, undefined]);
  const changes = { ...Object.fromEntries(zones), network: undefined, faults: undefined, stop: TIME_LIMIT };
  return changedPlan(plan, changes);
}

/** Busy cores do not make the calibrating start fail, as they do a trial: a start without delay can keep the cores busy by itself. */
async function measureStart(
  scenario: ResolvedScenario,
  { start }: CalibrationSides,
): Promise<{ readonly measured: MetricValues; readonly wasBusy: boolean } | { readonly failure: string }> {
  try {
    const trial = await start(scenario);
    const unfinished = 'total' in boundsOf(trial, undefined) ? 'it did not finish' : undefined;
    const failure = trial.failures[0] ?? unfinished ?? stallOf(trial.conditions);
    if (failure !== undefined) return { failure: firstLineOf(failure) };
    return { measured: valuesOf(trial, undefined), wasBusy: troubleOf(trial) !== undefined };
  } catch (error) {
    // The error comes from another process, so only its name is left of its class.
    if (!(error instanceof Error) || error.name !== 'TrialFailed') throw error;
    return { failure: firstLineOf(error.message) };
  }
}

const firstLineOf = (text: string): string => text.split('\n', 1)[0]!;

/** The speeds that a machine can plausibly have. */
const SPEEDS = { min: 0.1, max: 10 } as const;
/** A fit ends once it is this close to the real time, as a share of that time. Two real starts differ by more. */
const PRECISION_RATIO = 0.01;
const MAX_STEPS = 6;

/**
 * Finds the speed at which the simulated API server serves as late as the real one. That time is nearly linear in 1 / speed, so
 * the secant method needs two or three steps.
 *
 * @param simulatedSec the time at a speed of 1
 * @returns a speed with two significant digits; undefined if even the best one is outside the tolerance for a start-up
 */
export async function fitSpeed(
  { realSec, simulatedSec }: { readonly realSec: number; readonly simulatedSec: number },
  servingSecAt: (speed: number) => Promise<number>,
): Promise<number | undefined> {
  const errorOf = ({ sec }: { readonly sec: number }): number => Math.abs(sec - realSec) / realSec;
  let last = { speed: 1, sec: simulatedSec };
  // The first step assumes that all of the time is CPU work.
  let previous = { speed: Number.POSITIVE_INFINITY, sec: 0 };
  const tried = [last];
  while (tried.length <= MAX_STEPS && errorOf(last) > PRECISION_RATIO) {
    const slope = (last.sec - previous.sec) / (1 / last.speed - 1 / previous.speed);
    if (slope <= 0) break;
    const slowness = Math.max(1 / last.speed + (realSec - last.sec) / slope, 1 / SPEEDS.max);
    const speed = Number(Math.max(1 / slowness, SPEEDS.min).toPrecision(2));
    if (tried.some((each) => each.speed === speed)) break;
    previous = last;
    last = { speed, sec: await servingSecAt(speed) };
    tried.push(last);
  }
  const best = least(tried, errorOf)!;
  return errorOf(best) <= TOLERANCES.startUp.share ? best.speed : undefined;
}

import { optionValues } from '../../engine/index.js';
import type { Setting } from '../../scenario/index.js';
import type { DrillBaseline } from '../drills/baseline.js';
import { type Observed, operationOf } from './observed.js';

/** How long the simulator takes for a call that a member answers at once, without any delay. A test checks it. */
export const SIMULATED_CALL_MS = 0.9;

/** The delays that the test harness added to a real cluster's requests. They are no error of the model, so comparisons allow for them. */
export interface Allowance {
  /** What the client and the packet switch added to a small call, ms. */
  readonly overheadMs: number;
  /** The same for each operation, with all its messages and bytes; default: `overheadMs`. */
  readonly overheadsMs?: Readonly<Record<string, number>> | undefined;
  /** The longest stall of the harness plus that of the disk, ms. */
  readonly stallMs: number;
}

export const NO_ALLOWANCE: Allowance = { overheadMs: 0, stallMs: 0 };

/** @param conditions of one trial */
export function allowanceOf(conditions: {
  readonly overheadMs?: number | undefined;
  readonly overheadsMs?: Allowance['overheadsMs'];
  readonly stallMs: number;
  readonly diskStallMs: number;
}): Allowance {
  const { overheadMs = 0, overheadsMs, stallMs, diskStallMs } = conditions;
  return { overheadMs, overheadsMs, stallMs: stallMs + diskStallMs };
}

/** @param operation `put`, `lget` */
export function overheadMsOf({ overheadMs, overheadsMs }: Allowance, operation: string): number {
  return overheadsMs?.[operation] ?? overheadMs;
}

/** A simulated run as the harness would have seen it. */
export function withOverhead(observed: Observed, allowance: Allowance): Observed {
  const requests = observed.requests.map((request) => {
    const { kind, endedUs } = request;
    if (endedUs === undefined) return request;
    return { ...request, endedUs: endedUs + 1000 * overheadMsOf(allowance, operationOf(kind)) };
  });
  return { ...observed, requests };
}

/** A request that may have waited for a stall of the machine is not blamed on a fault. */
export function withStalls(baseline: DrillBaseline, { stallMs }: Allowance): DrillBaseline {
  const limits = Object.entries(baseline.limitsUs).map(([kind, us]) => [kind, us + 1000 * stallMs]);
  return { ...baseline, limitsUs: Object.fromEntries(limits) };
}

type Section = Readonly<Record<string, unknown>>;
const THINK_TIME = { 'think-time': { type: 'duration', default: '0s', help: '' } } as const;

/**
 * Callers that wait for each response send fewer requests through the harness. These settings make the simulated ones pause for its
 * overhead.
 *
 * @param document a scenario as it is written
 */
export function slowedCallers(document: Section, { overheadMs, overheadsMs = {} }: Allowance): readonly Setting[] {
  const workload = document['workload'] as Section;
  const all = Object.values(overheadsMs);
  const addedUs = 1000 * (all.length === 0 ? overheadMs : all.reduce((sum, ms) => sum + ms) / all.length);
  const slowed = (path: string, { 'think-time': written = '0s' }: Section): Setting => {
    const { thinkTimeUs } = optionValues(THINK_TIME, { 'think-time': written });
    return { path: `${path}.think-time`, value: `${Math.round(thinkTimeUs + addedUs)}us` };
  };
  if (workload['kind'] === 'sequential' || workload['kind'] === 'closed-loop') return [slowed('workload', workload)];
  const streams = Object.entries((workload['streams'] ?? {}) as Readonly<Record<string, Section>>);
  return streams.flatMap(([name, stream]) => ('rate' in stream ? [] : slowed(`workload.streams.${name}`, stream)));
}

/*
 * Makes a simulation comparable with a trial of the same scenario.
 *
 * The *harness* (the test clients, and the user-space packet switch that emulates the network) adds latency to each real request,
 * and the machine may stall. Neither is an error of the model, so both are measured and applied to the simulation as an
 * *allowance*.
 */

import { optionValues } from '../../engine/index.ts';
import type { DrillBaseline } from '../../run/impact/baseline.ts';
import type { Setting } from '../../scenario/index.ts';
import { type Observed, operationOf } from './observed.ts';

/** How long the simulator takes for a call that a member answers at once, without any delay. A test checks it. */
export const SIMULATED_CALL_MS = 0.9;

export interface Allowance {
  /** What the client and the packet switch added to a small call, ms. */
  readonly overheadMs: number;
  /** The overhead by operation, such as `put`, with all its messages and bytes; default: `overheadMs`. */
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

/** @param operation a name such as `put`, or `lget` for a linearizable get */
export function overheadMsOf({ overheadMs, overheadsMs }: Allowance, operation: string): number {
  return overheadsMs?.[operation] ?? overheadMs;
}

/** Adds the harness's overhead to the latency of each request of a simulated run. */
export function withOverhead(observed: Observed, allowance: Allowance): Observed {
  const requests = observed.requests.map((request) => {
    const { kind, endedUs } = request;
    if (endedUs === undefined) return request;
    return { ...request, endedUs: endedUs + 1000 * overheadMsOf(allowance, operationOf(kind)) };
  });
  return { ...observed, requests };
}

/** Raises the latencies above which a request counts as slow, so that a stall of the machine is not blamed on a fault. */
export function withStalls(baseline: DrillBaseline, { stallMs }: Allowance): DrillBaseline {
  const limits = Object.entries(baseline.limitsUs).map(([kind, us]) => [kind, us + 1000 * stallMs]);
  return { ...baseline, limitsUs: Object.fromEntries(limits) };
}

type Section = Readonly<Record<string, unknown>>;
const THINK_TIME = { 'think-time': { type: 'duration', default: '0s', help: '' } } as const;

/**
 * Callers that wait for each response send fewer requests when the harness slows them down. This returns settings that add the
 * mean overhead to the think time of such simulated callers. A stream of requests with a fixed `rate` is left unchanged.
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

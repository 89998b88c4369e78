import type { Usual } from '../drills/usual.js';
import type { Observed } from './observed.js';

/** What the machine did to the real requests, and that is not the model's error. Both sides are judged with it. */
export interface Allowance {
  /** What the client and the packet switch added to each call, ms. */
  readonly overheadMs: number;
  /** The longest stall of the harness plus that of the disk, ms. */
  readonly stallMs: number;
}

export const NO_ALLOWANCE: Allowance = { overheadMs: 0, stallMs: 0 };

/** @param conditions of one trial */
export function allowanceOf(conditions: {
  readonly overheadMs?: number | undefined;
  readonly stallMs: number;
  readonly diskStallMs: number;
}): Allowance {
  return { overheadMs: conditions.overheadMs ?? 0, stallMs: conditions.stallMs + conditions.diskStallMs };
}

/** A simulated run as the harness would have seen it. */
export function withOverhead(observed: Observed, { overheadMs }: Allowance): Observed {
  const requests = observed.requests.map((request) =>
    request.endedUs === undefined ? request : { ...request, endedUs: request.endedUs + 1000 * overheadMs },
  );
  return { ...observed, requests };
}

/** A request that may have waited for a stall of the machine is not blamed on a fault. */
export function withStalls(usual: Usual, { stallMs }: Allowance): Usual {
  const limits = Object.entries(usual.limitsUs).map(([kind, us]) => [kind, us + 1000 * stallMs]);
  return { ...usual, limitsUs: Object.fromEntries(limits) };
}

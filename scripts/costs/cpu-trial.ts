/* Builds and runs driver/cpu-trial, which measures the CPU time of three real members. Its source explains the fields. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface TrialStream {
  readonly operation: string;
  readonly to: string;
  readonly prefix?: string;
  readonly callers?: number;
  readonly connections?: number;
  readonly ratePerSec?: number;
  readonly keys?: number;
  readonly valueBytes?: number;
  readonly previousValues?: boolean;
}

export interface Trial {
  readonly tls?: boolean;
  readonly cores?: number;
  readonly delayMs?: number;
  readonly lengthMs: number;
  readonly streams: readonly TrialStream[];
}

type ByProcess = readonly [leader: number, follower: number, otherFollower: number, client: number];

export interface TrialOutcome {
  readonly version: string;
  readonly seconds: number;
  readonly cpuUs: ByProcess;
  /** System calls. */
  readonly writes: ByProcess;
  readonly streams: readonly { readonly count: number; readonly failures: number; readonly medianMs: number }[];
}

export type RunTrial = (trial: Trial) => TrialOutcome;

const DRIVER = join(import.meta.dirname, '../../driver');
const DEADLINE_MS = 600_000;

/** Builds the Go program, and returns a function that runs one trial with this etcd binary. */
export function trialsWith(etcd: string): RunTrial {
  const folder = mkdtempSync(join(tmpdir(), 'cpu-trial-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  const program = join(folder, 'cpu-trial');
  execFileSync('go', ['build', '-C', DRIVER, '-o', program, './cpu-trial'], { stdio: 'inherit', timeout: DEADLINE_MS });
  return (trial) =>
    JSON.parse(execFileSync(program, [etcd], { input: JSON.stringify(trial), encoding: 'utf8', timeout: DEADLINE_MS }));
}

/* What the scripts that record and judge trials on real etcd have in common. A *trial* is one run of a scenario on real members. */

import type { MetricVerdict } from '../src/analysis/verify/agreement.ts';
import type { Allowance } from '../src/analysis/verify/allowance.ts';
import type { MetricValues, StepAttempt } from '../src/analysis/verify/observed.ts';
import type { Document } from '../src/scenario/change.ts';
import { InvalidScenario, type Parsed, parseScenario, type Setting } from '../src/scenario/index.ts';

interface WrittenRelease extends Document {
  readonly version?: string;
  readonly patch?: number;
}

export interface WrittenFault {
  readonly action: string;
  readonly target?: string;
  readonly every?: string;
}

/** A trial's scenario as a file has it. Only the settings that the scripts read have types. */
export interface TrialScenario extends Document {
  readonly name: string;
  readonly cluster?: WrittenRelease & { readonly raft?: Document };
  readonly network?: Document;
  readonly client?: WrittenRelease & { readonly retry?: unknown };
  readonly workload: { readonly kind: string };
  readonly faults?: readonly WrittenFault[] | undefined;
}

export interface Prediction {
  readonly at: string;
  readonly commit: string;
  /** Each metric's value in every simulated run; null where a run had none. */
  readonly runs: Readonly<Record<string, readonly (number | null)[]>>;
  readonly steps?: readonly StepAttempt[];
}

/** An entry of a JSON file in measurements/predictions/. Only the fields that the scripts read back have types. */
export interface TrialRecord {
  readonly name: string;
  readonly scenario: TrialScenario;
  /** Which of the simulated runs' random requests the trial sends; default: 0. */
  readonly replication?: number;
  readonly allowedStallMs: number;
  readonly predicted: Prediction;
  /** How many trials were inconclusive. */
  inconclusive?: number;
  // The other fields are absent until the trial has been measured.
  readonly values?: MetricValues;
  readonly conditions?: Partial<Allowance>;
  readonly score?: readonly Partial<MetricVerdict>[];
}

/** @throws InvalidScenario */
export function parsed(document: TrialScenario, set: readonly Setting[] = []): Extract<Parsed, { ok: true }> {
  const result = parseScenario(JSON.stringify(document), document.name, { set });
  if (!result.ok) throw new InvalidScenario(result.errors);
  return result;
}

/** A replacer for `JSON.stringify` that keeps three decimals. */
export function rounded(_key: string, value: unknown): unknown {
  return typeof value === 'number' ? Number(value.toFixed(3)) : value;
}

import type { Choices, ResolvedScenario } from '../../scenario/index.ts';
import { type KeyPath, parsePath, valueAt } from '../../scenario/path.ts';
import type { SentencePart } from './control.ts';

/** A scenario, with all that it takes to describe it as the playground's editable sentence. */
export interface DescribedScenario {
  readonly settings: ResolvedScenario;
  /** The scenario's YAML as plain data, without defaults. */
  readonly data: unknown;
  /** The balancers, workloads and faults that the scenario may name. */
  readonly choices: Choices;
  /** How long its run takes in simulated time, as far as that is known. */
  readonly lengthUs: number;
  /** The path of the egress delay that a sweep varies, if one sentence describes all its values. */
  readonly variedDelay?: string | undefined;
  /** Indexes into `settings.faults`, in the order of the sentence; default: chronological. */
  readonly faultOrder?: readonly number[] | undefined;
}

/** The value that the YAML has at a path; undefined if it leaves the setting at its default. */
export function writtenAt({ data }: DescribedScenario, path: string): unknown {
  return valueAt(data, parsePath(path) as KeyPath);
}

export function memberNames({ settings }: DescribedScenario): readonly string[] {
  return settings.cluster.members.map(({ name }) => name);
}

/** Rounds a time down to 1, 2 or 5 times a power of ten, but to no less than 1 ms. */
export function roundTimeUs(us: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(1000, us)));
  return [5, 2, 1].map((factor) => factor * power).find((round) => round <= us) ?? power;
}

/** `15ms`, `2s`, as scenarios write it. */
export function writtenTime(us: number): string {
  return us < 1e6 ? `${us / 1e3}ms` : `${us / 1e6}s`;
}

/** Short sentences, each without its full stop. */
export type Details = readonly (readonly SentencePart[])[];

// What a benchmark is, and the list of all of them.

import type { Figure } from './figures.ts';

/** Each is a module in this folder that exports the fields of `Benchmark`. */
export const NAMES = [
  'start-up',
  'engine',
  'raft',
  'check',
  'history',
  'e2e',
  'clients',
  'counts',
  'instructions',
  'delay-sweep',
  'delay-sweep-large',
  'commands',
  'first-output',
  'nodes',
  'kubernetes',
  'kubernetes-large',
  'kubernetes-large-7',
  'again',
  'thesis-sweep',
  'short-cells',
  'frame',
];

export interface Benchmark {
  /** How often it is measured by default. */
  readonly rounds: number;
  /** Whether it heeds `isTrial`. In a trial, the other benchmarks are only prepared. */
  readonly hasTrial?: boolean;
  /** Sets the benchmark up, and lets V8 optimise its code. */
  prepare(settings: Settings): Round | Promise<Round>;
}

export interface Settings {
  /** The URL of the `dist/` folder of the build that is measured, with a final slash. */
  readonly dist: string;
  /** For how many virtual minutes the Kubernetes clusters run. */
  readonly minutes?: number | undefined;
  /** A *trial* does a tiny amount of work. It only shows that the benchmark still runs, and its figures mean nothing. */
  readonly isTrial?: boolean | undefined;
}

/** Measures once. */
export type Round = () => readonly Figure[] | Promise<readonly Figure[]>;

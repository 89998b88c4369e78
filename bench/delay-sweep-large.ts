// The main sweep with ten times as many cells.

import type { Round, Settings } from './benchmark.ts';
import { costOf } from './command.ts';
import { sweepOf } from './delay-sweep.ts';

export const rounds = 1;

export function prepare({ dist }: Settings): Round {
  return () => costOf('200 cells', dist, sweepOf(100));
}

// The main sweep with ten times as many cells.

import { costOf } from './command.mjs';
import { sweepOf } from './delay-sweep.mjs';

export const rounds = 1;

export function prepare({ dist }) {
  return () => costOf('200 cells', dist, sweepOf(100));
}

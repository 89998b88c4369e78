import { join } from 'node:path';
import { RAW_MEASUREMENTS } from '../src/tools/reproduce/measurements.ts';

/** The path of a file or folder in measurements/. */
export function measured(...path: readonly string[]): string {
  return join(RAW_MEASUREMENTS, ...path);
}

// The reference table of a run's metrics, generated from their declarations.

import { RUN_METRICS } from '../../src/run/measuring/metrics.ts';
import { markdownTable } from './results.ts';

/** One line per metric. */
export function metricsTable(): string {
  return markdownTable(
    ['metric', 'unit', 'better', 'what it is'],
    RUN_METRICS.map(({ name, unit, better, isSpeed, help, sampled }) => [
      `\`${name}\`${sampled ? ' (statistics)' : ''}`,
      unit,
      isSpeed ? `${better} (a speed)` : better,
      help,
    ]),
  );
}

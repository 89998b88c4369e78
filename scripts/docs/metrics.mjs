// The reference table of a run's metrics, generated from their declarations.

import { markdownTable } from './results.mjs';

/** One line per metric. */
export async function metricsTable() {
  const { RUN_METRICS } = await import('../../dist/run/measuring/metrics.js');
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

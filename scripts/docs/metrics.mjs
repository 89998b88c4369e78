// What the metrics of a run mean, from where the program declares them.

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

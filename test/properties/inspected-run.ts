import { Observations } from '../../src/model/observations.ts';
import { type InspectedRun, runScenario } from '../../src/run/run.ts';
import { parseScenario } from '../../src/scenario/index.ts';

/**
 * Runs a scenario, and gives read access to its state as well as to its metrics.
 *
 * @param isOver is called at 0 s and after every simulated second. Every call but the first may end the run.
 */
export function inspectedRun(
  written: object,
  isOver?: (run: InspectedRun, nowSec: number) => boolean,
  observations = new Observations(),
) {
  const parsed = parseScenario(JSON.stringify(written), 'scenario.yaml');
  if (!parsed.ok) throw new Error(parsed.errors.map(({ path, message }) => `${path}: ${message}`).join('\n'));
  let inspected!: InspectedRun;
  const { metrics } = runScenario(parsed.scenario, {
    replication: 0,
    document: written,
    version: 'test',
    observations,
    inspect(run) {
      inspected = run;
      isOver?.(run, 0);
    },
    isOver: isOver && (({ startUs, endUs }) => isOver(inspected, (endUs - startUs) / 1e6)),
  }).result;
  return { inspected, metrics, value: (metric: string): number => metrics[metric]?.value ?? 0 };
}

/*
 * The sentence with which a sweep's summary mentions the false alarms of `pick-leader-forecast`; sweep-answer.ts calls it.
 * A *false alarm* is a forecast of a delay while the leader has no `egress-delay` fault. The leadership transfers that
 * follow false alarms can explain a slow cell.
 */

import type { CellResult } from '../../analysis/judging/cell.ts';
import { counted } from '../../words/number.ts';

/**
 * For example: "The forecaster raised 48 false alarms in three runs, but did not transfer leadership in those runs."
 *
 * @returns an empty text if no run had a false alarm
 */
export function falseAlarmsText(runs: readonly Pick<CellResult, 'metrics'>[]): string {
  let affectedRuns = 0;
  let falseAlarms = 0;
  let transfers = 0;
  for (const { metrics } of runs) {
    const inRun = metrics['forecast_false_alarms']?.value ?? 0;
    if (inRun === 0) continue;
    affectedRuns++;
    falseAlarms += inRun;
    transfers += metrics['forecast_moves']?.value ?? 0;
  }
  if (affectedRuns === 0) return '';
  const raised = `The forecaster raised ${counted(falseAlarms, 'false alarm')} in ${counted(affectedRuns, 'run')}`;
  const where = affectedRuns === 1 ? 'in that run' : 'in those runs';
  if (transfers === 0) return `${raised}, but did not transfer leadership ${where}.`;
  return `${raised}, and started ${counted(transfers, 'leadership transfer')} ${where}.`;
}

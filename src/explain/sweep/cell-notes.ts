/* Collects a sweep's caveats about Kubernetes (start-notes.ts). Each caveat appears once, with the cells that it applies to. */

import { max } from 'd3-array';
import type { ResolvedScenario } from '../../scenario/config.ts';
import { pathsSetBy } from '../../scenario/sweep/cases.ts';
import { capital, sentences } from '../../words/list.ts';
import { extrapolationNote, kubeadmNote, originNote } from '../start-notes.ts';
import { describeCells, scenarioIn } from './axis-words.ts';
import { type Grid, type GridCell, gridCells } from './grid.ts';

/** Only these settings can change a note, and reading a scenario takes milliseconds. */
const RELEVANT_PATHS =
  /^(network|cluster$|cluster\.(members|topology)|workload$|workload\.(kind|version|restart|local-steps))/;

/** Which cells of a sweep under Kubernetes start too slowly for kubeadm, or lie beyond what was measured. */
export function kubernetesNotes(grid: Grid): string {
  const cells = gridCells(grid).filter(({ runs }) =>
    runs.some(({ metrics }) => 'readyz' in metrics || 'api_calls' in metrics),
  );

  // Parse one scenario for each group of cells that agree in the relevant settings.
  const relevant = grid.scenario.axes.filter((axis) => pathsSetBy(axis).some((path) => RELEVANT_PATHS.test(path)));
  const alike = Map.groupBy(cells, ({ cell }) => JSON.stringify(relevant.map(({ path }) => cell[path])));
  const scenarios = new Map<GridCell, ResolvedScenario>();
  for (const group of alike.values()) {
    const scenario = scenarioIn(grid.scenario, group[0]!.cell);
    if (scenario === undefined) continue;
    for (const cell of group) scenarios.set(cell, scenario);
  }

  // Prefix each distinct note with its cells, such as "with members = 5", unless it applies to all cells.
  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const notesWithCells = (noteOf: (scenario: ResolvedScenario, cell: GridCell) => string): readonly string[] => {
    const cellsByNote = Map.groupBy([...scenarios.keys()], (cell) => noteOf(scenarios.get(cell)!, cell));
    return [...cellsByNote].map(([note, affected]) => {
      const where = note && describeCells(axes, affected, cells);
      return where === '' ? note : `${where}, ${note}`;
    });
  };
  const notes = [
    ...notesWithCells((scenario, { runs }) =>
      kubeadmNote(
        scenario,
        max(runs, ({ metrics }) => metrics['readyz']?.value),
      ),
    ),
    ...notesWithCells(extrapolationNote),
    originNote(...new Set(scenarios.values())),
  ];
  return sentences(...notes.map((note) => note && `${capital(note)}.`));
}

import { max } from 'd3-array';
import { groupBy } from '../../engine/index.js';
import { parseScenario } from '../../scenario/parse.js';
import { capital, listed, sentences } from '../../words/list.js';
import { countText } from '../../words/number.js';
import { extrapolationNote, kubeadmNote, originNote } from '../start-notes.js';
import { placeOf } from './axis-words.js';
import { type Grid, type GridCell, gridCells } from './grid.js';

const MAX_PLACES = 3;
/** Only these settings can change a note, and reading a scenario takes milliseconds. */
const RELEVANT_PATHS =
  /^(network|cluster$|cluster\.(members|topology)|workload$|workload\.(kind|version|restart|local-steps))/;

/** Which cells of a sweep under Kubernetes start too slowly for kubeadm, or lie beyond what was measured. */
export function kubernetesNotes(grid: Grid): string {
  const { text, set, choices } = grid.scenario;
  const cells = gridCells(grid).filter(({ runs }) =>
    runs.some(({ metrics }) => 'readyz' in metrics || 'api_calls' in metrics),
  );
  const alike = groupBy(cells, ({ cell }) =>
    JSON.stringify(Object.entries(cell).filter(([path]) => RELEVANT_PATHS.test(path))),
  );
  const notes = [...alike.values()].flatMap((group) => {
    const values = Object.entries(group[0]!.cell).map(([path, value]) => ({ path, value }));
    const parsed = parseScenario(text, 'scenario.yaml', { set: [...set, ...values], choices, sweep: 'ignored' });
    if (!parsed.ok) return [];
    const { scenario } = parsed;
    return group.flatMap((cell) => {
      const slowestSec = max(cell.runs, ({ metrics }) => metrics['readyz']?.value);
      return [kubeadmNote(scenario, slowestSec), extrapolationNote(scenario), originNote(scenario)].flatMap(
        (note, rank) => (note ? { cell, note, rank } : []),
      );
    });
  });
  const texts = [
    ...groupBy(
      notes.sort((a, b) => a.rank - b.rank),
      ({ note }) => note,
    ),
  ].map(([note, group]) => {
    const where = placesOf(grid, new Set(group.map(({ cell }) => cell)), cells);
    return capital(`${where && `${where}, `}${note}.`);
  });
  return sentences(...texts);
}

/** Says where a note applies: by one axis value if all its cells are affected, else cell by cell. Empty if all cells are. */
function placesOf(grid: Grid, affected: ReadonlySet<GridCell>, all: readonly GridCell[]): string {
  if (affected.size === all.length) return '';
  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const unaffected = all.filter((each) => !affected.has(each));
  const unaffectedValues = axes.map(({ path }) => new Set(unaffected.map(({ cell }) => cell[path])));
  const places = new Set(
    [...affected].map(({ cell }) => {
      const decidingAxis = axes.find(({ path }, i) => !unaffectedValues[i]!.has(cell[path]));
      return placeOf(decidingAxis ? [decidingAxis] : axes, cell);
    }),
  );
  const [first] = places;
  return places.size > MAX_PLACES ? `in ${countText(affected.size)} cells, first ${first}` : listed([...places]);
}

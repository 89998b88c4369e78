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
const DECIDING =
  /^(network|cluster$|cluster\.(members|topology)|workload$|workload\.(kind|version|restart|local-steps))/;

/** Which cells of a sweep under Kubernetes start too slowly for kubeadm, or lie beyond what was measured. */
export function kubernetesNotes(grid: Grid): string {
  const { text, set, choices } = grid.scenario;
  const cells = gridCells(grid).filter(({ runs }) =>
    runs.some(({ metrics }) => 'readyz' in metrics || 'api_calls' in metrics),
  );
  const alike = groupBy(cells, ({ cell }) =>
    JSON.stringify(Object.entries(cell).filter(([path]) => DECIDING.test(path))),
  );
  const notes = [...alike.values()].flatMap((own) => {
    const values = Object.entries(own[0]!.cell).map(([path, value]) => ({ path, value }));
    const parsed = parseScenario(text, 'scenario.yaml', { set: [...set, ...values], choices, sweep: 'ignored' });
    if (!parsed.ok) return [];
    const { scenario } = parsed;
    return own.flatMap((cell) => {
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
  ].map(([note, own]) => {
    const where = placesOf(grid, new Set(own.map(({ cell }) => cell)), cells);
    return capital(`${where && `${where}, `}${note}.`);
  });
  return sentences(...texts);
}

/** Names the value of an axis if all its cells are meant, and the other cells one by one. Empty if all are meant. */
function placesOf(grid: Grid, meant: ReadonlySet<GridCell>, all: readonly GridCell[]): string {
  if (meant.size === all.length) return '';
  const axes = grid.axes.filter(({ values }) => values.length > 1);
  const others = all.filter((each) => !meant.has(each));
  const mixed = axes.map(({ path }) => new Set(others.map(({ cell }) => cell[path])));
  const places = new Set(
    [...meant].map(({ cell }) => {
      const whole = axes.find(({ path }, i) => !mixed[i]!.has(cell[path]));
      return placeOf(whole ? [whole] : axes, cell);
    }),
  );
  const [first] = places;
  return places.size > MAX_PLACES ? `in ${countText(meant.size)} cells, first ${first}` : listed([...places]);
}

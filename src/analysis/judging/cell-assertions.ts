/*
 * Finds the assertions of each cell of a sweep. A *named case* is an axis value that changes several settings. A case or an axis may
 * set `expect` like any other setting, and then replaces the scenario's top-level assertions in its cells.
 *
 * Example: the scenario asserts `errors = 0`, and its case `far` has `expect: [wait_mean < 1s]`. Then `wait_mean < 1s` applies only
 * with `design=far`, and `errors = 0` only with the other cases.
 */

import { cellsOf, type ResolvedScenario } from '../../scenario/index.ts';
import { valueAt } from '../../scenario/path.ts';
import { applySettings } from '../../scenario/settings.ts';
import { pathsSetBy } from '../../scenario/sweep/cases.ts';
import { type Assertion, type CellValues, readAssertion } from './assertions.ts';
import { withFailureBounds } from './lost-work.ts';

interface ParsedScenario {
  readonly scenario: Pick<ResolvedScenario, 'expect' | 'sweep'>;
  /** The scenario file's content after `--set`. */
  readonly document: unknown;
}

/** The text of an assertion, and the cells that this entry is about. */
export interface WrittenAssertion extends Pick<Assertion, 'text' | 'onlyIn'> {
  /** Set for a top-level assertion that does not apply in these cells, since they have an `expect` of their own. */
  readonly isReplaced?: true;
}

/** Matches the path `expect`, and the paths of its items, such as `expect[0]`. */
const EXPECT_PATH = /^expect($|[[.])/;

/**
 * Lists each assertion's text with the cells in which it applies, or in which it is replaced.
 *
 * @param cells the cells that run; default: all cells of the sweep. A single run without axes is the cell `{}`.
 */
export function writtenAssertions(
  { scenario, document }: ParsedScenario,
  cells?: readonly CellValues[],
): readonly WrittenAssertion[] {
  const topLevel = scenario.expect ?? [];
  const axes = scenario.sweep.axes.filter((axis) => pathsSetBy(axis).some((path) => EXPECT_PATH.test(path)));
  if (axes.length === 0) return topLevel.map((text) => ({ text }));

  // Cells that agree in all axes that set `expect` have the same assertions, and form one group.
  const groups = new Map<string, { readonly values: CellValues; readonly texts: readonly string[] }>();
  for (const cell of cells ?? cellsOf(scenario.sweep)) {
    const entries = Object.entries(cell).filter(([path]) => axes.some((axis) => axis.path === path));
    const key = JSON.stringify(entries);
    if (groups.has(key)) continue;
    const { data } = applySettings(
      document,
      entries.map(([path, value]) => ({ path, value })),
    );
    groups.set(key, { values: Object.fromEntries(entries), texts: textsIn(valueAt(data, ['expect'])) });
  }

  // An entry needs `onlyIn` unless it covers all groups.
  const all = [...groups.values()];
  const where = (some: typeof all) => (some.length === all.length ? {} : { onlyIn: some.map(({ values }) => values) });
  const written: WrittenAssertion[] = [];
  for (const text of new Set([...topLevel, ...all.flatMap(({ texts }) => texts)])) {
    const having = all.filter(({ texts }) => texts.includes(text));
    const lacking = all.filter(({ texts }) => !texts.includes(text));
    if (having.length > 0) written.push({ text, ...where(having) });
    if (lacking.length > 0 && topLevel.includes(text)) written.push({ text, ...where(lacking), isReplaced: true });
  }
  return written;
}

/**
 * The parsed assertions of a sweep. Assertions that are invalid, or are about a drill or a plug-in's metric, are silently
 * skipped.
 */
export function readableAssertions(parsed: ParsedScenario): readonly Assertion[] {
  const assertions: Assertion[] = [];
  for (const { text, isReplaced, ...where } of writtenAssertions(parsed)) {
    const assertion = readAssertion(text, { failures: [] });
    if (!isReplaced && 'metric' in assertion) assertions.push({ ...assertion, ...where });
  }
  return withFailureBounds(assertions);
}

/** Every assertion that a scenario's document has, at its top level or anywhere in its sweep. */
export function assertionTextsIn(document: unknown): readonly string[] {
  const inAxes = (value: unknown): readonly string[] =>
    entriesOf(value).flatMap(([key, inner]) => (EXPECT_PATH.test(key) ? textsIn(inner) : inAxes(inner)));
  return [...textsIn(valueAt(document, ['expect'])), ...inAxes(valueAt(document, ['sweep', 'axes']))];
}

/** All strings in a value, however deeply they are nested. */
function textsIn(value: unknown): readonly string[] {
  return typeof value === 'string' ? [value] : entriesOf(value).flatMap(([, inner]) => textsIn(inner));
}

function entriesOf(value: unknown): readonly [string, unknown][] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : [];
}

/*
 * Keeps a scenario's YAML valid after an edit in the playground: parses it, repairs the setting that an error names, and
 * repeats.
 */

import { isMap, isSeq, parseDocument } from 'yaml';
import type { ScenarioError } from '../../scenario/index.ts';
import { type KeyPath, parsePath } from '../../scenario/path.ts';
import { readScenario } from '../read-scenario.ts';
import { withoutValue, withWritten } from './splice.ts';

/** Maximum number of repairs: a list of axes can hold many invalid values. */
const MAX_REPAIRS = 60;

/**
 * Repairs settings that another change has invalidated, such as a fault whose member no longer exists.
 *
 * @returns the text unchanged if no repair applies
 */
export function mended(text: string): string {
  let current = text;
  for (let repairs = 0; repairs < MAX_REPAIRS; repairs++) {
    const parsed = readScenario(current);
    if (parsed.ok) return current;
    const repaired = repair(current, parsed.errors[0]!);
    if (repaired === undefined || repaired === current) return text;
    current = repaired;
  }
  return text;
}

/** Takes out the values of a sweep that no longer fit the scenario. This is too slow for every animation frame. */
export function withValidSweep(text: string): string {
  let current = text;
  for (let repairs = 0; repairs < MAX_REPAIRS; repairs++) {
    const parsed = readScenario(current, { sweep: 'by-value' });
    if (parsed.ok) return current;
    // From the end, so that the indexes of the others stay valid.
    const path = parsed.errors.map((error) => pathInSweep(current, error)).findLast((each) => each !== undefined);
    if (path === undefined) return current;
    current = withoutValue(current, path);
  }
  return current;
}

type Repair = (text: string, path: KeyPath) => string;

const remove: Repair = withoutValue;
const allowQuorumLoss: Repair = (text) => withWritten(text, ['allow-quorum-loss'], true);

/** Repairs by the path of the error. The first match applies. */
const REPAIRS: readonly (readonly [where: RegExp, repair: Repair])[] = [
  [/^faults\[\d+\]\.target\b/, (text, path) => withWritten(text, path.slice(0, 3), 'follower')],
  [/^faults\[\d+\]$/, allowQuorumLoss],
  [/^faults\[\d+\]\./, remove],
  [/^network\.zones\.(jitter|loss)\b/, (text, path) => withoutValue(text, path.slice(0, 3))],
  [/\.loss$/, allowQuorumLoss],
  [/^cluster\.leader$/, remove],
  [/^cluster\.apiservers$/, (text, path) => withWritten(text, path, 1)],
  [/^client\.balancer\./, remove],
  [/^client\.endpoints/, (text) => withoutValue(text, ['client', 'endpoints'])],
  [/^network\.(hosts|zones\.of)\./, remove],
  [/^network\.links\[\d+\]/, (text, path) => withoutValue(text, path.slice(0, 3))],
  [/^network\.members\.egress\./, remove],
  [/^workload$/, (text) => withWritten(text, ['stop', 'after'], '30s')],
  [/^workload\./, remove],
];

function repair(text: string, { path: written }: ScenarioError): string | undefined {
  const found = REPAIRS.find(([where]) => where.test(written));
  const path = parsePath(written);
  return found === undefined || path === undefined ? undefined : found[1](text, path);
}

/** Maps an error's line and column to the path to remove from the sweep: one value of an axis, or the whole axis. */
function pathInSweep(text: string, { place, path }: ScenarioError): KeyPath | undefined {
  if (path === 'sweep.where' || path === 'sweep.samples') return parsePath(path);
  if (place.kind !== 'file') return undefined;
  const lines = text.split('\n');
  const offset = lines.slice(0, place.line - 1).reduce((sum, line) => sum + line.length + 1, place.column - 1);
  const axes = parseDocument(text).getIn(['sweep', 'axes'], true);
  if (!isMap(axes)) return undefined;
  for (const { key, value } of axes.items as readonly { readonly key: Ranged; readonly value: Ranged }[]) {
    const at: KeyPath = ['sweep', 'axes', String(key)];
    if (offset >= key.range[0] && offset < key.range[1]) return at;
    if (offset < value.range[0] || offset >= value.range[1]) continue;
    if (!isSeq(value)) return at;
    const i = (value.items as Ranged[]).findIndex(({ range }) => offset >= range[0] && offset < range[1]);
    return i < 0 || value.items.length === 1 ? at : [...at, i];
  }
  return undefined;
}

/** A YAML node, with the offsets of its start, of the end of its value, and of the end of the node. */
interface Ranged {
  readonly range: readonly [number, number, number];
}

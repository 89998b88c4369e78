/*
 * Damages a history in one place: changes one field of a response, or drops one key or event.
 *
 * The *kind* of a damage is the path of its field without positions, such as `range.kvs.version` or `watch events.events (dropped)`.
 */
import { isSerializableRead } from '../../../src/checking/history/etcd-operation.ts';
import type { OperationHistory } from '../../../src/checking/index.ts';

type Path = readonly (string | number)[];

export interface Damage {
  readonly kind: string;
  readonly path: Path;
  apply(): OperationHistory;
}

/** These fields say what a response is, or when it came. */
const UNDAMAGED = ['kind', 'atUs'];

export function damagesOf(history: OperationHistory): Damage[] {
  const damages: Damage[] = [];
  const add = (kind: string, path: Path, value: unknown): void =>
    void damages.push({ kind, path, apply: () => replaced(history, path, value) as OperationHistory });

  const visit = (value: unknown, kind: string, path: Path): void => {
    if (Array.isArray(value)) {
      for (const [i, element] of value.entries()) {
        add(`${kind} (dropped)`, path, value.toSpliced(i, 1));
        visit(element, element.type ? `watch ${element.type}` : kind, [...path, i]);
      }
    } else if (typeof value === 'object' && value !== null) {
      if (path.at(-1) === 'previous') add(`${kind} (dropped)`, path, undefined);
      for (const [name, field] of Object.entries(value))
        if (!UNDAMAGED.includes(name)) visit(field, `${kind}.${name}`, [...path, name]);
    } else if (value !== undefined) add(kind, path, changed(value));
  };

  for (const [i, { request, outcome }] of history.operations.entries()) {
    if (outcome?.kind !== 'error')
      visit(outcome, `${isSerializableRead(request) ? 'serializable ' : ''}${request.kind}`, [
        'operations',
        i,
        'outcome',
      ]);
  }
  for (const [i, { observations }] of history.watches.entries()) {
    for (const [j, each] of observations.entries()) {
      const isLast = !observations.slice(j + 1).some(({ kind }) => kind === 'events');
      visit(each, `watch ${each.kind === 'events' && isLast ? 'last events' : each.kind}`, [
        'watches',
        i,
        'observations',
        j,
      ]);
    }
  }
  return damages;
}

function changed(value: unknown): unknown {
  if (typeof value === 'number') return value + 1;
  if (value === 'put' || value === 'delete') return value === 'put' ? 'delete' : 'put';
  return typeof value === 'string' ? `${value}x` : !value;
}

function replaced(whole: unknown, [name, ...rest]: Path, value: unknown): unknown {
  if (name === undefined) return value;
  const part = replaced(Object(whole)[name], rest, value);
  return Array.isArray(whole) ? whole.with(Number(name), part) : { ...Object(whole), [name]: part };
}

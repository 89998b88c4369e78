import { coversKey, type EtcdOperation, type KeyRange, partsOf, type TimedEtcdOperation } from './etcd-operation.ts';
import { addTo } from './lists.ts';

/**
 * Splits operations into groups that have no key in common, so that each can be judged on its own.
 *
 * A range connects all keys that it covers, a transaction all that it names, and a lease all that are put with it.
 * Source: locality, Herlihy & Wing 1990.
 */
export function partitionByKey(operations: readonly TimedEtcdOperation[]): TimedEtcdOperation[][] {
  const keysOf = operations.map(({ op }) => keysNamedBy(op));
  const groups = new KeyGroups([...new Set(keysOf.flat())].sort());
  operations.forEach(({ op }, i) => {
    for (const key of keysOf[i]!) groups.join(keysOf[i]![0]!, key);
    for (const { operation } of 'request' in op ? partsOf(op.request, undefined) : []) {
      if (operation.kind !== 'put' && operation.rangeEnd) groups.joinRange(operation);
    }
  });
  const partitions = new Map<string, TimedEtcdOperation[]>();
  operations.forEach((operation, i) => {
    const [first] = keysOf[i]!;
    // An empty transaction touches nothing.
    if (first !== undefined) addTo(partitions, groups.rootOf(first), operation);
  });
  return [...partitions.values()];
}

/** A lease counts as a key, with a name that sorts before the real ones. */
function keysNamedBy(op: EtcdOperation): string[] {
  if (!('request' in op)) return [];
  const { request } = op;
  const keys = request.kind === 'txn' ? request.compares.map(({ key }) => key) : [];
  for (const each of [request, ...partsOf(request, undefined).map(({ operation }) => operation)]) {
    if ('key' in each) keys.push(each.key);
    if ('leaseId' in each && each.leaseId) keys.push(`\u0000lease ${each.leaseId}`);
  }
  return keys;
}

/** Union-find over keys. */
class KeyGroups {
  private readonly parent: Map<string, string>;
  private readonly joinedRanges = new Set<string>();

  constructor(keys: readonly string[]) {
    this.parent = new Map(keys.map((key) => [key, key]));
  }

  rootOf(key: string): string {
    let root = key;
    while (this.parent.get(root) !== root) root = this.parent.get(root)!;
    this.parent.set(key, root);
    return root;
  }

  join(a: string, b: string): void {
    this.parent.set(this.rootOf(a), this.rootOf(b));
  }

  joinRange(range: KeyRange): void {
    const id = `${range.key}\u0000${range.rangeEnd}`;
    if (this.joinedRanges.has(id)) return;
    this.joinedRanges.add(id);
    for (const key of this.parent.keys()) if (coversKey(key, range)) this.join(range.key, key);
  }
}

/* Reads Kubernetes objects directly from etcd's store, which is the truth that the laws in this folder compare everything with. */

import { type KeyValue, prefixRangeEnd } from '../../../src/model/api/index.ts';
import type { MvccStore } from '../../../src/model/etcd/storage/mvcc-store.ts';
import type { InspectedRun } from '../../../src/run/run.ts';

/** The key of an object, with the fields of any resource that the laws read. */
export interface StoredObject {
  readonly key: string;
  readonly owner?: string;
  readonly node?: number;
  readonly phase?: string;
  readonly template?: number;
  readonly replicas?: number;
  readonly status?: { readonly ready: number; readonly replicas: number };
  readonly pods?: readonly string[];
  readonly isDeleting?: boolean;
  readonly isNotReady?: boolean;
  readonly isComplete?: boolean;
  readonly isUnknown?: boolean;
  readonly isTainted?: boolean;
}

/** The store of the running member that has applied the most; undefined if no member runs. */
export function newestStore({ members }: InspectedRun): MvccStore | undefined {
  return members.flatMap(({ store }) => store ?? []).sort((a, b) => b.revision - a.revision)[0];
}

const rangeOf = (prefix: string) => ({ key: prefix, rangeEnd: prefixRangeEnd(prefix) });

/** False for the control plane's own objects, which have only a size. */
export const hasFields = (kv: KeyValue): boolean => 'state' in kv.value;

export const objectOf = ({ key, value }: KeyValue): StoredObject => ({ key, ...(value as { state?: object }).state });

export function list(store: MvccStore, resource: string): readonly KeyValue[] {
  const response = store.range({ kind: 'range', ...rangeOf(`/registry/${resource}/`) });
  return (response as { kvs: readonly KeyValue[] }).kvs.filter(hasFields);
}

import type { Request } from '../../api/index.ts';
import { keyOf } from './resource-keys.ts';

/** An object to write. If `namespace` is given, the namespace's quotas are checked before the object is created. */
export interface WrittenObject {
  /** Includes the namespace; empty if the resource is a single object. */
  readonly name: string;
  readonly valueBytes: number;
  readonly namespace?: string | undefined;
  readonly leaseId?: number;
}

type Txn = Extract<Request, { kind: 'txn' }>;

/** Builds the compare-and-swap transactions with which one apiserver writes objects. Every written value is unique. */
export class ConditionalWrites {
  private readonly writer: string;
  private written = 0;

  /** @param index of the apiserver, from 0 */
  constructor(index: number) {
    this.writer = `apiserver${index + 1}`;
  }

  create(resource: string, object: WrittenObject): Txn {
    return { ...this.update(resource, object, 0), failure: [] };
  }

  /** Writes on condition that the object's revision is still `modRevision`, and otherwise reads it. */
  update(resource: string, { name, valueBytes, leaseId }: WrittenObject, modRevision: number): Txn {
    const key = keyOf(resource, name);
    const value = { text: `${key}#${this.writer}/${++this.written}`, sizeBytes: valueBytes };
    return {
      kind: 'txn',
      compares: [{ key, target: 'mod', result: '=', operand: modRevision }],
      success: [{ kind: 'put', key, value, ...(leaseId ? { leaseId } : {}) }],
      failure: [{ kind: 'range', key }],
    };
  }
}

import type { ChoiceConfig } from '../../engine/index.ts';

/** What the clients do. */
export interface WorkloadConfig extends ChoiceConfig {
  /** A workload of `index.ts`, or `plug-in`. */
  readonly kind: string;
  /** Name of the workload, if it comes from a plug-in. */
  readonly name?: string;
  /** Content of the file that the options name. The command line fills it in, since the model reads no files. */
  readonly recording?: readonly TraceRecord[];
}

/**
 * One line of a recording of a real apiserver's etcd requests, with the file's field names. Times are seconds since the first
 * dial.
 */
export interface TraceRecord {
  /** When the request began (`t0`) and ended (`t1`). */
  readonly t0: number;
  readonly t1: number;
  /** The number of the etcd client. */
  readonly c: number;
  /** The method, such as `Range`, `Txn` or `Dial`. */
  readonly m: string;
  readonly key?: string;
  /** This and the next three are a Range's options: prefix, limit, count only, serializable. */
  readonly pfx?: boolean;
  readonly lim?: number;
  readonly cnt?: boolean;
  readonly ser?: boolean;
  /** A Txn as `TARGETS:success|failure`, with one letter per operation (P put, R range, D delete): `MOD:P|R`. */
  readonly ops?: string;
  /** Whether a Txn's comparison was true. */
  readonly ok?: boolean | 'T' | 'F';
  /** The number of keys or events in the response. */
  readonly n?: number;
  /** The size of the request, bytes. */
  readonly rb?: number;
  /** The size of the response, bytes. */
  readonly pb?: number;
  readonly rev?: number;
  /** The user, verb and path of the Kubernetes API call that caused the request. */
  readonly user?: string;
  readonly verb?: string;
  readonly path?: string;
  readonly err?: string;
}

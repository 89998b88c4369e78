/** One incident on a real cluster, as record-incidents.ts saves it. */
export interface RecordedIncident {
  readonly name: string;
  readonly version: string;
  /** The format of the logs: `json` or `text`. */
  readonly format: string;
  /** The times are seconds since the epoch. */
  readonly faults: readonly {
    readonly kind: string;
    readonly member: string;
    readonly fromSec: number;
    readonly toSec?: number;
  }[];
  readonly atEnd: { readonly leader: string | undefined; readonly down: readonly string[] };
  readonly members: readonly Readonly<Record<'name' | 'id' | 'host' | 'log', string>>[];
  /** What `etcdctl endpoint status` and `health` printed at the end. */
  readonly etcdctl: string;
}

import type { LogAnomaly } from '../log/anomalies.ts';

/** A problem that `import --explain` has found in a real cluster. */
export interface Finding {
  /**
   * The kind of event in the logs, or `sign` (from a status or a health check), `doubt` (the members' data may differ, which
   * only hashes can tell) or `slow` (slow requests without a known cause).
   */
  readonly kind: LogAnomaly['kind'] | 'sign' | 'doubt' | 'slow';
  readonly member?: string | undefined;
  readonly peer?: string | undefined;
  /** False if it is only a symptom. */
  readonly isCause: boolean;
  /** One or more sentences. The first word is not capitalised, since it may be a member's name. */
  readonly text: string;
  /** What to do about it. */
  readonly helps?: string | undefined;
  /** Whether it is a sign of corrupt, damaged or diverged data. */
  readonly endangersData?: boolean;
}

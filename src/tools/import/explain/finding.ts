import type { Episode } from '../log/episodes.js';

/** Something that is wrong. */
export interface Finding {
  /** `sign`: from a status or a health check. `doubt`: only hashes can tell whether the data differ. */
  readonly kind: Episode['kind'] | 'sign' | 'doubt' | 'slow';
  readonly member?: string | undefined;
  readonly peer?: string | undefined;
  /** False if it is only a symptom. */
  readonly isCause: boolean;
  /** Sentences. The first letter is small, since it may be a name's. */
  readonly text: string;
  readonly helps?: string | undefined;
  /** Whether it is a sign of corrupt, damaged or diverged data. */
  readonly endangersData?: boolean;
}

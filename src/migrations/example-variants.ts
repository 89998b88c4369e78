/*
 * The example variants that have changed since an earlier release. A counterexample records the fingerprint of its variant's code, and
 * `replay` refuses a variant that has changed. An upgrade of etcdsim must not have that effect.
 */

export interface ChangedExample {
  /** Relative to the package's folder. */
  readonly file: string;
  /** What has changed, to follow "the example". */
  readonly change: string;
}

/** By the fingerprint of the earlier code. */
export const CHANGED_EXAMPLES: ReadonlyMap<string, ChangedExample> = new Map([
  [
    'd8ac8d0dbc4bec36',
    {
      file: 'examples/variants/lease-reads.js',
      change: 'has changed since etcdsim 1.8.0: its lease is now safe while the membership changes',
    },
  ],
]);

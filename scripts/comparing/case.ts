/* What compare-builds.ts gives to both builds. */

import type { Document } from '../../src/scenario/change.ts';

/** A scenario as a file has it. Only the settings that the comparison reads have types. */
export interface WrittenScenario extends Document {
  readonly name: string;
  readonly cluster?: Document & { readonly raft?: Document };
  readonly client?: Document & { readonly balancer?: string };
  readonly workload: Document;
  readonly expect?: readonly string[];
}

/** A *case* is one scenario, pair of designs, sweep or drill. */
export interface Case {
  readonly scenario: WrittenScenario;
  /** See choices.ts. */
  readonly traits: readonly string[];
}

/** A sweep or a drill. */
export interface CommandCase extends Case {
  /** The options of `etcdsim sweep` or `etcdsim drill`. */
  readonly options: readonly string[];
}

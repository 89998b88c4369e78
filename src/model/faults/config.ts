import type { ChoiceConfig } from '../../engine/index.ts';

/** A member's name, or a role, which is resolved each time the fault is injected. `follower` is the first follower by id. */
export type FaultTarget = 'leader' | 'follower' | (string & {});

/** A fault of a scenario. */
export interface FaultConfig extends ChoiceConfig {
  /** Time of the first injection, µs from the start of the workload. */
  readonly atUs: number;
  /** Set if each run draws the time at random from this range, with the named random stream. Until then, `atUs` is `minUs`. */
  readonly drawnAt?: { readonly minUs: number; readonly maxUs: number; readonly stream: string };
  /** Interval between injections; 0 = only once. */
  readonly everyUs: number;
  /** Name in `faults/index.ts`. */
  readonly action: string;
  readonly target: FaultTarget;
  /** If the scenario lists several targets: those after the first. */
  readonly otherTargets?: readonly FaultTarget[];
  /** How long each injection lasts; 0 = until the end of the run. */
  readonly forUs: number;
}

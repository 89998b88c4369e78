/*
 * `--fail-if-slow` of `check` and `replay`, and the library's `failIfSlow`. A run of complete members has a *slow recovery* if it
 * recovers from its faults, but late (search/slow-recovery.ts). Such a run normally passes with a notice. The option makes it a
 * violation of Recovers In Time. This file says where the option does not apply, and writes the command that the notice recommends.
 */

import { RECOVERS_IN_TIME, waiverName } from '../../checking/properties.ts';
import { UsageError } from '../../cli/failure.ts';
import { shellWord } from '../../words/shell.ts';
import type { SearchInput } from './search-space.ts';

/** Why the option means nothing for a run of Raft alone. */
export const CORE_IS_NEVER_SLOW = 'a run of the Raft core already fails if it misses a limit of liveness';

/** The options of `check` that rule out `--fail-if-slow`. */
interface OtherOptions extends Partial<Record<'balancer' | 'history' | 'raft', string | undefined>> {
  readonly without?: readonly string[] | undefined;
  readonly runs?: number | undefined;
  /** The properties that are not checked. */
  readonly waived: readonly string[];
}

/** Call this if `--fail-if-slow` is given. @throws UsageError if the other options leave it nothing to judge */
export function checkFailIfSlow({ balancer, history, raft, without, runs, waived }: OtherOptions): void {
  const refusal = (other: string, reason: string): UsageError =>
    new UsageError(`--fail-if-slow cannot be combined with ${other}`, `remove --fail-if-slow; ${reason}`);

  if ((balancer ?? history) !== undefined)
    throw refusal('--balancer or --history, which have no cluster', 'it applies only to runs of complete members');
  if (raft !== undefined) throw refusal('--raft, which runs only the Raft core', CORE_IS_NEVER_SLOW);
  if (without !== undefined) throw refusal('--without, which runs only the Raft core', CORE_IS_NEVER_SLOW);
  if (runs === 0) throw refusal('--runs 0, which leaves only the Raft core', CORE_IS_NEVER_SLOW);
  if (waived.includes(RECOVERS_IN_TIME)) {
    throw new UsageError(
      `--fail-if-slow cannot be combined with --waive ${waiverName(RECOVERS_IN_TIME)}, which turns it off again`,
      'remove one of the two options',
    );
  }
}

/** The options of `check` that decide which runs a search makes, besides its seed and its mutant. */
interface SearchOptions extends SearchInput, Record<'runs' | 'coreRuns' | 'timeMs', number | undefined> {
  readonly waived?: readonly string[];
}

/** The command that repeats a search, and stops at its first slow recovery. */
export function failIfSlowCommand(
  { scenario, set, invariants, withoutFaults = [], waived = [], runs, coreRuns, timeMs }: SearchOptions,
  { seed, mutant }: { readonly seed: string; readonly mutant?: string },
): string {
  const words = scenario === undefined ? [] : [scenario];
  for (const { path, value, flag } of set) words.push(...(flag ? [flag, value] : ['--set', `${path}=${value}`]));
  if (mutant !== undefined) words.push('--mutant', mutant);
  for (const file of invariants) words.push('--invariant', file);
  for (const fault of withoutFaults) words.push('--without-fault', fault);
  for (const property of waived) if (property !== RECOVERS_IN_TIME) words.push('--waive', waiverName(property));
  if (runs !== undefined) words.push('--runs', String(runs));
  if (coreRuns !== undefined) words.push('--core-runs', String(coreRuns));
  if (timeMs !== undefined) words.push('--time', `${timeMs / 1000}s`);
  words.push('--seed', seed, '--fail-if-slow');
  return `etcdsim check ${words.map(shellWord).join(' ')}`;
}

/** The lines below the notice about a slow recovery. The command has a line of its own, so that it is never wrapped. */
export function failIfSlowHint(command: string): string[] {
  return ['to get a counterexample, run:', `  ${command}`];
}

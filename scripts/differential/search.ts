/*
 * Compares random sequences until one shows a difference (step.ts defines the terms).
 *
 * On a busy machine, real members can be disturbed: by an unexpected election, or a call that times out. So a difference
 * counts only if new members reproduce it. Otherwise it is reported as a *disturbance*.
 */

import { TrialFailed } from '../../src/tools/verify/real/clock.ts';
import {
  type ComparisonOptions,
  compareSequence,
  type Difference,
  describeDifference,
  type SequenceResult,
} from './comparison.ts';
import { randomSequence, THEMES, type Theme } from './random-sequence.ts';
import type { RealSide } from './real-side.ts';
import { isAtLeast37, type Sequence } from './step.ts';

const MANY_CALLS = Array<Theme>(12).fill('calls');
/** The themes of a search repeat in this order. Themes that need new members are adjacent. */
const ROUND: readonly Theme[] = [
  ...MANY_CALLS,
  'limits',
  ...MANY_CALLS,
  'expiry',
  'membership',
  'membership',
  'quota',
  'quota',
];
/** The maximum number of attempts per sequence. */
const MAX_ATTEMPTS = 3;

export interface SearchOptions extends ComparisonOptions {
  readonly seed: string;
  /** Once this many steps are compared, the search stops at the end of the current sequence. */
  readonly steps: number;
  /** Defaults to a mix of all themes, mostly `calls`. */
  readonly themes?: readonly Theme[] | undefined;
  readonly onProgress?: (soFar: SearchResult) => void;
}

export interface SearchResult {
  /** The number of steps in the sequences that showed no difference. */
  steps: number;
  sequences: number;
  readonly stepsByKind: Record<string, number>;
  /** What went wrong in each attempt that was abandoned and retried. */
  readonly disturbances: string[];
  found?: { readonly sequence: Sequence; readonly difference: Difference };
}

export async function search(real: RealSide, options: SearchOptions): Promise<SearchResult> {
  const { seed, themes = ROUND } = options;
  const streamsRanges = isAtLeast37(real.release);
  const result: SearchResult = { steps: 0, sequences: 0, stepsByKind: {}, disturbances: [] };
  while (result.steps < options.steps) {
    const theme = themes[result.sequences % themes.length]!;
    const sequence = randomSequence(`${seed}/${result.sequences}`, theme, streamsRanges);
    const { compared, difference } = await compareConfirmed(sequence, real, options, result.disturbances);
    if (difference !== undefined) return { ...result, found: { sequence, difference } };
    result.sequences++;
    result.steps += compared.length;
    for (const { action } of compared) result.stepsByKind[action.kind] = (result.stepsByKind[action.kind] ?? 0) + 1;
    options.onProgress?.(result);
  }
  return result;
}

/** The themes, and the kinds of step, that a search has not compared. A short search ends before the rarer themes begin. */
export function unreachedParts(
  { sequences, stepsByKind }: Pick<SearchResult, 'sequences' | 'stepsByKind'>,
  themes = ROUND,
): { readonly themes: readonly Theme[]; readonly kinds: readonly string[] } {
  // One whole round shows which kinds of step the grammar has.
  const steps = ROUND.flatMap((theme, i) => randomSequence(`grammar/${i}`, theme, false).steps);
  const kinds = [...new Set(steps.map(({ action }) => action.kind))].sort();
  return {
    themes: THEMES.filter((theme) => !themes.slice(0, sequences).includes(theme)),
    kinds: kinds.filter((kind) => stepsByKind[kind] === undefined),
  };
}

/** @throws TrialFailed if the real members fail in every attempt */
async function compareConfirmed(
  sequence: Sequence,
  real: RealSide,
  options: ComparisonOptions,
  disturbances: string[],
): Promise<SequenceResult> {
  let suspicion: Difference | undefined;
  for (let attempt = 1; ; attempt++) {
    try {
      const result = await compareSequence(sequence, real, options);
      const { difference } = result;
      const isConfirmed = difference?.index === suspicion?.index;
      if (suspicion !== undefined && !isConfirmed) disturbances.push(describeDifference(suspicion));
      if (difference === undefined || isConfirmed || attempt >= MAX_ATTEMPTS) return result;
      suspicion = difference;
    } catch (error) {
      if (!(error instanceof TrialFailed) || attempt >= MAX_ATTEMPTS) throw error;
      disturbances.push(error.message);
    }
    await real.close();
  }
}

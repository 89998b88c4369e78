import type { Point, SearchRange } from './range.js';

/** A value, and whether all its replications pass. */
export interface Tried extends Point {
  readonly passes: boolean;
}

/** Two neighbouring values, of which one passes. */
export interface Bracket<Of extends Tried = Tried> {
  readonly passes: Of;
  readonly fails: Of;
}

interface Search<Of extends Tried> {
  readonly range: SearchRange;
  /** How far apart the ends of a bracket may be, as a share of the lower one. */
  readonly precision: number;
  /** Whether a higher value means more load. Runs far above the limit would then take long, or fill the memory. */
  readonly isLoad: boolean;

  attempt(point: Point): Promise<Of>;
}

/**
 * Scans the range in coarse steps, and bisects where the outcome changes. The scan goes on behind a bracket, so that a second change
 * is found too.
 *
 * @returns all values that were tried, ascending
 */
export async function search<Of extends Tried>(options: Search<Of>): Promise<readonly Of[]> {
  const { range, precision, isLoad, attempt } = options;
  let tried: readonly Of[] = [];
  const add = async (point: Point): Promise<void> => {
    const outcome = await attempt(point);
    tried = [...tried, outcome].sort((a, b) => a.value - b.value);
  };
  const middle = (): Point | undefined =>
    bracketsOf(tried)
      .slice(0, MAX_BRACKETS)
      .map((bracket) => range.between(...ascending(bracket), precision))
      .find((point) => point !== undefined);
  const grid = range.grid();
  const next = (): Point | undefined => {
    const last = tried.at(-1);
    const above = grid.find(({ value }) => last === undefined || value > last.value);
    const [failing] = tried.slice(tried.findLastIndex(({ passes }) => passes) + 1);
    if (above === undefined || !isLoad || failing === undefined || failing === tried[0]) return above;
    return last!.value < ENOUGH * failing.value ? range.twice(failing) : undefined;
  };
  for (let point = next(); point !== undefined; point = middle() ?? next()) await add(point);
  return tried;
}

/** Maximum number of brackets to bisect, since a noisy outcome flips repeatedly. */
const MAX_BRACKETS = 3;
/** A load that fails at this multiple of its first failing value is taken to fail from there on. */
const ENOUGH = 1.4;

/** @param tried ascending */
export function bracketsOf<Of extends Tried>(tried: readonly Of[]): readonly Bracket<Of>[] {
  return tried.slice(1).flatMap((upper, i) => {
    const lower = tried[i]!;
    if (lower.passes === upper.passes) return [];
    return [lower.passes ? { passes: lower, fails: upper } : { passes: upper, fails: lower }];
  });
}

export function ascending<Of extends Tried>({ passes, fails }: Bracket<Of>): readonly [Of, Of] {
  return passes.value < fails.value ? [passes, fails] : [fails, passes];
}

/** Whether the values above the bracket fail. Otherwise it is a minimum. */
export function isMaximum({ passes, fails }: Bracket): boolean {
  return passes.value < fails.value;
}

/**
 * The bracket that answers the question. From a value of the scenario that passes, it is the first failure upwards, or else downwards.
 * From one that fails, it is the nearest value that passes.
 */
export function mainBracket<Of extends Tried>(tried: readonly Of[], own: Point | undefined): Bracket<Of> | undefined {
  const brackets = bracketsOf(tried);
  const start = tried.find(({ value }) => value === own?.value);
  if (start === undefined) return brackets.find(isMaximum) ?? brackets[0];
  if (start.passes) return brackets.find(({ fails }) => fails.value > start.value) ?? brackets.at(-1);
  const distance = ({ passes }: Bracket): number => Math.abs(passes.value - start.value);
  return brackets.toSorted((a, b) => distance(a) - distance(b))[0];
}

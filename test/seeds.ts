const FIXED_SEEDS = [1, 20_240_607];

/** The seed that the full run or `npm run properties` has drawn and printed. To repeat such a run, set the variable to that seed. */
const drawn = process.env['ETCDSIM_TEST_SEED'];
export const FRESH_SEEDS: readonly number[] = drawn ? [Number(drawn)] : [];

/** The seeds of property tests. */
export const SEEDS: readonly number[] = [...FIXED_SEEDS, ...FRESH_SEEDS];

/** For a test that can afford only one seed: the fresh one, if there is one. */
export const LAST_SEED = SEEDS.at(-1)!;

/**
 * Counts what happened in a property's runs: an idle property must not pass. Each case has to come up about ten times per seed, or be
 * among the property's `examples`; otherwise a fresh seed will miss it now and then.
 */
export class Sometimes<Name extends string> {
  private readonly seen = new Set<Name>();
  private readonly names: readonly Name[];

  constructor(...names: readonly Name[]) {
    this.names = names;
  }

  saw(name: Name, happened = true): void {
    if (happened) this.seen.add(name);
  }

  /** The cases that never occurred. */
  missing(): Name[] {
    return this.names.filter((name) => !this.seen.has(name));
  }
}

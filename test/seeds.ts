/** The seeds of property tests, from vitest.config.ts: fixed ones in `npm test`, and a fresh one too in `npm run test:long`. */
export const SEEDS: readonly number[] = process.env['ETCDSIM_TEST_SEEDS']!.split(',').map(Number);

/** In long tests, this seed is drawn at random for each run. To repeat a run, set ETCDSIM_TEST_SEED to the printed value. */
export const FRESH_SEED = SEEDS.at(-1)!;

console.info(`ETCDSIM_TEST_SEED=${FRESH_SEED}`);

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

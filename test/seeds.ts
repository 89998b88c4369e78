/** Drawn anew for each test run, in vitest.config.ts. To repeat a run, set ETCDSIM_TEST_SEED to the printed value. */
export const FRESH_SEED = Number(process.env['ETCDSIM_TEST_SEED']);

console.info(`ETCDSIM_TEST_SEED=${FRESH_SEED}`);

/** Two fixed seeds, and the fresh one. */
export const THREE_SEEDS: readonly number[] = [1, 20_240_607, FRESH_SEED];

/** The seeds of property tests: all three, or only the first in `npm run test:quick`. */
export const SEEDS = process.env['ETCDSIM_TEST_QUICK'] ? THREE_SEEDS.slice(0, 1) : THREE_SEEDS;

/** Counts what happened in a property's runs: an idle property must not pass. */
export class Sometimes<Name extends string> {
  private readonly seen = new Set<Name>();
  private readonly names: readonly Name[];

  constructor(...names: readonly Name[]) {
    this.names = names;
  }

  saw(name: Name, happened = true): void {
    if (happened) this.seen.add(name);
  }

  /** Those that never happened. */
  missing(): Name[] {
    return this.names.filter((name) => !this.seen.has(name));
  }
}

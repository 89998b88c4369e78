/** One that no run had before, from vitest.config.ts. Set ETCDSIM_TEST_SEED to the printed one to have it again. */
export const FRESH_SEED = Number(process.env['ETCDSIM_TEST_SEED']);

console.info(`ETCDSIM_TEST_SEED=${FRESH_SEED}`);

/** Two for ever, and the fresh one. */
export const THREE_SEEDS: readonly number[] = [1, 20_240_607, FRESH_SEED];

/** What properties are tried with: all three, or in `npm run test:quick` only the first. */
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

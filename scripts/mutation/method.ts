// How the power of `etcdsim check` is measured. The manifests of results/check-power and results/seeded-bugs repeat it.

export const MUTATIONS = { command: 'node scripts/mutation/score.ts', size: 200, search: 'default', seed: '1' };

/** The search was not developed with these seeds. */
export const MUTANTS = { command: 'node scripts/mutation/seeded-bugs.ts', seeds: ['7201', '7202', '7203'] };

/** Nor was it developed with these. */
export const PUBLISHED = {
  command: 'node scripts/mutation/published-bugs.ts',
  seeds: ['9101', '9102', '9103', '9104', '9105'],
};

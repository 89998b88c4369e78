// How the power of `etcdsim check` is measured. results/check-power/manifest.json repeats it.

export const MUTATIONS = { command: 'node scripts/mutation/score.mjs', size: 200, search: 'default', seed: '1' };

/** The search was not developed with these seeds. */
export const MUTANTS = { command: 'node scripts/mutation/seeded-bugs.mjs', seeds: ['7101', '7102', '7103'] };

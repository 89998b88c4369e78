/** Whether this is the full run, in which some tests check more cases. */
export const RUNS_ALL_TESTS = Boolean(process.env['ETCDSIM_ALL_TESTS']);

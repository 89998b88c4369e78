/** Whether to run the slow tests that mostly repeat others, too. The scheduled workflow does. */
export const RUNS_ALL_TESTS = process.env['ETCDSIM_ALL_TESTS'] !== undefined;

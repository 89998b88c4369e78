/* Re-exports everything that ../differential.mjs needs, so that Vite compiles the simulator only once. */

export { mutants } from '../../src/checking/mutants/index.js';
export { isExecutable, Processes } from '../../src/tools/verify/real/processes.js';
export { temporaryFolder } from '../../src/tools/verify/real/start-trial.js';
export { describeDifference, record, replay, shrinkSequence } from './comparison.js';
export { THEMES } from './random-sequence.js';
export { RealSide, releaseIn } from './real-side.js';
export { search, unreachedParts } from './search.js';

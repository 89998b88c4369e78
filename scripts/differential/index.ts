/* Re-exports everything that ../differential.ts needs, so that Vite compiles the simulator only once. */

export { mutants } from '../../src/checking/mutants/index.ts';
export { isExecutable, Processes } from '../../src/tools/verify/real/processes.ts';
export { temporaryFolder } from '../../src/tools/verify/real/start-trial.ts';
export { describeDifference, record, replay, shrinkSequence } from './comparison.ts';
export { THEMES } from './random-sequence.ts';
export { RealSide, releaseIn } from './real-side.ts';
export { search, unreachedParts } from './search.ts';

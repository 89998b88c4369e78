export {
  type Counterexample,
  mutantNamed,
  newCounterexample,
  type ReplayedRun,
  readCounterexample,
  replaySchedule,
} from '../../run/schedules/counterexample.js';
export type { CoverageSummary, RunCoverage } from '../../run/schedules/coverage.js';
export type { DiagramRow } from '../../run/schedules/diagram-rows.js';
export { type CheckedRun, type CheckRunOptions, runSchedule } from '../../run/schedules/run-schedule.js';
export type { CheckSettings, Schedule, Step } from '../../run/schedules/schedule.js';
export { CHECKED_FAULTS, type Universe } from './arbitraries.js';
export { checkMutant, type MutantCheckOptions, type MutantVerdict } from './check-mutants.js';
export { type Exploration, type ExploreOptions, explore } from './explore.js';
export { type SearchOrder, type SearchResult, search } from './search.js';
export { shrinkSchedule } from './shrink.js';

export {
  type Counterexample,
  mutantNamed,
  newCounterexample,
  type ReplayedRun,
  readCounterexample,
  replaySchedule,
} from '../../search/counterexample.js';
export { runSchedule } from '../../search/members/run.js';
export type { Schedule } from '../../search/members/schedule.js';

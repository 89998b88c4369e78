export {
  type Counterexample,
  mutantNamed,
  newCounterexample,
  type ReplayedRun,
  readCounterexample,
  replaySchedule,
} from '../../run/check/counterexample.js';
export { runSchedule } from '../../run/check/members/run.js';
export type { Schedule } from '../../run/check/members/schedule.js';

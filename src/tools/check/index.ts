export {
  type Counterexample,
  mutantNamed,
  newCounterexample,
  type ReplayedRun,
  readCounterexample,
  replaySchedule,
} from '../../run/schedules/counterexample.js';
export { runSchedule } from '../../run/schedules/run-schedule.js';
export type { Schedule } from '../../run/schedules/schedule.js';

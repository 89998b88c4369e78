export {
  type Counterexample,
  mutantNamed,
  newCounterexample,
  type ReplayedRun,
  readCounterexample,
  replaySchedule,
} from '../../search/counterexample.ts';
export { runSchedule } from '../../search/members/run.ts';
export type { Schedule } from '../../search/members/schedule.ts';

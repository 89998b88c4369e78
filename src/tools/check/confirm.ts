import { CallLog } from '../../run/check/core/comparison/call-log.js';
import { SAME_AS_LIBRARY } from '../../run/check/core/comparison/compare.js';
import { type Counterexample, mutantNamed, type ReplayedRun, replaySchedule } from '../../run/check/counterexample.js';
import { type WithPlugIns, withoutPlugIns } from '../../run/check/with-plug-ins.js';
import { withRaftProgram } from './raft-program.js';

export interface ConfirmedRun extends ReplayedRun {
  /** Says that the real library does the same, if it was asked and does. */
  readonly confirmation?: string;
}

/** Replays a counterexample. @param raft the program that repeats its calls on the real library */
export async function replayAndConfirm(
  { schedule, mutant, violation: { property } }: Counterexample,
  raft: string | undefined,
  withPlugIns: WithPlugIns = withoutPlugIns,
): Promise<ConfirmedRun> {
  if (raft === undefined)
    return withPlugIns((plugIns) => replaySchedule(schedule, { mutant: mutantNamed(mutant), plugIns }, property));
  const callLog = new CallLog();
  // A difference from the library is no property of the run: the comparison below judges it.
  const ofRun = property === SAME_AS_LIBRARY ? undefined : property;
  const run = await withPlugIns((plugIns) => replaySchedule(schedule, { plugIns, callLog }, ofRun));
  return withRaftProgram(raft, async (library) => {
    const { difference, panic } = await library.compare(callLog);
    if (difference !== undefined) return { ...run, violation: difference };
    const ending = panic === undefined ? '' : `, and panics: ${panic}`;
    return {
      ...run,
      confirmation: `confirmed: ${library.title} does the same in all ${callLog.timesUs.length} calls${ending}`,
    };
  });
}

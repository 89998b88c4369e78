import { runCoreSchedule } from '../../../src/search/core/run.ts';
import type { CoreSchedule } from '../../../src/search/core/schedule.ts';
import type { CheckRunOptions } from '../../../src/search/subject.ts';
import { storedCases } from '../stored-cases.ts';

/** Schedules that end in a state from which etcd-io/raft does not recover. */
export const EXCUSED = storedCases<{ name: string; schedule: CoreSchedule }>('core/excused.jsonl');

/** Whether the cluster fails to recover if it gets all the rounds of healing. */
export function isStuckWithoutExcuse(schedule: CoreSchedule, options: CheckRunOptions = {}): boolean {
  return runCoreSchedule(schedule, { ...options, ignoresExcuses: true }).violation !== undefined;
}

import { runCoreSchedule } from '../../../src/search/core/run.js';
import type { CoreSchedule } from '../../../src/search/core/schedule.js';
import type { CheckRunOptions } from '../../../src/search/subject.js';
import { storedCases } from '../stored-cases.js';

/** Schedules that end in a state from which etcd-io/raft does not recover. */
export const EXCUSED = storedCases<{ name: string; schedule: CoreSchedule }>('core/excused.jsonl');

/** Whether the cluster fails to recover if it gets all the rounds of healing. */
export function isStuckWithoutExcuse(schedule: CoreSchedule, options: CheckRunOptions = {}): boolean {
  return runCoreSchedule(schedule, { ...options, ignoresExcuses: true }).violation !== undefined;
}

import { answerOrder, simulate } from '../../run/index.js';
import { collectorOf } from './answer.js';
import type { CollectedRun, RunJob } from './run-job.js';

/** The thread for scenarios with plug-ins, which may never return. */
answerOrder<RunJob, CollectedRun>(async (job, watchdog) => simulate(job, await collectorOf(job), watchdog));

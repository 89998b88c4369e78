import type { JobKind } from './job.js';
import type { Collected, CollectingJob } from './worker.js';

/** Tells an executor how to run simulation jobs: where their handler is, and what an error calls a job. Each job is one run. */
export const SIMULATIONS: JobKind<CollectingJob, Collected[keyof Collected]> = {
  url: new URL('./worker.js', import.meta.url),
  load: () => import('./worker.js'),
  title: ({ title = 'the run', replication }) => `${title && `${title}, `}replication ${replication}`,
};

import type { JobKind } from './job.js';
import type { Collected, CollectingJob } from './worker.js';

/** The jobs of sweeps and studies: one run each, with one of the collectors in worker.ts. */
export const SIMULATIONS: JobKind<CollectingJob, Collected[keyof Collected]> = {
  url: new URL('./worker.js', import.meta.url),
  load: () => import('./worker.js'),
  title: ({ title = 'the run', replication }) => `${title && `${title}, `}replication ${replication}`,
};

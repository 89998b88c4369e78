import type { Observations } from '../../../model/observations.ts';
import type { RunOutput } from '../../run.ts';
import type { RequestTracker } from '../request-tracker.ts';

/** Values by name, in the order in which they were observed. Plain data, which is sent between threads. */
export type ProbeSamples = Readonly<Record<string, readonly number[]>>;

/**
 * Collects samples that a run's metrics do not contain, such as the latency of every request. A probe is called before the run,
 * and subscribes to its events. The function that it returns is called after the run, and gives the samples.
 */
export type Probe = (
  observations: Observations,
  requests: RequestTracker,
) => (run: Pick<RunOutput, 'startUs' | 'endUs'>) => ProbeSamples;

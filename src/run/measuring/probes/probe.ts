import type { Observations } from '../../../model/observations.js';
import type { RunOutput } from '../../run.js';

/** Values by name, in the order in which they were observed. Plain data, which is sent between threads. */
export type ProbeSamples = Readonly<Record<string, readonly number[]>>;

/** Measures something in a run that its result does not have. Subscribes before the run. @returns what was observed, once it is over */
export type Probe = (observations: Observations) => (run: Pick<RunOutput, 'startUs' | 'endUs'>) => ProbeSamples;

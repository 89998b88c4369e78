/*
 * Gives a run that has failed the command that repeats it. repeat-command.ts builds the command, and is loaded only after a failure.
 */

import { failedJobOf } from '../../host/jobs/job.ts';
import type { CollectingJob } from '../../host/jobs/worker.ts';
import type { Repetition, RunToRepeat } from './repeat-command.ts';

export async function repeatRun(run: RunToRepeat): Promise<Repetition> {
  return (await import('./repeat-command.ts')).repetitionOf(run);
}

/** The line below a failure: the command, or the reason why there is none. */
export function repetitionText(repetition: Repetition): string {
  return 'command' in repetition
    ? `repeat: ${repetition.command}`
    : `no command repeats this run: ${repetition.missing}`;
}

/**
 * If an error comes from a run, sets its field `repetition`, which cli/failure.ts prints below the message.
 *
 * @param runOf says which run a job is
 * @returns the error
 */
export async function addRepetition(error: unknown, runOf: (job: CollectingJob) => RunToRepeat): Promise<unknown> {
  const job = failedJobOf(error) as CollectingJob | undefined;
  // Neither an interrupt nor a file that was edited during a sweep is a failure of the run.
  if (job === undefined || ['AbortError', 'InputChanged'].includes((error as Error).name)) return error;
  return Object.assign(error as Error, { repetition: repetitionText(await repeatRun(runOf(job))) });
}

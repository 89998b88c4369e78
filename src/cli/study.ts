import { type ExecutorOptions, withExecutor } from '../host/jobs/executor.ts';
import type { JobKind } from '../host/jobs/job.ts';
import { Study } from '../host/jobs/study.ts';
import { type ProgressBar, withProgress } from './progress.ts';

interface Options {
  /** Worker threads; default: one per core. */
  readonly jobs?: number | undefined;
  readonly plugIns: readonly string[];
  readonly signal?: AbortSignal | undefined;
  /** What the progress bar counts: `runs`. */
  readonly counting: string;
}

/** Does a command's work with a `Study`, which runs simulations on worker threads, and ends the threads afterwards. */
export function withStudy<Result>(
  { jobs, plugIns, signal, counting }: Options,
  work: (study: Study, progress: ProgressBar) => Promise<Result>,
): Promise<Result> {
  return withProgress(counting, (progress) => {
    const study = Study.open({ threads: jobs, plugIns, signal, onRun: progress.update });
    return work(study, progress).finally(() => study.close());
  });
}

/** Runs jobs that do not depend on each other, with a progress bar. @returns the results, in the order of the jobs */
export async function runJobs<Job, Result>(
  kind: JobKind<Job, Result>,
  jobs: readonly Job[],
  options: ExecutorOptions & Pick<Options, 'counting'>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  let done = 0;
  await withProgress(options.counting, ({ update }) =>
    withExecutor(options, (executor) =>
      executor.runAll(kind, jobs, (result, index) => {
        results[index] = result;
        update(++done, jobs.length);
      }),
    ),
  );
  return results;
}

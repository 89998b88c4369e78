import { availableParallelism } from 'node:os';
import { Study } from '../run/study/study.js';
import { type ProgressBar, startProgress } from './progress.js';

interface Options {
  /** Worker threads; default: one per core. */
  readonly jobs?: number | undefined;
  readonly plugIns: readonly string[];
  readonly signal?: AbortSignal | undefined;
  /** What the progress bar counts: `runs`. */
  readonly counting: string;
}

/** Does a command's work with one study, and ends its threads afterwards. */
export async function withStudy<Result>(
  { jobs = availableParallelism(), plugIns, signal, counting }: Options,
  work: (study: Study, progress: ProgressBar) => Promise<Result>,
): Promise<Result> {
  const progress = await startProgress(counting);
  const study = await Study.open({ threads: jobs, plugIns, signal, onRun: progress.update });
  try {
    return await work(study, progress);
  } finally {
    progress.stop();
    await study.close();
  }
}

/*
 * Reports a promise that a plug-in rejects, such as that of an `async` handler that throws. load.ts wraps every run of a plug-in's file.
 *
 * A `Guard` cannot see such an error: a run is synchronous, and a promise's rejection is known only after it. Without this file, the run
 * would succeed, with half of the handler's work undone.
 */

import { describe } from './arguments.ts';
import { sourceLineOf } from './source-line.ts';

/**
 * Does some work with plug-ins, in a thread that does nothing else meanwhile.
 *
 * @param blame makes the error, from a text that says what was rejected and where
 * @throws that error if a promise was rejected without a handler, and what `work` throws
 */
export async function withoutRejections<Result>(
  work: () => Promise<Result>,
  blame: (text: string) => Error,
): Promise<Result> {
  const reasons: unknown[] = [];
  const collect = (reason: unknown): number => reasons.push(reason);
  process.on('unhandledRejection', collect);
  const result = await work().finally(async () => {
    // Node announces rejections before the next turn of its event loop.
    await new Promise((resume) => setImmediate(resume));
    process.off('unhandledRejection', collect);
  });
  if (reasons.length === 0) return result;

  const [reason] = reasons;
  const what = reason instanceof Error ? `${reason.name}: ${reason.message}` : describe(reason);
  const line = sourceLineOf(reason);
  throw blame(`a promise was rejected with ${what}${line ? ` (${line})` : ''}`);
}

/* Gives each run of `etcdsim check` freshly loaded plug-ins, so that no state leaks from one run to the next. */

import { PlugInCode, PlugInUse, type Watchdog } from '../host/plug-ins/index.ts';
import type { CheckRunOptions } from './subject.ts';

/** Calls `run` with plug-ins that no other run has used. */
export type WithPlugIns = <Result>(run: (plugIns: CheckRunOptions['plugIns']) => Result) => Promise<Result>;

export const withoutPlugIns: WithPlugIns = async (run) => run(undefined);

/** @param watchdog lets another thread notice a plug-in that never returns */
export function withPlugInFiles(
  files: readonly string[],
  watchdog: Watchdog | undefined,
  code = new PlugInCode(files),
): WithPlugIns {
  if (files.length === 0) return withoutPlugIns;
  return (run) => code.forOneRun(watchdog, (plugIns) => run(() => new PlugInUse(plugIns, watchdog)));
}

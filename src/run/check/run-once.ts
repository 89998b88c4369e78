import type { CheckedRun, CheckRunOptions } from './subject.js';
import { type WithPlugIns, withoutPlugIns } from './with-plug-ins.js';

/** What all runs of a search share. */
export interface RunSetup extends Pick<CheckRunOptions, 'mutant'> {
  readonly withPlugIns?: WithPlugIns | undefined;
}

/** Makes one run, with fresh plug-ins. */
export function runOnce<Result extends Pick<CheckedRun, 'violation'>>(
  { mutant, withPlugIns = withoutPlugIns }: RunSetup,
  run: (options: CheckRunOptions) => Result,
): Promise<Result> {
  return withPlugIns((plugIns) => run({ mutant, plugIns }));
}

/*
 * Makes one run of `etcdsim check` on the chosen implementation of Raft: our TypeScript port, the real etcd-io/raft (`library`
 * with `safetyOnly`), or the port followed by a call-by-call comparison with the real library (`library` alone).
 */

import { CallLog } from './core/comparison/call-log.ts';
import type { RaftLibrary } from './core/comparison/compare.ts';
import { drivenBy } from './core/library-node.ts';
import type { CoreSearch } from './core/random-cluster.ts';
import type { CheckedRun, CheckRunOptions } from './subject.ts';
import { type WithPlugIns, withoutPlugIns } from './with-plug-ins.ts';

/**
 * What all runs of a search share. `mutant` is a built-in bug to switch on, `waived` lists the properties not to check, and
 * `lacks` the features of Raft that `library` does not have.
 */
export interface RunSetup extends Pick<CheckRunOptions, 'mutant' | 'waived' | 'lacks'>, Pick<CoreSearch, 'safetyOnly'> {
  readonly withPlugIns?: WithPlugIns | undefined;
  /** The real etcd-io/raft, on which the run's calls to Raft are repeated, or which drives the run with `safetyOnly`. Only for runs of Raft alone. */
  readonly library?: RaftLibrary | undefined;
}

/** Makes one run, with fresh plug-ins. A difference from `library` takes precedence over any other violation. */
export async function runOnce<Result extends Pick<CheckedRun, 'violation'>>(
  { mutant, waived, lacks, library, safetyOnly, withPlugIns = withoutPlugIns }: RunSetup,
  run: (options: CheckRunOptions) => Result,
): Promise<Result> {
  if (library === undefined) return withPlugIns((plugIns) => run({ mutant, waived, plugIns }));
  if (safetyOnly) return withPlugIns((plugIns) => run({ waived, lacks, plugIns, ...drivenBy(library) }));
  const callLog = new CallLog();
  const result = await withPlugIns((plugIns) => run({ waived, lacks, plugIns, callLog }));
  const { difference } = await library.compare(callLog);
  return { ...result, violation: difference ?? result.violation };
}

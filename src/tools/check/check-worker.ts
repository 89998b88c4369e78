/*
 * The worker thread of `etcdsim check` and `replay` (check-in-worker.ts starts it). A job runs a batch of random runs, shrinks
 * a failing run to a counterexample, replays a counterexample, judges a history, or checks a balancer plug-in against its rules (B1, B2, ...).
 *
 * The `watchdog` lets the main thread notice a plug-in that never returns. A *mutant* is a built-in bug that can be switched
 * on.
 */

import { jobHandler } from '../../host/jobs/job.ts';
import { PlugInCode, PlugInError } from '../../host/plug-ins/index.ts';
import type { PickerPolicy } from '../../model/client/index.ts';
import type { RaftLibrary } from '../../search/core/comparison/compare.ts';
import { runBatch } from '../../search/explore.ts';
import { counterexampleOf, type SearchPlan } from '../../search/search.ts';
import { withPlugInFiles } from '../../search/with-plug-ins.ts';
import type { CheckJob, CheckResults } from './check-in-worker.ts';
import { replayAndConfirm } from './confirm.ts';
import { checkFreshPolicies } from './contract/suite.ts';
import { mutantNamed } from './index.ts';
import { judgeHistoryAt } from './judge-history.ts';
import { withRaftProgram } from './raft-program.ts';

/** A thread serves one executor, so all its searches have the same plug-ins. Their files are read once. */
let code: PlugInCode | undefined;

export default jobHandler(async (job: CheckJob, { watchdog }): Promise<CheckResults[CheckJob['kind']]> => {
  const optionsOf = (plan: SearchPlan) => {
    code ??= new PlugInCode(plan.plugIns);
    return { ...plan, mutant: mutantNamed(plan.mutant), withPlugIns: withPlugInFiles(plan.plugIns, watchdog, code) };
  };
  switch (job.kind) {
    case 'batch':
      return withLibrary(job.plan, (library) => runBatch(job.batch, { ...optionsOf(job.plan), library }));
    case 'counterexample':
      return withLibrary(job.plan, (library) =>
        counterexampleOf(job.found, { ...optionsOf(job.plan), library, stop: () => !job.shrinks }),
      );
    case 'replay':
      return replayAndConfirm(
        job.counterexample,
        job.library,
        withPlugInFiles(job.counterexample.plugIns ?? [], watchdog),
      );
    case 'history':
      return judgeHistoryAt(job);
    case 'balancer': {
      const balancer = new PlugInCode([job.file]);
      const withPolicy = <Result>(use: (policy: PickerPolicy) => Result): Promise<Result> =>
        balancer.forOneRun(watchdog, ([plugIn]) => {
          const { kind, file, object } = plugIn!;
          if (kind !== 'balancer') throw new PlugInError(file, 'B1', `holds a ${kind}, expected a balancer`);
          return use(object);
        });
      return checkFreshPolicies(withPolicy, { ...job.settings, watchdog });
    }
  }
});

/** Calls `use`, with the real etcd-io/raft in a child process if `--raft` has named a program. */
function withLibrary<Result>(
  { raft, safetyOnly }: SearchPlan,
  use: (library?: RaftLibrary) => Promise<Result>,
): Promise<Result> {
  return raft === undefined ? use() : withRaftProgram(raft, use, { safetyOnly });
}

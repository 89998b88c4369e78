import type { PickerPolicy } from '../../model/client/index.js';
import { runBatch } from '../../run/check/explore.js';
import { counterexampleOf, type SearchPlan } from '../../run/check/search.js';
import { withPlugInFiles } from '../../run/check/with-plug-ins.js';
import { PlugInCode, PlugInError } from '../../run/index.js';
import { jobHandler } from '../../run/jobs/job.js';
import type { CheckJob, CheckResults } from './check-in-worker.js';
import { checkFreshPolicies } from './contract/suite.js';
import { mutantNamed, replaySchedule } from './index.js';

/** A thread serves one executor, so all its jobs have the same plug-ins. Their files are read once. */
let code: PlugInCode | undefined;

export default jobHandler(async (job: CheckJob, { watchdog }): Promise<CheckResults[CheckJob['kind']]> => {
  const optionsOf = (plan: SearchPlan) => {
    code ??= new PlugInCode(plan.plugIns);
    return { ...plan, mutant: mutantNamed(plan.mutant), withPlugIns: withPlugInFiles(plan.plugIns, watchdog, code) };
  };
  switch (job.kind) {
    case 'batch':
      return runBatch(job.batch, optionsOf(job.plan));
    case 'counterexample':
      return counterexampleOf(job.found, { ...optionsOf(job.plan), stop: () => !job.shrinks });
    case 'replay': {
      const { schedule, mutant, plugIns = [] } = job.counterexample;
      const withPlugIns = withPlugInFiles(plugIns, watchdog);
      return withPlugIns((own) => replaySchedule(schedule, { mutant: mutantNamed(mutant), plugIns: own }));
    }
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

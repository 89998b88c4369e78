import { Steering } from '../../cli/steering.js';
import type { PickerPolicy } from '../../model/client/index.js';
import { BatchQueue } from '../../run/check/batches.js';
import { exploreBatches } from '../../run/check/explore.js';
import { counterexampleOf } from '../../run/check/search.js';
import { withPlugInFiles } from '../../run/check/with-plug-ins.js';
import { answerOrder, PlugInCode, PlugInError, type Watchdog } from '../../run/index.js';
import type { CheckJob, CheckResults, SearchShare } from './check-in-worker.js';
import { checkFreshPolicies } from './contract/suite.js';
import { mutantNamed, replaySchedule } from './index.js';

async function answer(order: CheckJob, watchdog: Watchdog | undefined): Promise<CheckResults[CheckJob['kind']]> {
  switch (order.kind) {
    case 'search':
      return search(order, watchdog);
    case 'replay': {
      const { schedule, mutant, plugIns = [] } = order.counterexample;
      const withPlugIns = withPlugInFiles(plugIns, watchdog);
      return withPlugIns((own) => replaySchedule(schedule, { mutant: mutantNamed(mutant), plugIns: own }));
    }
    case 'balancer': {
      const code = new PlugInCode([order.file]);
      const withPolicy = <Result>(use: (policy: PickerPolicy) => Result): Promise<Result> =>
        code.forOneRun(watchdog, ([plugIn]) => {
          const { kind, file, object } = plugIn!;
          if (kind !== 'balancer') throw new PlugInError(file, 'B1', `holds a ${kind}, expected a balancer`);
          return use(object);
        });
      return checkFreshPolicies(withPolicy, { ...order.settings, watchdog });
    }
  }
}

async function search(
  { order, ...share }: SearchShare,
  watchdog: Watchdog | undefined,
): Promise<CheckResults['search']> {
  const { budget, timeMs } = order;
  const steering = new Steering(share.steering);
  const queue = new BatchQueue(budget, share.queue, share.thread);
  const options = {
    ...order,
    mutant: mutantNamed(order.mutant),
    withPlugIns: withPlugInFiles(order.plugIns, watchdog),
  };
  const startMs = Date.now();
  const tallies = await exploreBatches(queue, {
    ...options,
    stop: () => steering.stopped || (timeMs !== undefined && Date.now() - startMs >= timeMs),
    progress(runs) {
      if (timeMs === undefined) steering.reached(runs, budget.core + budget.members);
      else steering.reached((Date.now() - startMs) / 1000, timeMs / 1000);
    },
  });
  const { found } = tallies.at(-1)!;
  const shrunk =
    found && (await counterexampleOf(found, { ...options, stop: () => steering.stopped || queue.isOvertaken }));
  return { tallies, found, shrunk };
}

answerOrder(answer);

import { Steering } from '../../cli/steering.js';
import type { PickerPolicy } from '../../model/client/index.js';
import { answerOrder, PlugInCode, PlugInError, type Pulse } from '../../run/index.js';
import type { CheckAnswers, CheckOrder } from './check-in-worker.js';
import { checkFreshPolicies } from './contract/suite.js';
import { checkMutant, mutantNamed, replaySchedule, search } from './index.js';
import { withPlugInFiles } from './with-plug-ins.js';

async function answer(order: CheckOrder, pulse: Pulse | undefined): Promise<CheckAnswers[CheckOrder['kind']]> {
  switch (order.kind) {
    case 'search': {
      const steering = new Steering(order.steering);
      const progress = (run: number): void => steering.reached(run, order.order.runs);
      return search(order.order, { pulse, stop: () => steering.stopped, progress });
    }
    case 'mutant': {
      const steering = new Steering(order.steering);
      const { name, ...options } = order.order;
      return checkMutant(mutantNamed(name)!, { ...options, stop: () => steering.stopped });
    }
    case 'replay': {
      const { schedule, mutant, plugIns = [] } = order.counterexample;
      const withPlugIns = withPlugInFiles(plugIns, pulse);
      return withPlugIns((own) => replaySchedule(schedule, { mutant: mutantNamed(mutant), plugIns: own }));
    }
    case 'balancer': {
      const code = new PlugInCode([order.file]);
      const withPolicy = <Result>(use: (policy: PickerPolicy) => Result): Promise<Result> =>
        code.forOneRun(pulse, ([plugIn]) => {
          const { kind, file, object } = plugIn!;
          if (kind !== 'balancer') throw new PlugInError(file, 'B1', `holds a ${kind}, expected a balancer`);
          return use(object);
        });
      return checkFreshPolicies(withPolicy, { ...order.settings, pulse });
    }
  }
}

answerOrder(answer);

import { answerOrder, simulate } from '../../run/index.js';
import { questionOf } from './answer.js';
import type { RunAnswer, RunOrder } from './run-order.js';

/** The thread for scenarios with plug-ins, which may never return. */
answerOrder<RunOrder, RunAnswer>(async (order, watchdog) => simulate(order, await questionOf(order), watchdog));

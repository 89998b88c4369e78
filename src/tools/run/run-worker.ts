import { answerOrder, simulate } from '../../run/index.js';
import { collectorOf } from './answer.js';
import type { RunAnswer, RunOrder } from './run-order.js';

/** The thread for scenarios with plug-ins, which may never return. */
answerOrder<RunOrder, RunAnswer>(async (order, watchdog) => simulate(order, await collectorOf(order), watchdog));

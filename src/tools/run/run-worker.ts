import { answerOrder, simulate } from '../../run/index.js';
import { collectorOf } from './answer.js';
import type { CollectedRun, RunOrder } from './run-order.js';

/** The thread for scenarios with plug-ins, which may never return. */
answerOrder<RunOrder, CollectedRun>(async (order, watchdog) => simulate(order, await collectorOf(order), watchdog));

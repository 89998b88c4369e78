/*
 * `etcdsim forecast`: the tools around the thesis's forecaster, a classifier that tells from a leader's metrics whether it is in
 * trouble. Each subcommand has a file command-NAME.ts and a file action-NAME.ts.
 *
 * `dataset` simulates training episodes, `train` fits a classifier to them, and `evaluate` scores classifiers. `value` asks what
 * users gain when leadership moves on an alarm. The forecaster that runs inside a simulation is in run/forecast/.
 */

import { cached } from '../../cli/cached.js';
import { lazyAction, newCommand } from '../../cli/command.js';
import type { Session } from '../../cli/session.js';
import { dataSetCommand } from './command-dataset.js';
import { evaluateCommand } from './command-evaluate.js';
import { trainCommand } from './command-train.js';
import { valueCommand } from './command-value.js';

/** `etcdsim forecast ...`: the commands for classifying the leader's status from its counters. */
export const forecastCommand = (session: Session) =>
  newCommand('forecast')
    .description(
      "Trains and evaluates classifiers that detect a delayed or overloaded leader from etcd's metrics, and measures the benefit of transferring leadership.",
    )
    .addCommand(dataSetCommand().action(lazyAction(session, () => import('./action-dataset.js'))))
    .addCommand(trainCommand().action(lazyAction(session, () => import('./action-train.js'))))
    .addCommand(evaluateCommand().action(lazyAction(session, () => import('./action-evaluate.js'))))
    .addCommand(cached(valueCommand()).action(lazyAction(session, () => import('./action-value.js'))))
    .addHelpText(
      'after',
      '\nTo use a forecaster in a scenario, set client.balancer to pick-leader-forecast.\nSee docs/studies/forecasting.md for details.\n',
    );

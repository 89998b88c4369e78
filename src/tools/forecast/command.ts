/*
 * `etcdsim forecast`: the tools around the thesis's forecaster, a classifier that tells from a leader's metrics whether it is in
 * trouble. Each subcommand has a file command-NAME.ts and a file action-NAME.ts.
 *
 * `dataset` simulates training episodes, `train` fits a classifier to them, and `evaluate` scores classifiers. `value` asks what
 * users gain when leadership moves on an alarm. The forecaster that runs inside a simulation is in run/forecast/.
 */

import { cached } from '../../cli/cached.ts';
import { lazyAction, newCommand } from '../../cli/command.ts';
import type { Session } from '../../cli/session.ts';
import { dataSetCommand } from './command-dataset.ts';
import { evaluateCommand } from './command-evaluate.ts';
import { trainCommand } from './command-train.ts';
import { valueCommand } from './command-value.ts';

/** `etcdsim forecast ...`: the commands for classifying the leader's status from its counters. */
export const forecastCommand = (session: Session) =>
  newCommand('forecast')
    .description(
      "Trains and evaluates classifiers that detect a delayed or overloaded leader from etcd's metrics, and measures the benefit of transferring leadership.",
    )
    .addCommand(dataSetCommand().action(lazyAction(session, () => import('./action-dataset.ts'))))
    .addCommand(trainCommand().action(lazyAction(session, () => import('./action-train.ts'))))
    .addCommand(evaluateCommand().action(lazyAction(session, () => import('./action-evaluate.ts'))))
    .addCommand(cached(valueCommand()).action(lazyAction(session, () => import('./action-value.ts'))))
    .addHelpText(
      'after',
      '\nTo use a forecaster in a scenario, set client.balancer to pick-leader-forecast.\nSee docs/studies/forecasting.md for details.\n',
    );

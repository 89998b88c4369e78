/*
 * The entry point of the child process that runs one trial, with the servers' data in the folder that is its argument. When
 * its parent disconnects, for whatever reason, it kills the servers and deletes their data.
 */

import { type CommandLine, Processes } from './processes.ts';
import { runTrial, type Trial, type TrialOptions } from './trial.ts';

export interface TrialStart {
  readonly order: TrialOptions;
  /** Put before each server's command, such as `setpriv --pdeathsig KILL`. */
  readonly prefix: CommandLine;
}

export type TrialMessage =
  | { readonly kind: 'begun' }
  | { readonly kind: 'ended'; readonly trial: Trial }
  | { readonly kind: 'failed'; readonly error: Pick<Error, 'name' | 'message' | 'stack'> };

const folder = process.argv[2]!;
// Until the start message arrives, this only serves to delete the folder.
let processes = new Processes(folder);

const tell = (message: TrialMessage): void => void process.send!(message, () => {});
const fail = ({ name, message, stack = message }: Error): void =>
  tell({ kind: 'failed', error: { name, message, stack } });
const end = (): void => void processes.stop().finally(() => process.exit());

process.on('disconnect', end).on('SIGTERM', end).on('uncaughtException', fail);
if (!process.connected) end();
process.once('message', ({ order, prefix }: TrialStart) => {
  processes = new Processes(folder, { prefix });
  runTrial(order, processes, () => tell({ kind: 'begun' })).then((trial) => tell({ kind: 'ended', trial }), fail);
});

/*
 * The first process of a trial's namespaces. main.ts sends it a scenario, and gets a `TrialReport` back. When this process ends, the
 * kernel kills all servers.
 */

import { once } from 'node:events';
import { Processes } from '../../src/tools/verify/real/processes.ts';
import { Sandbox } from './sandbox.ts';
import { Trial, type TrialResult } from './trial.ts';

export type TrialReport = { readonly logs: Readonly<Record<string, string>> } & (
  | { readonly result: TrialResult }
  | { readonly error: string }
);

const sandbox = new Sandbox();
process.once('disconnect', () => process.exit());
const [plan] = await once(process, 'message');

// With fewer garbage collections, the Go programs leave each other more CPU time.
const processes = new Processes(sandbox.folder, { prefix: ['env', 'GOGC=400'] });
const outcome = await new Trial(plan, sandbox, processes).run().then(
  (result) => ({ result }),
  ({ message }: Error) => ({ error: message }),
);
process.send!({ ...outcome, logs: processes.logs() } satisfies TrialReport);

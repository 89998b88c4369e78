/* Warns of settings that are valid, but that another setting makes ineffective. */

import type { CheckContext } from './check-context.js';
import type { Problem } from './issues.js';
import { valueAt } from './path.js';

export function checkNoEffect({ file, data, choices, add }: CheckContext): void {
  const warnOfClient = (key: string, problem: Omit<Problem, 'path'>): void => {
    const path = ['client', key];
    if (valueAt(data, path)) add({ ...problem, path, isWarning: true });
  };

  const workload = choices.workloads.find(({ name }) => name === file.workload?.kind);
  if (workload?.ignoresBalancer) {
    const message = `has no effect: ${workload.name} connects each client directly to one member`;
    const hint = 'the workload closed-loop sends such a load through the balancer';
    for (const key of ['balancer', 'proxy']) warnOfClient(key, { message, hint, isCorrected: true });
  } else if (file.client?.proxy) {
    // A sweep with and without the proxy needs these settings for its direct cells, so only the scenario itself gets the warning.
    const message = 'has no effect behind the proxy, which has its own keepalives to the members';
    const hint = 'leave it out, or set proxy: false';
    for (const key of ['keepalive-time', 'keepalive-timeout']) warnOfClient(key, { message, hint });
  }
}

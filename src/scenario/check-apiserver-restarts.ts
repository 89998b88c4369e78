/* Checks the faults `restart-apiserver`, which act on the workload's API servers instead of on a member. */

import { NO_TARGET } from '../model/faults/fault.ts';
import { restartApiserver } from '../model/faults/restart-apiserver.ts';
import { kubernetes } from '../model/workload/kubernetes/index.ts';
import type { CheckContext } from './check-context.ts';
import { checkApiserverNumber } from './check-workload.ts';
import { REMOVE_TARGET } from './fault-targets.ts';

export function checkApiserverRestarts(context: CheckContext): void {
  const { file, choices, add } = context;
  // A plug-in of the same name hides the built-in fault.
  if (!choices.faults.includes(restartApiserver)) return;
  for (const [i, fault] of (file.faults ?? []).entries()) {
    if (fault?.action !== restartApiserver.name) continue;
    const kind = file.workload?.kind ?? kubernetes.kind;
    if (kind !== kubernetes.kind) {
      const message = `would not be injected, since the workload ${kind} has no running API server`;
      add({ path: ['faults', i, 'action'], message, hint: 'use workload.kind: kubernetes', isWarning: true });
      continue;
    }
    checkApiserverNumber(context, ['faults', i, 'apiserver'], fault.options['apiserver']);
    if (fault.target !== NO_TARGET.target) {
      const message = `has no effect with ${fault.action}`;
      add({ path: ['faults', i, 'target'], message, hint: REMOVE_TARGET, isWarning: true });
    }
  }
}

/* Stands in for the kubelets of the control plane's machines: it probes the API servers as kubeadm configures, and delays restarts. */

import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { Restarts } from '../../src/model/workload/apiserver/restarts.ts';
import { GRACE_US, LIVENESS } from '../../src/model/workload/kubernetes/apiserver-runner.ts';
import type { RealApiClient } from '../../src/tools/verify/real/api-client.ts';
import { nowUs, sleepUntil } from '../../src/tools/verify/real/clock.ts';
import type { ProcessEvent } from '../../src/tools/verify/real/control-plane.ts';
import { hasEnded } from '../../src/tools/verify/real/processes.ts';

const PROBE_TIMEOUT_MS = 15_000;

/**
 * @param note adds a line to the trial's timeline
 * @returns the `supervise` function of a `ControlPlane`
 */
export function superviseStaticPods(clientOf: (machine: number) => RealApiClient, note: (text: string) => void) {
  const restartsByName = new Map<string, Restarts>();
  return (child: ChildProcess, { program, machine }: Pick<ProcessEvent, 'program' | 'machine'>) => {
    const name = `${program} ${machine + 1}`;
    const restarts = restartsByName.get(name) ?? new Restarts(true);
    restartsByName.set(name, restarts);
    if (program === 'kube-apiserver')
      void probeLiveness(child, clientOf(machine), () => note(`${name} has failed its liveness probe`));
    return (): number => {
      note(`${name} exits`);
      return restarts.afterExit(nowUs()) / 1000;
    };
  };
}

/** Failures count only after the first success, which ends the start-up probe. */
async function probeLiveness(child: ChildProcess, client: RealApiClient, onFailed: () => void): Promise<void> {
  let hasStarted = false;
  for (let failures = 0, dueUs = nowUs(); failures < LIVENESS.failures; dueUs += LIVENESS.periodUs) {
    await sleepUntil(dueUs);
    const isLive = (await client.call({ path: '/livez', timeoutMs: PROBE_TIMEOUT_MS })).status === 200;
    if (hasEnded(child)) return;
    hasStarted ||= isLive;
    failures = isLive || !hasStarted ? 0 : failures + 1;
  }
  onFailed();
  child.kill('SIGTERM');
  await sleep(GRACE_US / 1000);
  child.kill('SIGKILL');
}

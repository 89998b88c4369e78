import { inWorker } from './check-in-worker.ts';
import type { BalancerVerdicts, ContractOptions } from './contract/suite.ts';

/**
 * Checks a balancer plug-in against the rules that every balancer has to follow (contract/), in a worker thread.
 *
 * @param patienceMs the real time after which an unresponsive plug-in counts as hung
 */
export function checkBalancerFile(
  file: string,
  settings: ContractOptions = {},
  patienceMs?: number,
): Promise<BalancerVerdicts> {
  return inWorker({ kind: 'balancer', file, settings }, [file], patienceMs);
}

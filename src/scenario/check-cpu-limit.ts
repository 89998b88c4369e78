/* Checks the fault `cpu-limit` against the CPUs of the members that it may hit. */

import { optionProblems, optionValues } from '../engine/index.ts';
import { cpuLimit } from '../model/faults/cpu-limit.ts';
import { durationText } from '../words/duration.ts';
import { countedInDigits } from '../words/number.ts';
import type { CheckContext } from './check-context.ts';
import { CPU_DEFAULTS } from './cluster.ts';
import type { KeyPath } from './path.ts';
import type { FaultFile } from './schema.ts';

/** Source: Linux, kernel/sched/core.c, min_cfs_quota_period. */
const MIN_QUOTA_US = 1000;

/** @param path of the fault */
export function checkCpuLimit(
  { file, members, add }: CheckContext,
  { target, options }: FaultFile,
  path: KeyPath,
): void {
  if (members === undefined || optionProblems(cpuLimit.options!, options).length > 0) return;
  const { cores } = optionValues(cpuLimit.options!, options);
  const named = members.filter(({ name }) => name === target);
  const cpus = (named.length > 0 ? named : members).map(({ cpu }) => ({
    ...CPU_DEFAULTS,
    ...file.cluster?.cpu,
    ...cpu,
  }));

  const periodUs = Math.min(...cpus.map(({ quotaPeriodUs }) => quotaPeriodUs));
  if (Math.round(cores * periodUs) < MIN_QUOTA_US) {
    add({
      path: [...path, 'cores'],
      message: `expected a quota of at least 1 ms, as Linux does, found ${cores} cores in a period of ${durationText(periodUs)}`,
      hint: 'raise cores, or cluster.cpu.quota-period',
    });
  }

  const machineCores = file.cluster?.sharedCores ?? Math.max(...cpus.map((cpu) => cpu.cores));
  if (cores >= machineCores) {
    add({
      path: [...path, 'cores'],
      message: `has no effect: the member's machine has only ${countedInDigits(machineCores, 'core')}`,
      hint: `lower it, or raise cluster.${file.cluster?.sharedCores === undefined ? 'cpu.cores' : 'shared-cores'}`,
      isWarning: true,
    });
  }
}

/*
 * Finds the declaration of the built-in balancer, fault or workload that a resolved scenario uses. Never look one up by its name alone:
 * a user's plug-in may have had that name first, and then *hides* the built-in (run/plug-ins/reserved-names.ts).
 */

import type { BalancerConfig } from '../model/client/config.js';
import { balancers, type PickerPolicy } from '../model/client/index.js';
import { type FaultConfig, faults } from '../model/faults/index.js';
import { type Workload, type WorkloadConfig, workloads } from '../model/workload/index.js';
import { type Choices, SHIPPED_CHOICES } from './choices.js';
import type { ScenarioFile } from './schema.js';

export function builtInBalancer({ name, hidesBuiltIn }: BalancerConfig): PickerPolicy | undefined {
  return hidesBuiltIn ? undefined : balancers.find((each) => each.name === name);
}

export function builtInFault({ action, hidesBuiltIn }: FaultConfig): (typeof faults)[number] | undefined {
  return hidesBuiltIn ? undefined : faults.find(({ name }) => name === action);
}

export function builtInWorkload({ kind, hidesBuiltIn }: WorkloadConfig): Workload | undefined {
  return hidesBuiltIn ? undefined : workloads.find((each) => each.kind === kind);
}

/** Sets `hidesBuiltIn` wherever a scenario selects a plug-in that has the name of a built-in. */
export function withHiddenBuiltIns(file: ScenarioFile, choices: Choices): ScenarioFile {
  const marked = <Config>(config: Config, list: 'balancers' | 'faults' | 'workloads', name: string): Config => {
    const [builtIn, chosen] = [SHIPPED_CHOICES, choices].map((each) => each[list].find((one) => one.name === name));
    return builtIn !== undefined && builtIn !== chosen ? { ...config, hidesBuiltIn: true } : config;
  };
  const { client, workload } = file;
  return {
    ...file,
    client: { ...client, balancer: marked(client.balancer, 'balancers', client.balancer.name) },
    workload: marked(workload, 'workloads', workload.kind),
    faults: file.faults.map((fault) => marked(fault, 'faults', fault.action)),
  };
}

/*
 * Resolves a scenario's balancer, fault or workload to a built-in's declaration and option values, or to undefined if it is a plug-in.
 * Never look a built-in up by its name alone: a user's plug-in may have had that name first, and then *hides* the built-in
 * (host/plug-ins/reserved-names.ts).
 *
 * The scenario cannot hold the declaration itself. It is plain data, which is sent to threads and hashed for the cache.
 */

import { type ChoiceConfig, type OptionDeclarations, type OptionValues, optionValues } from '../engine/index.ts';
import type { BalancerConfig } from '../model/client/config.ts';
import { balancers, type PickerPolicy } from '../model/client/index.ts';
import { type Fault, type FaultConfig, faults } from '../model/faults/index.ts';
import { type Workload, type WorkloadConfig, workloads } from '../model/workload/index.ts';
import { type Choices, SHIPPED_CHOICES } from './choices.ts';
import type { ScenarioFile } from './schema.ts';

/** The declaration of a built-in, with the values that the scenario gives its options: converted, and with defaults filled in. */
type Resolved<Declaration> = Declaration & { readonly values: OptionValues<OptionDeclarations> };

export function builtInBalancer(config: BalancerConfig): Resolved<PickerPolicy> | undefined {
  const namesake = balancers.find(({ name }) => name === config.name);
  return resolved(namesake, config);
}

export function builtInFault(config: FaultConfig): Resolved<Fault> | undefined {
  const namesake = faults.find(({ name }) => name === config.action);
  return resolved(namesake, config);
}

export function builtInWorkload(config: WorkloadConfig): Resolved<Workload> | undefined {
  const namesake = workloads.find(({ kind }) => kind === config.kind);
  return resolved(namesake, config);
}

function resolved<Declaration extends { readonly options?: OptionDeclarations }>(
  namesake: Declaration | undefined,
  { options, hidesBuiltIn }: ChoiceConfig,
): Resolved<Declaration> | undefined {
  if (namesake === undefined || hidesBuiltIn) return undefined;
  return { ...namesake, values: optionValues(namesake.options ?? {}, options) };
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

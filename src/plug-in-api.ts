import type { EarlierMember, EarlierNetwork } from './compat/fault.js';
import type { OptionDeclarations, OptionValues } from './engine/index.js';
import type { PickerPolicy as CurrentPolicy } from './model/client/index.js';
import type { Member } from './model/etcd/index.js';
import type { Fault as CurrentFault, FaultEffect, FaultEnv } from './model/faults/index.js';
import type { NetworkApi } from './model/network/index.js';
import type { Workload as CurrentWorkload, WorkloadEnv } from './model/workload/index.js';

/*
 * The types of plug-ins as the library exports them. They accept what people wrote for 123462c4 too: options that are texts, and faults
 * that tell a member to pause.
 */

/** What each option means. Its value comes as the scenario has it. */
type Texts = Readonly<Record<string, string>>;

export interface PickerPolicy<
  Shared = unknown,
  Memory extends object | undefined = object | undefined,
  Declared extends OptionDeclarations = OptionDeclarations,
> extends Omit<CurrentPolicy<Shared, Memory, Declared>, 'options'> {
  readonly options?: Declared | Texts;
}

interface OwnFault<Declared extends OptionDeclarations> extends Omit<CurrentFault<Declared>, 'effect' | 'peerOf'> {
  /** What it does to its target; default: `unknown`. */
  readonly effect?: FaultEffect;
  /** @deprecated It has no effect. Declare `effect` instead. */
  disablesMember?(options: OptionValues<Declared>): boolean;
}

export interface Fault<Declared extends OptionDeclarations = OptionDeclarations>
  extends Omit<OwnFault<Declared>, 'options' | 'strike'> {
  readonly options?: Declared | Texts;
  strike(
    env: FaultEnv & { readonly network: NetworkApi & EarlierNetwork },
    target: Member & EarlierMember,
    options: OptionValues<Declared>,
  ): (() => void) | undefined;
}

/** @typeParam Of the declared options; without a declaration, what the scenario has under `options` */
export interface Workload<Of extends object = OptionDeclarations>
  extends Omit<CurrentWorkload<Of extends OptionDeclarations ? Of : OptionDeclarations>, 'start'> {
  start(env: WorkloadEnv, options: Of extends OptionDeclarations ? OptionValues<Of> : Of): void;
}

/** Returns the balancer unchanged, and tells TypeScript the types of its options' values from their declarations. */
export function balancer<
  const Declared extends OptionDeclarations,
  Shared = undefined,
  Memory extends object | undefined = undefined,
>(of: CurrentPolicy<Shared, Memory, Declared>): PickerPolicy<Shared, Memory, Declared> {
  return of;
}

/** The same for a fault. */
export function fault<const Declared extends OptionDeclarations>(of: OwnFault<Declared>): Fault<Declared> {
  return of;
}

/** The same for a workload. */
export function workload<const Declared extends OptionDeclarations>(of: CurrentWorkload<Declared>): Workload<Declared> {
  return of as Workload<Declared>;
}

/*
 * The types and helpers with which users write *plug-ins*: their own client balancers, faults and workloads. The types widen the
 * simulator's own (imported as `Current...`), so that plug-ins of earlier releases still compile.
 */

import type { EarlierMember, EarlierNetwork } from './compat/fault.js';
import { injectorName, type Strike, withEarlierNames, withStrike } from './compat/strike.js';
import type { OptionDeclarations, OptionValues } from './engine/index.js';
import type { PickerPolicy as CurrentPolicy } from './model/client/index.js';
import type { Member } from './model/etcd/index.js';
import type { Fault as CurrentFault, FaultEffect, FaultEnv } from './model/faults/index.js';
import { faults as builtInFaults } from './model/faults/index.js';
import type { NetworkApi } from './model/network/index.js';
import type { Workload as CurrentWorkload, WorkloadEnv } from './model/workload/index.js';

/** The old way to declare options: a help text for each name. The plug-in then gets their values unparsed. */
type Texts = Readonly<Record<string, string>>;

/** A balancer of your own, which picks the member for each request. */
export interface PickerPolicy<
  Shared = unknown,
  Memory extends object | undefined = object | undefined,
  Declared extends OptionDeclarations = OptionDeclarations,
> extends Omit<CurrentPolicy<Shared, Memory, Declared>, 'options'> {
  readonly options?: Declared | Texts;
}

/** A fault of your own. */
export interface FaultDefinition<Declared extends OptionDeclarations = OptionDeclarations>
  extends Omit<CurrentFault<Declared>, 'effect' | 'peerOf' | 'cutOffMembers'> {
  /** What it does to its target; default: `unknown`. */
  readonly effect?: FaultEffect;
  /** @deprecated It has no effect. Declare `effect` instead. */
  disablesMember?(options: OptionValues<Declared>): boolean;
}

/** A fault in the form of etcdsim 1.0.0 and earlier. Write new ones with `fault`, or as a `FaultDefinition`. */
export interface Fault<Declared extends OptionDeclarations = OptionDeclarations>
  extends Omit<FaultDefinition<Declared>, 'options' | 'inject'> {
  readonly options?: Declared | Texts;
  /** @deprecated Use `inject`. */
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

/** Infers the types of a fault's options from their declarations, and adds `strike` as an alias of `inject`. */
export function fault<const Declared extends OptionDeclarations>(
  of: FaultDefinition<Declared> & Partial<Strike<Declared>>,
): FaultDefinition<Declared> & Fault<Declared>;
/** @deprecated Rename `strike` to `inject`. */
export function fault<const Declared extends OptionDeclarations>(
  of: Omit<FaultDefinition<Declared>, 'inject'> & Strike<Declared>,
): Fault<Declared>;
export function fault(of: object): object {
  return injectorName(of) === 'inject' ? withStrike(of as FaultDefinition) : of;
}

/** Returns the workload unchanged, and infers the types of its options from their declarations. */
export function workload<const Declared extends OptionDeclarations>(of: CurrentWorkload<Declared>): Workload<Declared> {
  return of as Workload<Declared>;
}

/** The faults that ship, with their options. */
export const faults: readonly ReturnType<typeof withEarlierNames>[] = builtInFaults.map(withEarlierNames);

/* Up to etcdsim 1.0.0, a fault's method `inject` was called `strike`. These adapters let plug-ins define or call either name. */

import type { OptionDeclarations } from '../engine/index.js';
import type { BuiltInFault, Fault } from '../model/faults/fault.js';

export interface Strike<Declared extends OptionDeclarations = OptionDeclarations> {
  /** @deprecated Use `inject`. */
  strike: Fault<Declared>['inject'];
}

export type EarlierFault = Omit<Fault, 'inject'> & Strike;

/**
 * The key under which `withStrike` remembers the function that it gave both names. If a plug-in copies a fault and overrides one
 * name, as in `{ ...crash, strike() {} }`, comparing with that function shows which name it was.
 */
const ALIASED = Symbol.for('etcdsim.aliased');

/** The method to call: `strike` if the plug-in has defined or overridden it, otherwise `inject`. */
export function injectorName(fault: object): 'inject' | 'strike' {
  return Reflect.get(fault, 'strike') === Reflect.get(fault, ALIASED) ? 'inject' : 'strike';
}

export function withInject(fault: Fault | EarlierFault): Fault {
  return { ...fault, inject: (...given) => (fault as Fault & EarlierFault)[injectorName(fault)](...given) };
}

export function withStrike<Of extends Pick<Fault, 'inject'>>(fault: Of): Of & Strike {
  return { ...fault, strike: fault.inject, [ALIASED]: fault.inject };
}

/** Adds `strike`, and the old keys for the phrases that describe the fault in the present and past tense. */
export function withEarlierNames(
  fault: BuiltInFault,
): BuiltInFault & Strike & { readonly words: Readonly<Record<'strikes' | 'struck', string>> } {
  const { words } = fault;
  return withStrike({ ...fault, words: { ...words, strikes: words.present, struck: words.past } });
}

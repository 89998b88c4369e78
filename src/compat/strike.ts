import type { OptionDeclarations } from '../engine/index.js';
import type { BuiltInFault, Fault } from '../model/faults/fault.js';

/* Up to 1.0.0, a fault's `inject` was called `strike`. */

export interface Strike<Declared extends OptionDeclarations = OptionDeclarations> {
  /** @deprecated Use `inject`. */
  strike: Fault<Declared>['inject'];
}

export type EarlierFault = Omit<Fault, 'inject'> & Strike;

/** Holds the function that both names stood for. In a copy such as `{ ...crash, strike() {} }`, it shows which was replaced. */
const ALIASED = Symbol.for('etcdsim.aliased');

/** The name under which a fault has its own function. */
export function injectorName(fault: object): 'inject' | 'strike' {
  return Reflect.get(fault, 'strike') === Reflect.get(fault, ALIASED) ? 'inject' : 'strike';
}

export function withInject(fault: Fault | EarlierFault): Fault {
  return { ...fault, inject: (...given) => (fault as Fault & EarlierFault)[injectorName(fault)](...given) };
}

export function withStrike<Of extends Pick<Fault, 'inject'>>(fault: Of): Of & Strike {
  return { ...fault, strike: fault.inject, [ALIASED]: fault.inject };
}

export function withEarlierNames(
  fault: BuiltInFault,
): BuiltInFault & Strike & { readonly words: Readonly<Record<'strikes' | 'struck', string>> } {
  const { words } = fault;
  return withStrike({ ...fault, words: { ...words, strikes: words.present, struck: words.past } });
}

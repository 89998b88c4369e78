/*
 * Checks for the arguments that a plug-in (a user's code) passes to the simulator's functions.
 *
 * guard.ts takes one check per parameter. For example, `[wholeUs, callback('a timer')]` describes `after(delayUs, handler)`.
 */

import type { Activity } from './watchdog.ts';

/** Runs a plug-in's code so that its errors are blamed on the plug-in. `doing` names the activity in error messages. */
export interface Runner {
  run<T>(doing: Activity, work: () => T): T;
}

/** Describes what is wrong with an argument. */
export class InvalidArgument {
  readonly problem: string;

  constructor(problem: string) {
    this.problem = problem;
  }
}

export function expected(what: string, found: unknown): InvalidArgument {
  return new InvalidArgument(`expected ${what}, found ${describe(found)}`);
}

/** Checks an argument that a plug-in passes. @returns the value to use, or an `InvalidArgument` */
export type ArgumentCheck = (value: unknown, runner: Runner) => unknown;

function check(what: string, isValid: (value: unknown) => boolean): ArgumentCheck {
  return (value) => (isValid(value) ? value : expected(what, value));
}

export const anything: ArgumentCheck = (value) => value;
export const text = check('a text', (value) => typeof value === 'string');
export const name = check('a name', (value) => typeof value === 'string' && value !== '');
export const number = check('a number', Number.isFinite);
export const nonNegative = check('a number, 0 or more', (value) => Number.isFinite(value) && (value as number) >= 0);
export const ratio = check('a ratio, 0..1', (value) => Number(value) >= 0 && Number(value) <= 1);
/** A delay or a duration. */
export const wholeUs = check('whole µs, 0 or more', (value) => Number.isSafeInteger(value) && (value as number) >= 0);

export function optional(argument: ArgumentCheck): ArgumentCheck {
  return (value, runner) => (value === undefined ? undefined : argument(value, runner));
}

/** Accepts a callback of the plug-in, and wraps it so that it is called through the runner. */
export function callback(doing: Activity): ArgumentCheck {
  return (value, runner) => {
    if (typeof value !== 'function') return expected('a function', value);
    return (...given: readonly unknown[]) => runner.run(doing, () => value(...given));
  };
}

/** Describes a value in a few words. */
export function describe(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  if (typeof value === 'function') return 'a function';
  const words = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return words.length > 60 ? `${words.slice(0, 60)}...` : words;
}

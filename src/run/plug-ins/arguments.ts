import type { Doing } from './watchdog.js';

/** Runs a plug-in's code under its guard. `doing` names the activity in error messages. */
export interface Runner {
  run<T>(doing: Doing, work: () => T): T;
}

/** Describes what is wrong with an argument. */
export class Misfit {
  readonly problem: string;

  constructor(problem: string) {
    this.problem = problem;
  }
}

export function expected(what: string, found: unknown): Misfit {
  return new Misfit(`expected ${what}, found ${describe(found)}`);
}

/** Checks an argument that a plug-in passes. @returns the value to use, or a Misfit */
export type Argument = (value: unknown, runner: Runner) => unknown;

function fitting(what: string, fits: (value: unknown) => boolean): Argument {
  return (value) => (fits(value) ? value : expected(what, value));
}

export const anything: Argument = (value) => value;
export const text = fitting('a text', (value) => typeof value === 'string');
export const name = fitting('a name', (value) => typeof value === 'string' && value !== '');
export const number = fitting('a number', Number.isFinite);
export const positive = fitting('a number, 0 or more', (value) => Number.isFinite(value) && (value as number) >= 0);
export const ratio = fitting('a ratio, 0..1', (value) => Number(value) >= 0 && Number(value) <= 1);
/** A delay or a duration. */
export const wholeUs = fitting('whole µs, 0 or more', (value) => Number.isSafeInteger(value) && (value as number) >= 0);

export function optional(argument: Argument): Argument {
  return (value, runner) => (value === undefined ? undefined : argument(value, runner));
}

/** Accepts a callback of the plug-in, and wraps it so that it is called through the runner. */
export function runs(doing: Doing): Argument {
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

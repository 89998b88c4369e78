/*
 * Keeps users' plug-ins from breaking a run's determinism by accident, in two ways:
 * - A *trap* replaces a global such as `Date` or `Math.random`, and throws if it is used while a plug-in's code runs.
 * - `restoreBuiltIns` detects and undoes changes of built-in objects, such as `Array.prototype`.
 */

import { isCalledByAssertionLibrary } from './assertions.ts';

/** Thrown when a plug-in uses something that differs from run to run. */
export class OutOfBounds extends Error {
  override readonly name = 'OutOfBounds';
}

/**
 * The machine's time, random numbers, timers and input. Getters that throw inside plug-ins (traps) catch accidental use.
 * They are no protection against a hostile plug-in, which can import any module.
 */
const NONDETERMINISTIC_GLOBALS = [
  ...['Date', 'Temporal', 'performance', 'crypto', 'process', 'fetch'],
  ...['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask'],
];

/** Depth of nested calls of plug-ins in this thread. */
let plugInDepth = 0;
/** The getter that traps each global; empty until the traps are set. */
const traps = new Map<string, () => unknown>();

/**
 * Sets the traps of this thread, and renews any that other code has replaced, such as a second copy of etcdsim. Outside of
 * plug-ins, everything works as before.
 */
export function setTraps(): void {
  for (const key of NONDETERMINISTIC_GLOBALS) trapGlobal(key);
  trapRandom();
}

function trapGlobal(key: string): void {
  const current = getOwnPropertyDescriptor(globalThis, key);
  if (current?.get !== undefined && current.get === traps.get(key)) return;
  let value: unknown = Reflect.get(globalThis, key);
  const get = (): unknown => {
    refuseInPlugIn(key, get);
    return value;
  };
  const set = (other: unknown): void => {
    value = other;
  };
  traps.set(key, get);
  defineProperty(globalThis, key, { configurable: true, enumerable: current?.enumerable ?? false, get, set });
}

let trappedRandom: (() => number) | undefined;

/** Wraps the function instead of using a getter, which would make V8 look up all functions of `Math` by name. */
function trapRandom(): void {
  const { random } = Math;
  if (random === trappedRandom) return;
  const trap = (): number => {
    refuseInPlugIn('Math.random', trap);
    return random();
  };
  trappedRandom = trap;
  Math.random = trappedRandom;
}

function refuseInPlugIn(name: string, trap: () => unknown): void {
  if (plugInDepth === 0) return;
  // Whatever formats a stack may use the trapped globals itself.
  const depth = plugInDepth;
  plugInDepth = 0;
  try {
    if (!isCalledByAssertionLibrary(trap)) throw new OutOfBounds(`${name}, which differs from run to run`);
  } finally {
    plugInDepth = depth;
  }
}

/** Arms the traps until `leavePlugIn`. */
export function enterPlugIn(): void {
  plugInDepth++;
}

export function leavePlugIn(): void {
  plugInDepth--;
}

// Copies, since a plug-in may replace the originals.
const { defineProperty, getOwnPropertyDescriptor, is } = Object;
const { deleteProperty, ownKeys } = Reflect;

/** The built-in types that the simulator uses. */
const CONSTRUCTORS = [
  ...[Object, Function, Array, String, Number, Boolean, Symbol, BigInt, Map, Set, WeakMap, WeakSet, Promise, RegExp],
  ...[TypeError, RangeError, Int32Array, Uint8Array, Float64Array],
];

/** A snapshot of each built-in object's properties, taken before any plug-in is loaded. */
const BUILT_INS = [
  ...CONSTRUCTORS.flatMap(({ name, prototype }, i) => [
    { name, owner: CONSTRUCTORS[i]! as object },
    { name: `${name}.prototype`, owner: prototype as object },
  ]),
  // `Error` itself is missing, since tools that print stacks change it.
  { name: 'Error.prototype', owner: Error.prototype },
  { name: 'Math', owner: Math },
  { name: 'JSON', owner: JSON },
  { name: 'Reflect', owner: Reflect },
].map(({ name, owner }) => ({
  name,
  owner,
  // `Math.random` has a trap by the time of the comparison.
  keys: ownKeys(owner).filter((key) => key !== 'random'),
  before: Object.setPrototypeOf(Object.getOwnPropertyDescriptors(owner), null) as Record<
    PropertyKey,
    PropertyDescriptor
  >,
}));

/**
 * Restores built-in objects to their state before plug-ins ran.
 *
 * @returns the name of a changed one, such as `Array.prototype.map`; undefined if none was changed
 *
 * Loops by index, since `for ... of` runs functions that may have been replaced.
 */
export function restoreBuiltIns(): string | undefined {
  // A plug-in may have replaced `Math.random`.
  if (traps.size > 0) trapRandom();
  let changed: string | undefined;
  for (let i = 0; i < BUILT_INS.length; i++) {
    const { name, owner, keys, before } = BUILT_INS[i]!;
    // Delete the properties that were added.
    const keysNow = ownKeys(owner);
    for (let j = 0; j < keysNow.length; j++) {
      const key = keysNow[j]!;
      if (before[key] !== undefined || !deleteProperty(owner, key)) continue;
      changed = `${name}.${String(key)}`;
    }
    // Restore the properties that were replaced or deleted.
    for (let j = 0; j < keys.length; j++) {
      const key = keys[j]!;
      const was = before[key]!;
      const now = getOwnPropertyDescriptor(owner, key);
      if (now !== undefined && is(now.value, was.value) && now.get === was.get) continue;
      defineProperty(owner, key, was);
      changed = `${name}.${String(key)}`;
    }
  }
  return changed;
}

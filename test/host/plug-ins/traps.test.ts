import { expect, test } from 'vitest';
import { enterPlugIn, leavePlugIn, OutOfBounds, setTraps } from '../../../src/host/plug-ins/traps.ts';

function readInPlugIn(name: string): unknown {
  setTraps();
  enterPlugIn();
  try {
    return Reflect.get(globalThis, name);
  } finally {
    leavePlugIn();
  }
}

test.each(['Date', 'Temporal', 'setTimeout'])(
  'a plug-in cannot use %s, even after other code has redefined it',
  (name) => {
    const original = Reflect.get(globalThis, name);
    expect(() => readInPlugIn(name)).toThrow(OutOfBounds);

    // A second copy of etcdsim in the same process installs a getter of its own.
    Object.defineProperty(globalThis, name, { get: () => original });
    expect(() => readInPlugIn(name)).toThrow(OutOfBounds);
    expect(Reflect.get(globalThis, name)).toBe(original);
  },
);

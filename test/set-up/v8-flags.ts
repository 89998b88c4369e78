/** These flags only save time, and Node refuses to start with one that V8 has dropped. They are known to exist up to Node 26. */
const HAS_FLAGS = Number.parseInt(process.versions.v8, 10) <= 14;

/** In MB. A larger heap needs fewer garbage collections. */
export const HEAP = HAS_FLAGS
  ? { '--min-semi-space-size': 64, '--max-semi-space-size': 64, '--initial-old-space-size': 800 }
  : {};

export const V8_FLAGS = HAS_FLAGS
  ? [
      // Tests alternate between kinds of run, so V8 optimises the same functions many times. That is cheaper if it inlines less.
      '--max-inlined-bytecode-size=80',
      '--max-inlined-bytecode-size-cumulative=150',
      // While a test waits for another program, V8 would free memory, and with it most of its optimised code.
      '--no-memory-reducer',
    ]
  : [];

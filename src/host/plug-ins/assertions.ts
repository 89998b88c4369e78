/* Lets a user's invariant report a violation with an assertion library, such as Vitest's `expect` or `node:assert`. */

/** The classes of failed assertions: Node's and Chai's, that of Vitest's custom matchers, and Jest's. */
const FAILURE_NAMES: readonly unknown[] = ['AssertionError', 'JestExtendError', 'JestAssertionError'];
// biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with the escape character
const COLOUR = /\u001b\[[\d;]*m/g;

/** The message of a failed assertion, in one line and without colours, so that it is the same in any terminal. Other errors are thrown again. */
export function assertionText(error: unknown): string {
  const { name, message, constructor: type } = Object(error);
  if (!FAILURE_NAMES.includes(name) && !FAILURE_NAMES.includes(type?.name)) throw error;
  return String(message).replace(COLOUR, '').replace(/\s+/g, ' ').trim() || 'an assertion failed';
}

/** Whether this is what a passed `expect(...)` of Vitest or Chai returns, as in `after: (event) => expect(...).toBe(...)`. */
export function isPassedAssertion(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !('then' in value) && '__flags' in value;
}

/** Chai 4 compares values through the package `type-detect`. */
const ASSERTION_LIBRARY =
  /node_modules[\\/](@vitest|vitest|chai|type-detect|@jest|expect|jest-[\w-]+|pretty-format)[\\/]/;

/** Whether the running `callee` was called by an assertion library. These compare values with `instanceof Date`, which reads no clock. */
export function isCalledByAssertionLibrary(callee: () => unknown): boolean {
  const trace: { stack?: unknown } = {};
  // Only V8 is sure to have this function, and tests do not run elsewhere.
  Object(Error).captureStackTrace?.(trace, callee);
  const caller = String(trace.stack).split('\n')[1] ?? '';
  return ASSERTION_LIBRARY.test(caller);
}

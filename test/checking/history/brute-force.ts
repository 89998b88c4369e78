import type { TimedOperation } from '../../../src/checking/history/sequential-model.ts';

/**
 * Checks linearizability by its definition. It looks for an order of all operations that have a response, and some of the others,
 * in which every response is correct and no operation precedes one that returned before it began.
 *
 * @param replay whether executing the operations in sequence gives their recorded responses
 */
export function isLinearizableByForce<Op>(
  operations: readonly TimedOperation<Op>[],
  replay: (sequence: readonly Op[]) => boolean,
): boolean {
  const extend = (sequence: readonly TimedOperation<Op>[], rest: readonly TimedOperation<Op>[]): boolean => {
    const ops = sequence.map(({ op }) => op);
    if (!replay(ops)) return false;
    if (rest.every(({ returned }) => returned === Number.POSITIVE_INFINITY)) return true;
    return rest.some((next) => {
      const others = rest.filter((other) => other !== next);
      if (others.some(({ returned }) => returned < next.invoked)) return false;
      return extend([...sequence, next], others);
    });
  };
  return extend([], operations);
}

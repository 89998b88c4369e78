import type { SequentialModel } from './sequential-model.ts';

/** An operation on a register. Values are written as in the history; a read carries its response in `value`. */
export type RegisterOperation =
  | { readonly kind: 'read'; readonly value: string }
  | { readonly kind: 'write'; readonly value: string }
  | { readonly kind: 'cas'; readonly expected: string; readonly value: string };

/** A register with read, write and compare-and-set. Its state is its value, `nil` before the first write. */
export const registerModel: SequentialModel<RegisterOperation, string> = {
  initial: 'nil',
  step(state, op) {
    switch (op.kind) {
      case 'read':
        return op.value === state ? state : undefined;
      case 'write':
        return op.value;
      case 'cas':
        return op.expected === state ? op.value : undefined;
    }
  },
  stateKey: (state) => state,
  inputKey: describeRegisterInput,
  isReadOnly: (op) => op.kind === 'read',
};

/** `write 3`, `cas 1 -> 2` or `read`. */
export function describeRegisterInput(op: RegisterOperation): string {
  if (op.kind === 'cas') return `cas ${op.expected} -> ${op.value}`;
  return op.kind === 'write' ? `write ${op.value}` : 'read';
}

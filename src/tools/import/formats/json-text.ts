import { UsageError } from '../../../cli/failure.ts';
import { fitting, type Shape } from '../../../engine/shape.ts';

/** Member ids have up to 20 digits, more than a JavaScript number holds exactly. */
const LONG_NUMBER = /(?<=[:[,]\s*)(\d{16,20})(?=\s*[,\]}])/g;

/** Parses a JSON object or array, and keeps long ids as strings. @returns undefined for any other text */
export function parseWithIds(text: string): unknown {
  const start = text.trimStart()[0];
  if (start !== '{' && start !== '[') return undefined;
  try {
    // Treat null as missing.
    return JSON.parse(text.replace(LONG_NUMBER, '"$1"'), (_, value) => value ?? undefined);
  } catch {
    return undefined;
  }
}

/** Validates an id: decimal, or hexadecimal as `etcdctl --hex` prints it. */
export const idShape = fitting<string | number>('an id', (id) => /^[0-9a-f]{1,20}$/i.test(String(id)));

/** Validates parsed JSON from the file `source`. @throws UsageError with the first problem that `shape` reports */
export function checkShape(source: string, shape: Shape, value: unknown): void {
  const [problem] = shape(value, 'answer');
  if (problem !== undefined) throw new UsageError(`${source}: ${problem}`, 'was it changed by hand, or saved in part?');
}

/** An id in lower-case hexadecimal, as etcd's metrics show it. An id that has only digits is taken to be decimal. */
export function hexId(id: string | number = 0): string {
  return /^\d+$/.test(String(id)) ? BigInt(id).toString(16) : String(id).toLowerCase();
}

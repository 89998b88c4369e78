import { parsePath } from '../../scenario/path.ts';
import { mended } from './mend.ts';
import { withoutValue, withWritten } from './splice.ts';

/** A change of one setting. Without a value, the setting goes back to its default. */
export interface Edit {
  /** `network.members.egress.delay`, `faults[0].at` */
  readonly path: string;
  readonly value?: unknown;
}

/**
 * Changes settings in the text of a scenario, and keeps its comments and layout.
 *
 * It also repairs settings that the change invalidates: a fault whose member is gone targets a follower instead.
 */
export function applyEdits(text: string, edits: readonly Edit[]): string {
  return mended(withEdits(text, edits));
}

/** Makes exactly these changes, even if the scenario is invalid afterwards. */
export function withEdits(text: string, edits: readonly Edit[]): string {
  // Edits insert LF line ends, which must not be mixed with CRLF.
  let changed = text.replaceAll('\r\n', '\n');
  for (const { path: written, value } of edits) {
    const path = parsePath(written);
    if (path === undefined) throw new Error(`expected a path, found "${written}"`);
    changed = value === undefined ? withoutValue(changed, path) : withWritten(changed, path, value);
  }
  return changed;
}

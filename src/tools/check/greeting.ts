/*
 * Parses the *greeting*: the first line that the Raft program of `check --raft` prints, such as `etcdsim-raft 2 v3.7.0` or
 * `etcdsim-raft 3 {"name": "my-raft 0.1", "lacks": ["PreVote"]}`. docs/reference/raft-protocol.md describes it.
 */

import { fitting, list, object, type Shaped, words } from '../../checking/history/shape.js';
import { COMPARING_PROTOCOL, NAMING_PROTOCOL, PROTOCOL } from '../../run/check/core/comparison/protocol.js';
import { FEATURE_NAMES, type FeatureName } from '../../run/check/core/features.js';
import { jsonProblem } from '../../words/json-problem.js';

export interface Greeting {
  readonly protocol: number;
  /** Such as `etcd-io/raft v3.7.0`. */
  readonly title: string;
  /** The features of etcd-io/raft that this implementation does not have. */
  readonly lacks: readonly FeatureName[];
}

// Validators for the JSON of protocol 3. Each returns a list of problems. `lacks` is optional, and unknown fields are refused.
const name = fitting<string>(
  '1 to 80 printable characters',
  (value) => typeof value === 'string' && /^\P{C}{1,80}$/u.test(value),
);
const description = object({ name, 'lacks?': list(words(FEATURE_NAMES)) }, true);

/** @returns what is wrong with the line, if it is no greeting */
export function parseGreeting(line: string): Greeting | string {
  const [, digits, rest = ''] = /^etcdsim-raft (\d+) (.+)$/.exec(line) ?? [];
  if (digits === undefined) return `expected the greeting of etcdsim-raft, found ${JSON.stringify(line.slice(0, 60))}`;
  const protocol = Number(digits);
  if (protocol === COMPARING_PROTOCOL || protocol === PROTOCOL)
    return { protocol, title: `etcd-io/raft ${rest}`, lacks: [] };
  if (protocol !== NAMING_PROTOCOL)
    return `expected protocol ${COMPARING_PROTOCOL} to ${NAMING_PROTOCOL}, found ${digits}`;

  let parsed: Shaped<typeof description>;
  try {
    parsed = JSON.parse(rest);
  } catch {
    return `greeting: not JSON after the protocol: ${jsonProblem(rest).text}`;
  }
  return description(parsed, 'greeting')[0] ?? { protocol, title: parsed.name, lacks: [...new Set(parsed.lacks)] };
}

/*
 * Parses the *greeting*: the first line that the Raft program of `check --raft` prints, such as `etcdsim-raft 2 v3.7.0` or
 * `etcdsim-raft 3 {"name": "my-raft 0.1", "lacks": ["PreVote"]}`. driver/raft/README.md describes it.
 */

import { fitting, list, object, type Shaped, words } from '../../engine/shape.ts';
import { NAMING_PROTOCOL, PROTOCOL } from '../../search/core/comparison/protocol.ts';
import { FEATURE_NAMES, type FeatureName, isOptIn, OPT_IN_FEATURES } from '../../search/core/features.ts';
import { jsonProblem } from '../../words/json-problem.ts';

export interface Greeting {
  readonly protocol: number;
  /** Such as `etcd-io/raft v3.7.0`. */
  readonly title: string;
  /** The features of etcd-io/raft that this implementation does not have, and the opt-in features that it does not name. */
  readonly lacks: readonly FeatureName[];
}

// Validators for the JSON of a greeting. Each returns a list of problems. `?` marks an optional field, and unknown fields are refused.
const name = fitting<string>(
  '1 to 80 printable characters',
  (value) => typeof value === 'string' && /^\P{C}{1,80}$/u.test(value),
);
const has = list(words(OPT_IN_FEATURES));
const otherRaftShape = object(
  { name, 'lacks?': list(words(FEATURE_NAMES.filter((each) => !isOptIn(each)))), 'has?': has },
  true,
);
const etcdRaftShape = object({ 'has?': has }, true);

/** @returns what is wrong with the line, if it is no greeting */
export function parseGreeting(line: string): Greeting | string {
  const [, digits, rest = ''] = /^etcdsim-raft (\d+) (.+)$/.exec(line) ?? [];
  if (digits === undefined) return `expected the greeting of etcdsim-raft, found ${JSON.stringify(line.slice(0, 60))}`;
  const protocol = Number(digits);
  if (![PROTOCOL, NAMING_PROTOCOL].includes(protocol))
    return `expected protocol ${PROTOCOL} or ${NAMING_PROTOCOL}, found ${digits}`;

  // Another implementation describes itself in JSON. etcd-io/raft gives its version, which JSON may follow.
  const isOtherRaft = protocol === NAMING_PROTOCOL;
  const [, version, json = '{}'] = /^(.*?)(?: (\{\s*".*))?$/.exec(rest)!;
  const text = isOtherRaft ? rest : json;
  let parsed: Partial<Shaped<typeof otherRaftShape>>;
  try {
    parsed = JSON.parse(text);
  } catch {
    return `greeting: not JSON after the ${isOtherRaft ? 'protocol' : 'version'}: ${jsonProblem(text).text}`;
  }
  const [problem] = (isOtherRaft ? otherRaftShape : etcdRaftShape)(parsed, 'greeting');
  if (problem !== undefined) return problem;

  const notOptedIn = OPT_IN_FEATURES.filter((feature) => !parsed.has?.includes(feature));
  return {
    protocol,
    title: parsed.name ?? `etcd-io/raft ${version}`,
    lacks: [...new Set(parsed.lacks), ...notOptedIn],
  };
}

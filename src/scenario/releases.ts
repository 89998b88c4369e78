/* Declares the keys `version` and `patch`, with which a scenario selects an etcd release. */

import { isMap } from '../engine/index.ts';
import { ETCD_VERSIONS } from '../model/etcd/release.ts';
import { declareKey, wholeNumber } from './declare.ts';

/** The minor releases. This is a copy, since json-schema.ts uses the array's identity to find the keys that also accept `3.7.1`. */
export const RELEASES = [...ETCD_VERSIONS] as const;
export const FULL_RELEASE = new RegExp(`^v?(${RELEASES.join('|').replaceAll('.', '\\.')})\\.(\\d{1,3})$`);

/** Declares a key whose value is a minor release: `version(help, details)`. */
export const version = declareKey({ type: 'one-of', words: RELEASES });
export const patch = wholeNumber('the patch release (23 for 3.4.23); see docs/reference/versions.md for its effects', {
  min: 0,
  max: 1000,
  optional: 'the newest',
});

/** Writes `version: 3.7.1` of the cluster, a member or the client as `version: 3.7` and `patch: 1`, which replaces any other patch. */
export function withPatchesApart(scenario: unknown): unknown {
  if (!isMap(scenario)) return scenario;
  const sections = ['cluster', 'client']
    .filter((name) => name in scenario)
    .map((name) => [name, splitPatch(scenario[name])]);
  return { ...scenario, ...Object.fromEntries(sections) };
}

function splitPatch(section: unknown): unknown {
  if (!isMap(section)) return section;
  const { version: written, members } = section;
  const found = typeof written === 'string' ? FULL_RELEASE.exec(written) : null;
  return {
    ...section,
    ...(found && { version: found[1], patch: Number(found[2]) }),
    ...(Array.isArray(members) && { members: members.map(splitPatch) }),
  };
}

/*
 * Finds the etcd release of each imported member, and the nearest release that can be simulated. `read` and `assumed` note how
 * a value is known; `assumedFor(unseen)` adds the members that get the value although no imported file shows their release.
 */

import { greatest } from 'd3-array';
import type { EtcdVersion } from '../../../model/etcd/config.ts';
import { ETCD_RELEASES } from '../../../model/etcd/index.ts';
import { DEFAULT_VERSION } from '../../../scenario/cluster.ts';
import { type Annotated, assumed, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { memberOf } from '../settings/claims.ts';
import { type Setup, setupsOf } from '../settings/setups.ts';

/** Releases that can be simulated, the oldest first. */
const SIMULATED = Object.keys(ETCD_RELEASES) as readonly EtcdVersion[];

/** A release such as `3.5.9`, and the file or address that states it. */
interface Stated {
  readonly full: string;
  readonly source: string;
}

/** A member's release according to its metrics, status, logs and image tag: the most reliable first. */
export function statedReleases(
  member: MeasuredMember,
  members: readonly MeasuredMember[] = [],
  setups: readonly Setup[] = [],
): readonly Stated[] {
  const { now, scrapes, status, logs } = member;
  // A setup is how etcd is started. One that names no member applies to all.
  const own = setups.filter((setup) => (memberOf(setup, members) ?? member) === member);
  return [
    { version: now.label('etcd_server_version', 'server_version'), source: scrapes.at(-1)?.source ?? '' },
    ...(status === undefined ? [] : [status]),
    ...logs,
    ...own.map(({ settings }) => settings),
  ].flatMap(({ version = '', source }) => {
    const full = /^\d+\.\d+(?:\.\d+)?/.exec(version)?.[0];
    return full === undefined ? [] : [{ full, source }];
  });
}

export function releaseOf(member: MeasuredMember): string | undefined {
  return statedReleases(member)[0]?.full;
}

/** The release itself, or the nearest that can be simulated. */
export function simulatedRelease(full: string): EtcdVersion {
  const ordinal = (release: string): number => {
    const [major = 0, minor = 0] = release.split('.').map((part) => Number.parseInt(part, 10));
    return 1000 * major + minor;
  };
  return SIMULATED.findLast((release) => ordinal(release) <= ordinal(full)) ?? SIMULATED[0]!;
}

/** A release as a scenario writes it: `version: 3.5` and `patch: 9`. */
interface Release {
  readonly version: Annotated;
  readonly patch?: Annotated;
}

/** The most common release (`usual`), and the members that run another release, by name. */
export function releasesOf(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): { readonly usual: Release; readonly others: ReadonlyMap<string, Release> } {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  const known = members.flatMap((member) =>
    statedReleases(member, members, setups)
      .slice(0, 1)
      .map((stated) => ({ name: member.name, ...stated })),
  );
  const mostCommon = greatest([...Map.groupBy(known, ({ full }) => full).values()], ({ length }) => length);
  if (mostCommon === undefined)
    return { usual: { version: assumed(DEFAULT_VERSION, 'no source has it') }, others: new Map() };
  const unseen = members.map(({ name }) => name).filter((name) => !known.some((each) => each.name === name));
  return {
    usual: annotatedRelease(mostCommon[0]!, unseen),
    others: new Map(
      known.filter((each) => !mostCommon.includes(each)).map((each) => [each.name, annotatedRelease(each, [])]),
    ),
  };
}

function annotatedRelease({ full, source }: Stated, unseen: readonly string[]): Release {
  const simulated = simulatedRelease(full);
  if (!`${full}.`.startsWith(`${simulated}.`)) {
    const advice = `etcd ${full} cannot be simulated, and this is the nearest release.`;
    return { version: assumed(simulated, `the nearest release to ${full} that can be simulated`, advice) };
  }
  const stated = (value: unknown): Annotated => read(value, `etcd ${full} in ${source}`).assumedFor(unseen);
  const patch = full.split('.')[2];
  return { version: stated(simulated), ...(patch && { patch: stated(Number(patch)) }) };
}

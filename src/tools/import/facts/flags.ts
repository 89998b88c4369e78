/*
 * Turns the etcd flags found in imported files (*sources*) into a scenario's `raft` settings, each noted as read, derived or
 * assumed.
 *
 * A *setup* holds the flags with which one etcd is started; its `usual` are the defaults of its Kubernetes distribution, and
 * `missing` the files that it refers to but that were not imported. A *claim* is the value that a setup gives to one flag.
 */

import { UsageError } from '../../../cli/failure.ts';
import { readDuration } from '../../../engine/options/units.ts';
import { type Annotated, assumed, derived, read } from '../annotated.ts';
import type { MeasuredMember } from '../members.ts';
import { inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { type Claim, type Claims, claimsAbout, memberOf } from '../settings/claims.ts';
import { TIMEOUTS, writtenValue } from '../settings/flags.ts';
import { type Setup, setupsOf } from '../settings/setups.ts';
import { RANCHER } from '../settings/start.ts';
import { observedQuota, QUOTA_FLAG } from './quota.ts';

type RaftFlags = Readonly<Record<string, Annotated>>;

/** etcd's own flags, for `raft` of the cluster and of single members. */
export interface ClusterFlags {
  readonly raft: RaftFlags;
  /** Flags of members that differ from most others, by their names. */
  readonly ofMembers: ReadonlyMap<string, RaftFlags>;
}

const HEARTBEAT = 'heartbeat-interval';
const ELECTION = 'election-timeout';
const RETENTION = 'auto-compaction-retention';

/** The flags of the cluster, and each member's deviations. A quota that running members report overrides the flag. */
export function flagsOf(members: readonly MeasuredMember[], parsedInputs: readonly ParsedInput[]): ClusterFlags {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  const claims = claimsAbout(members, setups);
  // The key `undefined` holds the claims for the cluster as a whole.
  const commonClaims = withoutMisfit(claims.get(undefined)!);
  const quota = observedQuota(members, commonClaims.get(QUOTA_FLAG));
  const quotaOverride = quota === undefined ? {} : { [QUOTA_FLAG]: quota };
  const isForAll = setups.some((setup) => memberOf(setup, members) === undefined);
  const unseen = members.map(({ name }) => name).filter((name) => !isForAll && !claims.has(name));
  const raft = { ...likelyTimeouts(commonClaims, setups), ...raftOf(commonClaims, unseen), ...quotaOverride };
  const ofMembers = new Map<string, RaftFlags>();
  for (const { name } of members) {
    if (!claims.has(name)) continue;
    const own = withoutMisfit(claims.get(name)!);
    const different = [...own].filter(
      ([flag, { value }]) => value !== commonClaims.get(flag)?.value && !(flag in quotaOverride),
    );
    if (different.length > 0) ofMembers.set(name, { ...raftOf(new Map(different), []), ...fittingTimeout(own, raft) });
  }
  return { raft, ofMembers };
}

/** @param unseen members about which these claims say nothing */
function raftOf(claims: Claims, unseen: readonly string[]): RaftFlags {
  const isRevisions = claims.get('auto-compaction-mode')?.value === 'revision';
  const annotatedFlag = (flag: string, { value, source, isDefault }: Claim): Annotated => {
    const unset = `default, since ${source} does not set it`;
    if (value === undefined) return derived(TIMEOUTS[flag], `etcd's ${unset}`);
    // Without a unit, a retention counts hours, or revisions in that mode.
    const isHours = flag === RETENTION && !isRevisions && /^[1-9]\d*$/.test(value);
    const written = writtenValue(flag, isHours ? `${value}h` : value);
    if ('expected' in written) {
      throw new UsageError(
        `${source}: ${flag}: expected ${written.expected}, found "${value}"`,
        'etcd would not start with it',
      );
    }
    return isDefault ? derived(written.value, `the distribution's ${unset}`) : read(written.value, source);
  };
  return Object.fromEntries([...claims].map(([flag, claim]) => [flag, annotatedFlag(flag, claim).assumedFor(unseen)]));
}

/** The cluster-wide heartbeat interval and election timeout. */
export function timeoutsIn({ raft }: ClusterFlags): { readonly heartbeatSec: number; readonly electionSec: number } {
  const seconds = (flag: string): number => inUs(raft[flag]?.value ?? TIMEOUTS[flag]) / 1e6;
  return { heartbeatSec: seconds(HEARTBEAT), electionSec: seconds(ELECTION) };
}

/** Assumed values for the timeouts that have no claim, with advice on which file would show them. */
function likelyTimeouts(claims: Claims, setups: readonly Setup[]): RaftFlags {
  const incomplete = setups.find(({ missing, unread }) => missing.length + unread.length > 0);
  const { usual = {} } = incomplete ?? setups.find((each) => each.usual === RANCHER) ?? {};
  const advice = incomplete && adviceFor(incomplete);
  const whose = Object.keys(usual).length > 0 ? "the distribution's default" : "etcd's default";
  const unclaimed = Object.entries(TIMEOUTS).filter(([flag]) => !claims.has(flag));
  const likely = unclaimed.map(([flag, own]): [string, Annotated] => {
    const value = usual[flag] === undefined ? own : `${usual[flag]}ms`;
    return [flag, assumed(value, whose, advice)];
  });
  // The assumed election timeout has to be valid beside a heartbeat interval that a source does state.
  const heartbeatUs = inUs(claims.get(HEARTBEAT)?.value);
  return Object.fromEntries(
    likely.map(([flag, timeout]) => {
      if (heartbeatUs * MIN_TICKS <= inUs(timeout.value)) return [flag, timeout];
      const longer = `${(10 * heartbeatUs) / 1000}ms`;
      return [flag, assumed(longer, TEN_HEARTBEATS, advice)];
    }),
  );
}

/** What would complete a setup. Of an unread word, only a variable's name is quoted, since any other word may be a password. */
function adviceFor({ missing, unread, source }: Setup): string {
  if (missing.length > 0) return `Add ${missing.join(' and ')}, which ${source} reads.`;
  const variable = /^\$\{?([A-Za-z_]\w*)/.exec(unread[0]!)?.[1];
  const part = variable === undefined ? 'a part that was not understood' : `the unknown variable ${variable}`;
  return `The command in ${source} has ${part}. Add the log of a member's start, which has all flags.`;
}

/** Timeouts from two sources may be those of two members. If they do not fit each other, the election timeout is left to be assumed. */
function withoutMisfit(claims: Claims): Claims {
  const [heartbeat, election] = [claims.get(HEARTBEAT), claims.get(ELECTION)];
  if (election?.value === undefined || heartbeat?.source === election.source) return claims;
  const isMisfit = inUs(election.value) > 0 && inUs(heartbeat?.value) * MIN_TICKS > inUs(election.value);
  return isMisfit ? new Map([...claims].filter(([flag]) => flag !== ELECTION)) : claims;
}

/** If only one of a member's two timeouts is known, and the cluster's other timeout does not fit it: an assumed one that does. */
function fittingTimeout(own: Claims, common: RaftFlags): RaftFlags {
  const usOf = (flag: string): number => inUs((own.get(flag) ?? common[flag])?.value ?? TIMEOUTS[flag]);
  const [heartbeatUs, electionUs] = [usOf(HEARTBEAT), usOf(ELECTION)];
  if (heartbeatUs * MIN_TICKS <= electionUs) return {};
  if (!own.has(ELECTION)) return { [ELECTION]: assumed(`${heartbeatUs / 100}ms`, TEN_HEARTBEATS) };
  const why = 'a tenth of the election timeout, since etcd refuses more than a fifth';
  return own.has(HEARTBEAT) ? {} : { [HEARTBEAT]: assumed(`${electionUs / 10_000}ms`, why) };
}

const TEN_HEARTBEATS = 'ten heartbeat intervals, since etcd refuses less than five';

/** The minimum election timeout, in heartbeat intervals. Source: etcd, server/embed/config.go: Validate. */
const MIN_TICKS = 5;

/** Parses a duration; a bare number means milliseconds. @returns 0 if the value is not a duration */
function inUs(value: unknown): number {
  const read = readDuration(String(value).replace(/^\d+$/, '$&ms'));
  return read.ok ? read.value : 0;
}

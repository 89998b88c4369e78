import { UsageError } from '../../../cli/failure.js';
import { readDuration } from '../../../engine/options/units.js';
import { type Annotated, assumed, derived, read } from '../annotated.js';
import type { MeasuredMember } from '../members.js';
import { inputsOfKind, type ParsedInput } from '../parsed-input.js';
import { type Claim, type Claims, claimsAbout, memberOf } from '../settings/claims.js';
import { TIMEOUTS, writtenValue } from '../settings/flags.js';
import { type Setup, setupsOf } from '../settings/setups.js';
import { RANCHER } from '../settings/start.js';
import { QUOTA_FLAG, quotaBesideFlags } from './quota.js';

type RaftFlags = Readonly<Record<string, Annotated>>;

/** etcd's own flags, for `raft` of the cluster and of single members. */
export interface ClusterFlags {
  readonly raft: RaftFlags;
  /** Flags of members that differ from most others, by their names. */
  readonly ofMembers: ReadonlyMap<string, RaftFlags>;
}

const RETENTION = 'auto-compaction-retention';

/** etcd's own flags, where a source names them. Metrics show only the quota, and override the flag for it. */
export function flagsOf(members: readonly MeasuredMember[], parsedInputs: readonly ParsedInput[]): ClusterFlags {
  const setups = setupsOf(inputsOfKind(parsedInputs, 'settings'));
  const claims = claimsAbout(members, setups);
  // A claim is what a source says about a flag. The key `undefined` holds the claims for the cluster as a whole.
  const commonClaims = claims.get(undefined)!;
  const quota = quotaBesideFlags(members, commonClaims.get(QUOTA_FLAG));
  const quotaOverride = quota === undefined ? {} : { [QUOTA_FLAG]: quota };
  const isForAll = setups.some((setup) => memberOf(setup, members) === undefined);
  const unseen = members.map(({ name }) => name).filter((name) => !isForAll && !claims.has(name));
  const raft = { ...likelyTimeouts(commonClaims, setups), ...raftOf(commonClaims, unseen), ...quotaOverride };
  const ofMembers = new Map<string, RaftFlags>();
  for (const { name } of members) {
    const own = claims.get(name);
    if (own === undefined) continue;
    const different = [...own].filter(
      ([flag, { value }]) => value !== commonClaims.get(flag)?.value && !(flag in quotaOverride),
    );
    if (different.length > 0) ofMembers.set(name, raftOf(new Map(different), []));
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

/** The timeouts of most members, s. */
export function timeoutsIn({ raft }: ClusterFlags): { readonly heartbeatSec: number; readonly electionSec: number } {
  const seconds = (flag: string): number => inUs(raft[flag]?.value ?? TIMEOUTS[flag]) / 1e6;
  return { heartbeatSec: seconds('heartbeat-interval'), electionSec: seconds('election-timeout') };
}

/** Where no source is sure about the timeouts: what is likely, and how to find out. */
function likelyTimeouts(claims: Claims, setups: readonly Setup[]): RaftFlags {
  const incomplete = setups.find(({ missing }) => missing.length > 0);
  const { missing = [], source = '' } = incomplete ?? {};
  const { usual = {} } = incomplete ?? setups.find((each) => each.usual === RANCHER) ?? {};
  const advice = incomplete ? `Add ${missing.join(' and ')}, which ${source} reads.` : undefined;
  const whose = Object.keys(usual).length > 0 ? "the distribution's default" : "etcd's default";
  const unclaimed = Object.entries(TIMEOUTS).filter(([flag]) => !claims.has(flag));
  const likely = unclaimed.map(([flag, own]): [string, Annotated] => {
    const value = usual[flag] === undefined ? own : `${usual[flag]}ms`;
    return [flag, assumed(value, whose, advice)];
  });
  const heartbeatUs = inUs(claims.get('heartbeat-interval')?.value);
  return Object.fromEntries(
    likely.map(([flag, timeout]) => {
      if (heartbeatUs * MIN_TICKS <= inUs(timeout.value)) return [flag, timeout];
      const longer = `${(10 * heartbeatUs) / 1000}ms`;
      return [flag, assumed(longer, 'ten heartbeat intervals, since etcd refuses less than five', advice)];
    }),
  );
}

/** An election timeout has at least as many heartbeat intervals. Source: etcd, server/embed/config.go: Validate. */
const MIN_TICKS = 5;

/** @returns 0 for what is no duration */
function inUs(value: unknown): number {
  const read = readDuration(String(value).replace(/^\d+$/, '$&ms'));
  return read.ok ? read.value : 0;
}

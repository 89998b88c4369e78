/*
 * Checks that the settings of a scenario's `cluster` section fit together: member names, Raft timeouts, compaction, CPUs and the
 * *prefill*, which is the content of the database before the run.
 *
 * In a `CheckContext`, `data` is the scenario as written, `file` has its parsed values, and `add` reports a problem.
 */

import { optionProblems, optionValues } from '../engine/index.ts';
import type { RaftSettings } from '../model/etcd/config.ts';
import { valueBytes } from '../model/etcd/database/prefill.ts';
import { MAX_ELECTION_TIMEOUT_US, minHeartbeatsPerTimeout } from '../model/etcd/election-timer.ts';
import { OPTIONS as KUBERNETES } from '../model/workload/kubernetes/options.ts';
import { countedInDigits } from '../words/number.ts';
import { type CheckContext, checkName } from './check-context.ts';
import { checkChoice } from './check-options.ts';
import { DEFAULT_VERSION, type MemberFile } from './cluster.ts';
import { type KeyPath, valueAt } from './path.ts';
import { resolvePrefill, resolveRaft } from './resolve.ts';

/** The shortest retention of periodic compaction, whose timer fires ten times per retention period. */
const MIN_RETENTION_US = 1_000_000;
/** Words that stand for a role where a scenario names a member. */
const RESERVED_NAMES = ['leader', 'follower'];

export function checkCluster(context: CheckContext): void {
  const { file, members, add } = context;
  if (members === undefined) return;
  checkMemberNames(context, members);
  const names = members.map((member) => member.name);
  const { leader, variant, topology, apiservers = 1, version = DEFAULT_VERSION, raft = {} } = file.cluster ?? {};
  if (leader !== undefined) {
    checkName(context, { path: ['cluster', 'leader'], name: leader, what: 'member', known: names });
  }
  if (topology === 'stacked' && apiservers > members.length) {
    add({
      path: ['cluster', 'apiservers'],
      message: `expected at most one apiserver per member in the stacked topology (${members.length}), found ${apiservers}`,
      hint: 'add members, or set topology: external',
    });
  }
  if (variant !== undefined) checkChoice(context, 'variant', variant, ['cluster', 'variant']);
  checkPrefill(context);
  checkCpuNeighbours(context, members);

  // Check the Raft settings that each member ends up with.
  if (context.isInvalid('cluster.raft')) return;
  const seen = new Set<string>();
  for (const [i, member] of members.entries()) {
    const check: RaftCheck = {
      settings: resolveRaft(member.version ?? version, raft, member.raft),
      pathOf: (key) => pathOfSetting(context, i, key),
      // A cluster-wide setting is reported once, not once per member.
      complain(path, expected, found, hint) {
        if (path === undefined || seen.has(path.join('.'))) return;
        seen.add(path.join('.'));
        add({ path, message: `expected ${expected}, found ${found}`, hint });
      },
    };
    checkTimeouts(check);
    checkLeaseReads(check);
    checkCompaction(check, member.raft?.autoCompactionMode ?? raft.autoCompactionMode ?? 'periodic');
  }
}

function checkPrefill({ file, isInvalid, add }: CheckContext): void {
  const { prefill: written, version = DEFAULT_VERSION, raft } = file.cluster ?? {};
  if (written === undefined || isInvalid('cluster.prefill')) return;
  const isKubernetesPreset = written === 'kubernetes';
  const path = isKubernetesPreset ? ['cluster', 'prefill'] : ['cluster', 'prefill', 'size'];
  const { workload } = file;
  if (isKubernetesPreset && workload?.kind === 'kubernetes') {
    // The workload's own problems are reported elsewhere.
    if (optionProblems(KUBERNETES, workload.options ?? {}).length > 0) return;
    if (optionValues(KUBERNETES, workload.options ?? {}).starts) {
      const hint = 'leave it out: the start writes what it needs';
      add({ path, message: 'expected no prefilled pods in a cluster that starts on an empty etcd', hint });
      return;
    }
  }
  const prefill = resolvePrefill(written, workload);
  const quotaBytes = resolveRaft(version, raft).quotaBackendBytes;
  if (prefill.sizeBytes >= quotaBytes) {
    const message = `the database is full from the start: its quota is ${Math.round(quotaBytes / 1e6)}MB`;
    const hint = 'for a larger one, set cluster.raft.quota-backend-bytes';
    add({ path, message, hint, isWarning: true });
  }
  // Every key takes some space, even without a value.
  if (isKubernetesPreset || valueBytes(prefill) >= 0) return;
  const versions = prefill.keys + prefill.history;
  const message = `expected a file with room for ${versions} versions of keys, found one of ${prefill.sizeBytes / 1e6}MB`;
  add({ path, message, hint: 'each takes 100 to 200 bytes and its value' });
}

/** Rejects noisy neighbours on less than one core: that is a CPU quota, which no other program shares. */
function checkCpuNeighbours({ file, data, isInvalid, add }: CheckContext, members: readonly MemberFile[]): void {
  const { cpu = {}, sharedCores } = file.cluster ?? {};
  if (isInvalid('cluster.cpu')) return;
  const [membersPath, clusterWidePath]: KeyPath[] = [
    ['cluster', 'members'],
    ['cluster', 'cpu', 'neighbours'],
  ];
  const paths = members.flatMap((member, i) => {
    const { cores = 2, neighbours } = { ...cpu, ...member.cpu };
    if (neighbours === undefined || (sharedCores ?? cores) >= 1) return [];
    const path = [...membersPath!, i, 'cpu', 'neighbours'];
    return [valueAt(data, path) === undefined ? clusterWidePath! : path];
  });
  const [path] = paths;
  if (path === undefined) return;
  const message = 'expected at least one core, found a CPU quota, which is not shared with other programs';
  add({ path, message, hint: 'lower the quota instead, or set cores to 1 or more' });
}

/** One member's Raft settings, and the means to report problems with them. */
export interface RaftCheck {
  readonly settings: RaftSettings;
  /** Where a setting was made: for this member or for the whole cluster; undefined if it is a default. */
  pathOf(key: string): KeyPath | undefined;
  /** Reports an error, unless `path` is undefined. */
  complain(path: KeyPath | undefined, expected: string, found: string, hint: string): void;
}

function pathOfSetting({ data }: CheckContext, i: number, key: string): KeyPath | undefined {
  const paths = [
    ['cluster', 'members', i, 'raft', key],
    ['cluster', 'raft', key],
  ];
  return paths.find((path) => valueAt(data, path) !== undefined);
}

function checkMemberNames({ data, hosts, add }: CheckContext, members: readonly MemberFile[]): void {
  const seen = new Set<string>();
  for (const [i, { name }] of members.entries()) {
    const element: KeyPath = ['cluster', 'members', i];
    const path = typeof valueAt(data, element) === 'object' ? [...element, 'name'] : element;
    if (seen.has(name)) {
      const message = `expected each member once, found "${name}" a second time`;
      add({ path, message, hint: 'give each member a unique name' });
    }
    seen.add(name);
    if (RESERVED_NAMES.includes(name)) {
      const hint = 'in faults and balancers these words stand for the member with that role';
      add({ path, message: `expected a name other than leader and follower, found ${name}`, hint });
    } else if (hosts?.slice(members.length).includes(name)) {
      const hint = 'client1, client2, ... are the hosts of the apiservers, and monitor is that of the forecaster';
      add({ path, message: `expected a name that no host has, found ${name}`, hint });
    }
  }
}

function checkLeaseReads({ settings, pathOf, complain }: RaftCheck): void {
  if (settings.readOnlyOption !== 'lease-based' || settings.checkQuorum) return;
  const hint = 'the lease ends when CheckQuorum makes the leader step down, so etcd-io/raft requires it';
  complain(pathOf('check-quorum'), 'check-quorum: true with lease-based reads', 'false', hint);
}

/** A retention is a duration in one mode and a number of revisions in the other. */
function checkCompaction({ settings, pathOf, complain }: RaftCheck, mode: 'periodic' | 'revision'): void {
  const path = pathOf('auto-compaction-retention');
  const retention = settings.autoCompaction;
  if (retention === undefined) return;
  if (retention.mode === 'revision') {
    if (mode === 'revision') return;
    const hint = `to keep ${countedInDigits(retention.revisions, 'revision')}, set auto-compaction-mode: revision`;
    complain(path, 'a duration with its unit (10m, 1h)', String(retention.revisions), hint);
    return;
  }
  const found = `${retention.periodUs / 1e6}s`;
  if (mode === 'revision') {
    const hint = 'to retain history for a duration, set auto-compaction-mode: periodic';
    complain(path, 'a number of revisions', found, hint);
  } else if (retention.periodUs < MIN_RETENTION_US) {
    complain(path, 'a retention of at least 1s', found, '5m to 1h are typical; 0 turns compaction off');
  }
}

export function checkTimeouts({ settings, pathOf, complain }: RaftCheck): void {
  const { electionTimeoutUs, electionTimeoutMaxUs, heartbeatIntervalUs } = settings;
  const isContinuous = settings.electionTimer !== 'ticks';
  const minHeartbeats = minHeartbeatsPerTimeout(settings);
  const found = `${electionTimeoutUs / 1000}ms`;
  if (electionTimeoutUs > MAX_ELECTION_TIMEOUT_US) {
    complain(pathOf('election-timeout'), 'an election timeout of at most 50s', found, 'etcd rejects longer ones');
  }
  const maxPath = pathOf('election-timeout-max');
  const maxText = `${electionTimeoutMaxUs / 1000}ms`;
  if (maxPath !== undefined && !isContinuous) {
    const hint = 'with ticks it is always twice the election timeout';
    complain(maxPath, 'election-timer: continuous as well', maxText, hint);
  } else if (maxPath !== undefined && electionTimeoutMaxUs < electionTimeoutUs) {
    const hint = 'election-timeout is the lower end of the range, and this is the upper end';
    complain(maxPath, 'at least election-timeout', maxText, hint);
  }
  if (electionTimeoutUs < minHeartbeats * heartbeatIntervalUs) {
    const reason = isContinuous ? 'heartbeats must arrive in time' : 'etcd rejects shorter ones';
    complain(
      pathOf('election-timeout') ?? pathOf('heartbeat-interval'),
      `an election timeout of at least ${minHeartbeats} heartbeat intervals (${minHeartbeats} x ${heartbeatIntervalUs / 1000}ms)`,
      found,
      `${reason}: set election-timeout to ${(minHeartbeats * heartbeatIntervalUs) / 1000}ms or more`,
    );
  }
}

/*
 * The ranges of settings that real etcd and OpenShift support, and warnings for values beyond them. The simulated members accept
 * more, so `etcdsim advise` takes the values that it may recommend from here.
 *
 * Source: etcd, etcdserver (recommendedMaxRequestBytes), wal/decoder.go (maxWALEntrySizeLimit), clientv3/options.go
 * (defaultMaxCallSendMsgSize), quota.go (MaxQuotaBytes); Red Hat OpenShift, "Performance considerations for etcd".
 */

import { ETCD_ERRORS } from '../model/api/index.ts';
import type { MemberSetting, ResolvedScenario } from '../scenario/config.ts';

const MIB = 2 ** 20;
/** etcd warns if --max-request-bytes is higher, and some releases cannot read a WAL record of this size. */
const MAX_REQUEST_MIB = 10;
/** The largest request that clientv3 sends by default. */
const CLIENT_SEND_MIB = 2;
const MAX_QUOTA_GIB = 8;

/** The only timeouts that OpenShift has. */
export const OPENSHIFT_PROFILES = [
  { name: 'Standard', heartbeatMs: 100, electionMs: 1000 },
  { name: 'Slower', heartbeatMs: 500, electionMs: 2500 },
] as const;

/** Election timeouts to choose from, ms. Heartbeats are ten times as frequent, as by default. */
const ELECTION_MS = [500, 750, 1000, 1500, 2000, 3000, 5000, 10_000, 20_000, 30_000];

/** The values that may be advised. Timeouts and sizes ascend; auto-compaction retentions descend. */
export interface Supported {
  readonly timeouts: readonly { readonly heartbeatMs: number; readonly electionMs: number }[];
  readonly retentions: readonly string[];
  readonly quotasGib: readonly number[];
  readonly requestSizesMib: readonly number[];
}

export function supportedBy(scenario: ResolvedScenario): Supported {
  if (scenario.cluster.distribution === 'openshift') {
    const timeouts = OPENSHIFT_PROFILES.map(({ heartbeatMs, electionMs }) => ({ heartbeatMs, electionMs }));
    return { timeouts, retentions: [], quotasGib: [8, 16], requestSizesMib: [] };
  }
  return {
    timeouts: ELECTION_MS.map((electionMs) => ({ heartbeatMs: electionMs / 10, electionMs })),
    retentions: ['1h', '5m', '1m'],
    quotasGib: [2, 4, 8, 16, 32, 100],
    // A WAL record is a little larger than its request.
    requestSizesMib: isKubernetes(scenario) ? [CLIENT_SEND_MIB] : [CLIENT_SEND_MIB, 4, 8, MAX_REQUEST_MIB - 1],
  };
}

function isKubernetes({ cluster, workload }: ResolvedScenario): boolean {
  return cluster.distribution !== undefined || workload.kind === 'kubernetes';
}

/** Warnings about the supported limits that a quota exceeds. */
export function quotaCaveats(gib: number, { cluster }: ResolvedScenario): readonly string[] {
  if (gib <= MAX_QUOTA_GIB) return [];
  return [
    `It is above the ${MAX_QUOTA_GIB} GiB that etcd suggests as a maximum, and etcd logs a warning.`,
    ...(cluster.distribution === 'openshift'
      ? ['In OpenShift, a larger quota may need a Technology Preview, and cannot be lowered again.']
      : []),
  ];
}

export function requestSizeCaveat(mib: number): string | undefined {
  if (mib <= CLIENT_SEND_MIB) return undefined;
  return `etcd's Go client sends at most ${CLIENT_SEND_MIB} MiB by default: raise its MaxCallSendMsgSize too.`;
}

/** Whether a release limits WAL records to 10 MiB: 3.4 from 3.4.10, and 3.5 up to 3.5.4. No patch number means the newest patch. */
function limitsWalRecords({ version, patch = Number.POSITIVE_INFINITY }: MemberSetting): boolean {
  return (version === '3.4' && patch >= 10) || (version === '3.5' && patch <= 4);
}

/**
 * Warnings about limits that a cluster or its requests already exceed.
 *
 * @param errors the texts of the errors that the clients still get
 */
export function limitWarnings(scenario: ResolvedScenario, errors: readonly string[]): readonly string[] {
  const { members } = scenario.cluster;
  const unreadable = `A member of this release that has stored a request of ${MAX_REQUEST_MIB} MiB cannot read its WAL, and exits at every start.`;
  const warnings: string[] = [];
  if (members.some((member) => limitsWalRecords(member) && member.raft.maxRequestBytes >= MAX_REQUEST_MIB * MIB)) {
    warnings.push(
      `--max-request-bytes is ${MAX_REQUEST_MIB} MiB or more. ${unreadable} Take a snapshot before any restart.`,
    );
  }
  if (errors.includes(ETCD_ERRORS.requestTooLarge.text)) {
    const reason = members.some(limitsWalRecords) ? unreadable : `etcd recommends at most ${MAX_REQUEST_MIB} MiB.`;
    warnings.push(
      isKubernetes(scenario)
        ? `Make the objects smaller: kube-apiserver's etcd client sends at most ${CLIENT_SEND_MIB} MiB, whatever the members accept.`
        : `Make the requests smaller: no request size limit above ${MAX_REQUEST_MIB - 1} MiB is advised. ${reason}`,
    );
  }
  return warnings;
}

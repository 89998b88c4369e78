/*
 * Describes a scenario's unusual cluster settings: API servers, database size, disks and timeouts.
 *
 * The playground shows a scenario as an English *sentence* in which some words are *controls* that edit the YAML. *Details* are
 * short sentences that follow it, each a list of words and controls. A `removal` is a button that resets settings. A setting is
 * *written* if the YAML has it explicitly.
 */

import { meanUs, readValue } from '../../engine/index.ts';
import type { RaftSettings } from '../../model/etcd/config.ts';
import { databaseContents } from '../../run/database-contents.ts';
import type { MemberSetting } from '../../scenario/config.ts';
import { departureFromEtcd } from '../../scenario/not-etcd.ts';
import { type Control, type MenuChoice, removal } from './control.ts';
import { type DescribedScenario, type Details, writtenAt, writtenTime } from './described.ts';
import type { Edit } from './edit.ts';
import { countControl, durationControl, spreadText } from './number-control.ts';

/** What is unusual about API servers, disks and timeouts, in short sentences. */
export function clusterDetails(described: DescribedScenario): Details {
  return [apiservers, databaseDetails, diskDetails, timeouts, requestTimeout, notEtcd].flatMap((detail) =>
    detail(described),
  );
}

function notEtcd({ settings }: DescribedScenario): Details {
  const departure = departureFromEtcd(settings);
  return departure === undefined ? [] : [[`the members use ${departure}, so this is not etcd`]];
}

function apiservers({ settings }: DescribedScenario): Details {
  const { apiservers: count, topology, members } = settings.cluster;
  const isStacked = topology === 'stacked';
  if (count === 1 && !isStacked) return [];
  const control = countControl({
    id: 'cluster.apiservers',
    label: 'number of API servers',
    value: count,
    text: `${count} API ${count === 1 ? 'server' : 'servers'}`,
    min: isStacked ? 1 : 2,
    max: isStacked ? members.length : 9,
    isWhole: true,
    edit: (value) => [{ path: 'cluster.apiservers', value }],
  });
  if (!isStacked)
    return [[control, ' share the load', removal('cluster.apiservers', [{ path: 'cluster.apiservers' }])]];
  return [[control, count === 1 ? ' talks only to its local member' : ' each talk only to their local member']];
}

const RAFT = 'cluster.raft';
const TIMEOUTS = [`${RAFT}.heartbeat-interval`, `${RAFT}.election-timeout`] as const;

function timeouts(described: DescribedScenario): Details {
  if (TIMEOUTS.every((path) => writtenAt(described, path) === undefined)) return [];
  const { raft } = described.settings.cluster.members[0]!;
  const { electionTimeoutUs, heartbeatIntervalUs } = raft;
  const heartbeat = durationControl({
    id: TIMEOUTS[0],
    label: 'heartbeat interval',
    us: heartbeatIntervalUs,
    minUs: 10e3,
    maxUs: 5e6,
    edit: (value) => timeoutEdits(raft, { heartbeatUs: durationUsOf(value), electionUs: electionTimeoutUs }),
  });
  const election = durationControl({
    id: TIMEOUTS[1],
    label: 'election timeout',
    us: electionTimeoutUs,
    minUs: 50e3,
    maxUs: 50e6,
    edit: (value) => timeoutEdits(raft, { heartbeatUs: heartbeatIntervalUs, electionUs: durationUsOf(value) }, true),
  });
  const reset = removal(
    RAFT,
    [...TIMEOUTS, `${RAFT}.election-timeout-max`].map((path) => ({ path })),
  );
  return [['the heartbeat interval is ', heartbeat, ' and the election timeout is ', election, reset]];
}

/** Sets both timeouts. The one that the user did not edit is adjusted if etcd would reject the pair. */
function timeoutEdits(
  { electionTimer, electionTimeoutMaxUs }: RaftSettings,
  { heartbeatUs, electionUs }: { readonly heartbeatUs: number; readonly electionUs: number },
  isElectionEdited = false,
): readonly Edit[] {
  const minHeartbeats = electionTimer === 'ticks' ? 5 : 2;
  const heartbeat = isElectionEdited ? Math.min(heartbeatUs, Math.floor(electionUs / minHeartbeats)) : heartbeatUs;
  const election = Math.max(electionUs, heartbeat * minHeartbeats);
  const isAboveMax = electionTimer !== 'ticks' && election > electionTimeoutMaxUs;
  return [
    { path: TIMEOUTS[0], value: writtenTime(heartbeat) },
    { path: TIMEOUTS[1], value: writtenTime(election) },
    ...(isAboveMax ? [{ path: `${RAFT}.election-timeout-max`, value: writtenTime(2 * election) }] : []),
  ];
}

function durationUsOf(written: unknown): number {
  return Number(readValue({ type: 'duration' }, written).value);
}

/** How long clients wait for a response. */
function requestTimeout(described: DescribedScenario): Details {
  const { requestTimeoutUs } = described.settings.client;
  const workloadTimeout = writtenAt(described, 'workload.timeout');
  const id = workloadTimeout === undefined ? 'client.request-timeout' : 'workload.timeout';
  const us = workloadTimeout === undefined ? requestTimeoutUs : durationUsOf(workloadTimeout);
  if (us === 0) return [];
  const control = durationControl({
    id,
    label: 'request timeout',
    us,
    minUs: 100e3,
    maxUs: 60e6,
    edit: (value) => [{ path: id, value }],
  });
  return [['requests time out after ', control, removal(id, [{ path: id }])]];
}

const SIZE = 'cluster.prefill.size';
const QUOTA = 'cluster.raft.quota-backend-bytes';

/** The maximum overhead of one version of a key in the database file, besides its value. */
const MAX_BYTES_PER_VERSION = 200;

/** How large the databases are when the run begins, and how large they may get: `each member starts with a database of 2 GB`. */
function databaseDetails(described: DescribedScenario): Details {
  const { members, prefill } = described.settings.cluster;
  const { quotaBackendBytes } = members[0]!.raft;
  const hasQuota = writtenAt(described, QUOTA) !== undefined;
  const quota = sizeControl({ id: QUOTA, label: 'backend quota', bytes: quotaBackendBytes });
  const who = members.length === 1 ? 'the member' : 'each member';
  if (prefill === undefined) {
    return hasQuota ? [[`${who} has a backend quota of `, quota, removal(QUOTA, [{ path: QUOTA }])]] : [];
  }
  const contents = databaseContents(prefill);
  const removePrefill = removal('cluster.prefill', [{ path: 'cluster.prefill' }]);
  if (contents !== undefined) return [[`${who} starts with ${contents}`, removePrefill]];
  const { sizeBytes, keys, history, freeRatio } = prefill;
  const minBytes = (keys + history) * MAX_BYTES_PER_VERSION;
  const size = sizeControl({ id: SIZE, label: 'size of the database file at the start', bytes: sizeBytes, minBytes });
  const content = history > keys ? ', most of it old revisions' : freeRatio > 0.5 ? ', most of it free pages' : '';
  const limit = hasQuota ? [`${content === '' ? '' : ','} and has a backend quota of `, quota] : [];
  return [[`${who} starts with a database of `, size, content, ...limit, removePrefill]];
}

function sizeControl({
  id,
  label,
  bytes,
  minBytes = 0,
}: {
  readonly id: string;
  readonly label: string;
  readonly bytes: number;
  readonly minBytes?: number;
}): Control {
  const isLarge = bytes >= 1e9;
  const unit = isLarge ? 'GB' : 'MB';
  const minimum = isLarge ? Math.ceil(minBytes / 1e8) / 10 : Math.ceil(minBytes / 1e6);
  return countControl({
    id,
    label,
    value: Number(isLarge ? (bytes / 1e9).toFixed(1) : (bytes / 1e6).toPrecision(3)),
    unit,
    min: Math.max(minimum, isLarge ? 0.1 : 10),
    max: isLarge ? 100 : 10_000,
    finest: isLarge ? 0.1 : 1,
    edit: (value) => [{ path: id, value: `${value}${unit}` }],
  });
}

/** Each disk preset in the plural, for all members, and in the singular. */
const DISK_WORDS: Readonly<Record<string, readonly [all: string, one: string]>> = {
  memory: ['memory instead of a disk', 'memory instead of a disk'],
  ssd: ['SSDs', 'an SSD'],
  'virtual-disk': ['virtual disks', 'a virtual disk'],
  slow: ['slow HDDs', 'a slow HDD'],
  gp2: ['gp2 volumes with burst credits', 'a gp2 volume with burst credits'],
  gp3: ['gp3 volumes', 'a gp3 volume'],
  io2: ['io2 volumes', 'an io2 volume'],
  nvme: ['local NVMe SSDs', 'a local NVMe SSD'],
  'pd-balanced': ['pd-balanced disks', 'a pd-balanced disk'],
  'pd-ssd': ['pd-ssd disks', 'a pd-ssd disk'],
  'premium-ssd': ['Azure Premium SSDs', 'an Azure Premium SSD'],
  'premium-ssd-v2': ['Azure Premium SSD v2 disks', 'an Azure Premium SSD v2'],
};

interface Disk {
  /** The path of the disk's setting. */
  readonly path: string;
  readonly label: string;
  /** Whether this is one member's disk, as opposed to the disks of all members. */
  readonly isOne: boolean;
  readonly disk: MemberSetting['disk'];
}

/** What the members write to, if it is not the usual kind of disk, and which member has another. */
function diskDetails(described: DescribedScenario): Details {
  const { members } = described.settings.cluster;
  const written = writtenAt(described, 'cluster.disk');
  const memberDetails = members.flatMap(({ name, disk }, i) => {
    const path = `cluster.members[${i}].disk`;
    const own = writtenAt(described, path);
    if (own === undefined) return [];
    return [
      [
        `${name} writes to `,
        diskControl(described, { path, label: `the disk of ${name}`, isOne: true, disk }),
        removal(path, [{ path }]),
      ],
    ];
  });
  if (written === undefined || written === 'ssd') return memberDetails;
  const id = 'cluster.disk';
  const usual = members.find((_, i) => writtenAt(described, `cluster.members[${i}].disk`) === undefined);
  if (usual === undefined) return memberDetails;
  const control = diskControl(described, { path: id, label: 'their disks', isOne: false, disk: usual.disk });
  return [['the members write to ', control, removal(id, [{ path: id }])], ...memberDetails];
}

function diskControl(described: DescribedScenario, { path, label, isOne, disk }: Disk) {
  const written = writtenAt(described, path);
  const wordsOf = ([all, one]: readonly [string, string]) => (isOne ? one : all);
  const options: MenuChoice[] = Object.entries(DISK_WORDS).map(([name, words]) => ({
    text: wordsOf(words),
    isChosen: name === written,
    edits: [{ path, value: name }],
  }));
  const known = DISK_WORDS[String(written)];
  const text = known === undefined ? customDiskText(disk, isOne) : wordsOf(known);
  return { id: path, label, text, input: { kind: 'choice', options } } as const;
}

function customDiskText({ fsync, slowPhases, neighbours, operations }: MemberSetting['disk'], isOne: boolean): string {
  if (meanUs(fsync) === 0) return DISK_WORDS['memory']![0];
  const thing = operations === undefined ? 'disk' : 'cloud volume';
  const subject = isOne ? `a ${thing} that takes` : `${thing}s that take`;
  const slow = slowPhases && `, but ${spreadText(slowPhases.fsync)} for ${spreadText(slowPhases.lasting)} at a time`;
  const shared = neighbours && ', shared with noisy neighbours';
  return `${subject} ${spreadText(fsync)} per fsync${slow ?? ''}${shared ?? ''}`;
}

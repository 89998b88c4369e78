import { apiserverRate, apiserverStreams } from './facts/apiserver-requests.js';
import { copyCosts, databaseOf } from './facts/database.js';
import { diskOf, diskWithPhases, testedDisk } from './facts/disk.js';
import { flagsOf } from './facts/flags.js';
import { leaderOf } from './facts/leader.js';
import { linksOf } from './facts/links.js';
import { type CpuUse, coresOf } from './facts/machine.js';
import { inPerSec } from './facts/rates.js';
import { releasesOf } from './facts/release.js';
import { hasCounted, requestRate } from './facts/request-counts.js';
import { requestStreams, type Stream, writtenSize } from './facts/requests.js';
import type { MeasuredMember } from './members.js';
import { assumed, type Noted, noted } from './noted.js';
import { type Reading, readingsOf } from './reading.js';

export interface ClusterFacts {
  /** Without learners. */
  readonly members: readonly MeasuredMember[];
  readonly readings: readonly Reading[];
  /** Time between two pages of the same process, if the user told. */
  readonly betweenSec?: number | undefined;
  readonly cpuUse?: CpuUse | undefined;
}

const WHOLE_PAGES = "To be sure, add every member's /metrics page.";
const TWO_PAGES = "To be sure, add every member's /metrics page, twice.";

/** The cluster as a scenario, with the origin of each value as a comment. */
export function clusterScenario(name: string, { members, readings, betweenSec, cpuUse }: ClusterFacts) {
  const { links, tls } = linksOf(members, readings);
  const { version, others } = releasesOf(members);
  const copying = copyCosts(members);
  const workload = workloadOf({ members, readings, betweenSec });
  const { disks, othersDisk } = disksOf(members, readings);
  const flags = flagsOf(members, readings);
  return {
    name,
    description: 'A cluster as its own metrics describe it.',
    cluster: {
      members: members.map((member) => {
        const costs = copying.get(member.name);
        const own = {
          version: others.get(member.name),
          disk: disks.get(member.name),
          cpu: costs && { costs },
          raft: flags.ofMembers.get(member.name),
        };
        const isPlain = Object.values(own).every((value) => value === undefined);
        return isPlain ? member.name : { name: withAddress(member), ...own };
      }),
      version,
      leader: leaderOf(members),
      tls,
      disk: disks.size < members.length ? othersDisk : undefined,
      raft: flags.raft,
      ...coresOf(members, cpuUse),
      'client-cpu': CLIENTS.host,
      prefill: databaseOf(members, Object.values(workload.streams ?? {})),
    },
    network: links && { links },
    client: CLIENTS.program,
    workload,
    stop: { after: '60s' },
  };
}

/**
 * What clients add to the latency of each request. The metrics of the members do not show it.
 *
 * The values are those of a program in Go that sends 30 to 1000 requests per second, and sleeps in between (pairs/).
 */
const CLIENTS = {
  host: { 'wake-after': noted('200us', 'assumed: clients sleep between two requests') },
  program: { 'call-cpu': noted('200us', 'assumed: what a client needs for each request') },
};

/** A member that only has a number is easier to find with its address. */
function withAddress({ name, addresses }: MeasuredMember): Noted | string {
  const [address] = addresses;
  return address === undefined || address.includes(name) ? name : noted(name, address);
}

/** The disks of the members whose metrics tell, and that of all others, which is likely to be of the same kind. */
function disksOf(members: readonly MeasuredMember[], readings: readonly Reading[]) {
  const histories = readingsOf(readings, 'disk-history');
  const disks = new Map<string, Noted>();
  for (const member of members) {
    const disk = diskWithPhases(member, histories) ?? diskOf(member) ?? testedDisk(member, members, readings);
    if (disk !== undefined) disks.set(member.name, disk);
  }
  const [like] = disks;
  if (like === undefined) return { disks, othersDisk: assumed('ssd', 'hardly any fsyncs were measured', WHOLE_PAGES) };
  const [name, disk] = like;
  if (disks.size < members.length) disks.delete(name);
  return { disks, othersDisk: assumed(disk.value, `all have a disk like that of ${name},\n${disk.note}`, WHOLE_PAGES) };
}

/** With so many times as many requests at the members, and so many more per second, pages of apiservers are missing. */
const MANY_TIMES = 1.5;
const MANY_PER_SEC = 5;

/** @returns a message if the members get many requests that the scenario does not have, since it has those of apiservers */
export function missingRequests({ members, readings, betweenSec }: ClusterFacts): string | undefined {
  const sent = apiserverRate(readingsOf(readings, 'apiserver-page'), betweenPages(members, betweenSec));
  const got = requestRate(members);
  if (sent === 0 || got < MANY_TIMES * sent || got < sent + MANY_PER_SEC) return undefined;
  return `the members get ${inPerSec(got)} requests, and the apiservers send ${inPerSec(sent)}, which are those of the scenario; add the /metrics page of every kube-apiserver, or none to have all requests`;
}

const betweenPages = (members: readonly MeasuredMember[], betweenSec: number | undefined): number | undefined =>
  betweenSec ?? members.find(({ isSinceStart }) => !isSinceStart)?.seconds;

interface Workload {
  readonly kind: string | Noted;
  readonly streams?: Readonly<Record<string, Stream>>;
}

function workloadOf({ members, readings, betweenSec }: ClusterFacts): Workload {
  const valueSize = writtenSize(members);
  const apiservers = readingsOf(readings, 'apiserver-page');
  const own = apiserverStreams(apiservers, { betweenSec: betweenPages(members, betweenSec), valueSize });
  const isFromApiserver = Object.keys(own).length > 0;
  const counting = members.filter(hasCounted);
  if (!isFromApiserver && counting.every(({ seconds }) => seconds === undefined)) {
    const why = counting.length === 0 ? 'no source counts requests' : 'no source says how long requests were counted';
    const rate = assumed('10/s', why, TWO_PAGES);
    const assumedStreams = { puts: { operation: 'put', rate }, reads: { operation: 'get', rate } };
    return { kind: 'mixed', streams: { ...assumedStreams, ...requestStreams(members) } };
  }
  const streams = isFromApiserver ? own : requestStreams(members);
  if (Object.keys(streams).length > 0) return { kind: 'mixed', streams };
  return { kind: noted('idle', 'no requests were counted') };
}

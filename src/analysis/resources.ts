/*
 * The table of *resources* that a cluster can run short of, such as CPU, quota or time for an election, and how to change a
 * scenario to give it more of each. A resource offers up to two kinds of *adjustment*:
 * - `remedies` are realistic changes, such as a quota of 4 GiB. `etcdsim advise` tries them to find a recommendation.
 * - `relief` removes the shortage, such as disks that take no time. If that helps, `etcdsim limit` has found the bottleneck.
 */

import { readDuration } from '../engine/options/units.ts';
import { CLIENT_ERRORS, ETCD_ERRORS } from '../model/api/index.ts';
import { quotaCaveats, requestSizeCaveat, supportedBy } from '../run/release-limits.ts';
import { builtInWorkload } from '../scenario/built-ins.ts';
import { type Changes, changesForAllMembers, type Document, pathsWithKey, valuesIn } from '../scenario/change.ts';
import { demandOf } from '../scenario/demand.ts';
import { type ResolvedScenario, SHIPPED_CHOICES } from '../scenario/index.ts';
import { optionAt } from '../scenario/option-at.ts';
import { formatPath } from '../scenario/path.ts';
import { durationText, exactDuration } from '../words/duration.ts';
import { sentences } from '../words/list.ts';

interface Timeouts {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

/** One change of a scenario. */
export interface Adjustment {
  /** As a noun: `a quota of 4 GiB`. */
  readonly name: string;
  readonly set: Changes;
  /** The change as etcd's command-line flags, if it is a setting of etcd. */
  readonly flags?: string;
  readonly timeouts?: Timeouts;
  /** What the change does not fix, as a sentence. */
  readonly caveat?: string | undefined;
}

/** A scenario as it is written, and as it runs. */
export interface Adjustable {
  readonly document: Document;
  readonly scenario: ResolvedScenario;
}

/** The symptoms that the runs of a scenario have shown. */
export interface Symptoms {
  /** The texts of the errors that etcd's clients got. */
  readonly errors: readonly string[];
  /** Whether the cluster lost or lacked a leader without any fault. */
  readonly losesLeader: boolean;
  readonly isOutOfMemory?: boolean;
}

export interface Resource {
  /** Its name in JSON. */
  readonly name: string;
  /** Its name in a sentence. */
  readonly noun: string;
  /** Whether the symptoms point to this resource. If false, `advise` skips the resource; if true, `limit` tries it first. */
  isUsedUp?(signs: Symptoms): boolean;
  /** What an operator can do, the mildest first. */
  remedies?(of: Adjustable): readonly Adjustment[];
  /** Removes the shortage entirely. This is an experiment, so it need not be realistic. */
  relief?(of: Adjustable): Adjustment | undefined;
  /** Whether an adjustment can only help a cluster that keeps its leader. */
  readonly needsLeader?: true;
  /** Whether an adjustment may make things worse, or undo another change. It is then only kept if it is the last one needed. */
  readonly mayHarm?: true;
  /** Whether an adjustment avoids the problem instead of fixing it, so that any number of other changes are better. */
  readonly isLastResort?: true;
}

/** The factor by which a relief scales a resource. It exceeds the uncertainty of any limit that `etcdsim limit` has found. */
const RELIEF_FACTOR = 4;
const MIB = 2 ** 20;
const GIB = 2 ** 30;
/** etcd refuses a longer election timeout. */
export const MAX_ELECTION_MS = 50_000;
const CORES = [2, 4, 8, 16, 32];
const MAX_CORES = 1024;

type Member = ResolvedScenario['cluster']['members'][number];

const minOverMembers = ({ scenario }: Adjustable, of: (member: Member) => number) =>
  Math.min(...scenario.cluster.members.map(of));
const maxOverMembers = ({ scenario }: Adjustable, of: (member: Member) => number) =>
  Math.max(...scenario.cluster.members.map(of));
const electionMsOf = ({ raft }: Member): number => raft.electionTimeoutUs / 1000;
const hasError = (error: { readonly text: string }) => (signs: Symptoms) => signs.errors.includes(error.text);

/** Sets a key wherever the scenario's cluster has it. */
function everywhere(document: Document, key: string, value: NonNullable<unknown>): Changes {
  const paths = pathsWithKey(document, key).filter((path) => path.startsWith('cluster.'));
  return Object.fromEntries(paths.map((path) => [path, value]));
}

export function timeoutsChange(document: Document, { heartbeatMs, electionMs }: Timeouts): Adjustment {
  return {
    name: `a heartbeat interval of ${heartbeatMs} ms and an election timeout of ${electionMs} ms`,
    set: {
      ...changesForAllMembers(document, 'raft', {
        'heartbeat-interval': `${heartbeatMs}ms`,
        'election-timeout': `${electionMs}ms`,
      }),
      ...everywhere(document, 'election-timeout-max', `${2 * electionMs}ms`),
    },
    flags: `--heartbeat-interval=${heartbeatMs} --election-timeout=${electionMs}`,
    timeouts: { heartbeatMs, electionMs },
  };
}

function withTimeouts(document: Document, electionMs: number): Adjustment {
  const heartbeatMs = Math.ceil(electionMs / 10);
  return timeoutsChange(document, { heartbeatMs, electionMs: 10 * heartbeatMs });
}

export const longerTimeouts: Resource = {
  name: 'elections',
  noun: 'leader election',
  // etcd's own request timeout grows with the election timeout.
  isUsedUp: (signs) => signs.losesLeader || hasError(ETCD_ERRORS.timeout)(signs),
  remedies: (of) =>
    supportedBy(of.scenario)
      .timeouts.filter(({ electionMs }) => electionMs > minOverMembers(of, electionMsOf))
      .map((timeouts) => timeoutsChange(of.document, timeouts)),
  relief: (of) =>
    withTimeouts(of.document, Math.min(MAX_ELECTION_MS, RELIEF_FACTOR * maxOverMembers(of, electionMsOf))),
};

/** Shortens the wait for an election after a fault. */
export const shorterTimeouts: Resource = {
  name: 'elections',
  noun: 'leader election',
  relief: (of) => withTimeouts(of.document, maxOverMembers(of, electionMsOf) / RELIEF_FACTOR),
  mayHarm: true,
};

const compaction: Resource = {
  name: 'compaction',
  noun: 'compaction',
  isUsedUp: hasError(ETCD_ERRORS.noSpace),
  remedies: ({ document, scenario }) =>
    supportedBy(scenario).retentions.map((retention) => ({
      name: `auto-compaction with a retention of ${retention}`,
      set: changesForAllMembers(document, 'raft', {
        'auto-compaction-mode': 'periodic',
        'auto-compaction-retention': retention,
      }),
      flags: `--auto-compaction-mode=periodic --auto-compaction-retention=${retention}`,
      caveat:
        'That only prevents a full database. One that is full already refuses writes until it is defragmented and its alarm is disarmed.',
    })),
};

function withQuota({ document, scenario }: Adjustable, gib: number): Adjustment {
  return {
    name: `a quota of ${gib} GiB`,
    set: changesForAllMembers(document, 'raft', { 'quota-backend-bytes': `${gib}GiB` }),
    flags: `--quota-backend-bytes=${gib * GIB}`,
    caveat: sentences(
      ...quotaCaveats(gib, scenario),
      'A database that keeps growing fills this quota too. The new quota does not end an active alarm.',
    ),
  };
}

const quota: Resource = {
  name: 'quota',
  noun: 'the storage quota',
  isUsedUp: hasError(ETCD_ERRORS.noSpace),
  remedies: (of) =>
    supportedBy(of.scenario)
      .quotasGib.filter((gib) => gib * GIB > minOverMembers(of, ({ raft }) => raft.quotaBackendBytes))
      .map((gib) => withQuota(of, gib)),
  relief(of) {
    const bytes = maxOverMembers(of, ({ raft }) =>
      Math.max(raft.quotaBackendBytes, of.scenario.cluster.prefill?.sizeBytes ?? 0),
    );
    return withQuota(of, Math.ceil((RELIEF_FACTOR * bytes) / GIB));
  },
};

const memory: Resource = {
  name: 'memory',
  noun: "the members' memory limit",
  isUsedUp: ({ isOutOfMemory = false }) => isOutOfMemory,
  relief: ({ document }) => ({ name: 'a memory limit of 1 TiB', set: everywhere(document, 'memory-limit', '1024GiB') }),
};

const requestSize: Resource = {
  name: 'request-size',
  noun: 'the request size limit',
  isUsedUp: hasError(ETCD_ERRORS.requestTooLarge),
  remedies: (of) =>
    supportedBy(of.scenario)
      .requestSizesMib.filter((mib) => mib * MIB > minOverMembers(of, ({ raft }) => raft.maxRequestBytes))
      .map((mib) => ({
        name: `a request size limit of ${mib} MiB`,
        set: changesForAllMembers(of.document, 'raft', { 'max-request-bytes': `${mib}MiB` }),
        flags: `--max-request-bytes=${mib * MIB}`,
        caveat: requestSizeCaveat(mib),
      })),
};

/** A resource whose remedies raise the timeouts that the scenario sets under any of these keys, to 0.1 s, 0.25 s and so on. */
function deadlines(name: string, noun: string, keys: readonly string[]): Resource {
  const remedies = ({ document }: Adjustable): readonly Adjustment[] => {
    const given = valuesIn(document).flatMap(([path, value]) => {
      const read = keys.includes(String(path.at(-1))) ? readDuration(value) : undefined;
      return read?.ok && read.value > 0 ? [{ path: formatPath(path), us: read.value }] : [];
    });
    return [0.1, 0.25, 0.5, 1, 2, 5, 10, 30].map((sec) => ({
      name: `${noun} of ${durationText(sec * 1e6)}`,
      set: Object.fromEntries(
        given.flatMap(({ path, us }) => (us < sec * 1e6 ? [[path, exactDuration(sec * 1e6)]] : [])),
      ),
    }));
  };
  return { name, noun, remedies };
}

const requestTimeout: Resource = {
  ...deadlines('request-timeout', 'a client request timeout', ['request-timeout', 'timeout']),
  isUsedUp: hasError(CLIENT_ERRORS.deadlineExceeded),
};

const dialTimeouts = deadlines('dial-timeout', 'dial and keepalive timeouts', ['dial-timeout', 'keepalive-timeout']);

/** Switches between round robin and pick leader. With pick leader, requests avoid a follower that is slow or cut off. */
const balancer: Resource = {
  name: 'balancer',
  noun: 'the balancer',
  needsLeader: true,
  mayHarm: true,
  remedies({ scenario: { cluster, client } }) {
    if ((client.endpoints?.length ?? (cluster.topology === 'stacked' ? 1 : cluster.members.length)) < 2) return [];
    const name = client.balancer.name === 'round-robin' ? 'pick-leader' : 'round-robin';
    const caveat =
      name === 'pick-leader' && 'It needs leader-proxy or a patched client: kube-apiserver has no flag for this.';
    return [{ name: `the balancer ${name}`, set: { 'client.balancer': name }, ...(caveat && { caveat }) }];
  },
};

function withDisks(document: Document, disk: string): Changes {
  return { ...everywhere(document, 'disk', disk), ...everywhere(document, 'shared-disk', false) };
}

const disk: Resource = {
  name: 'disk',
  noun: 'the disk',
  remedies: ({ document }) => [{ name: 'a dedicated local SSD for each member', set: withDisks(document, 'ssd') }],
  relief: ({ document }) => ({
    name: 'disks that take no time',
    set: { 'cluster.disk': 'memory', ...withDisks(document, 'memory') },
  }),
};

/** The scenario's network without loss, with long queues, and with this bandwidth. */
function cleanNetwork(document: Document, rate: string): Changes {
  const clean: Changes = { loss: 0, rate, 'line-rate': rate, limit: 100_000 };
  const changes = valuesIn(document['network'], ['network']).flatMap(([path]) => {
    const key = String(path.at(-1));

    // A profile is a named preset, whose loss has to be overridden. `zones.of` maps hosts to zones, so its keys are no settings.
    if (key === 'profile') return [[formatPath([...path.slice(0, -1), 'loss']), 0]];
    return Object.hasOwn(clean, key) && !path.includes('of') ? [[formatPath(path), clean[key]]] : [];
  });
  return Object.fromEntries(changes);
}

const network: Resource = {
  name: 'network',
  noun: 'the network',
  remedies: ({ document }) => [
    { name: 'a network of 10 Gbit/s without packet loss', set: cleanNetwork(document, '10Gbit') },
  ],
  relief({ document }) {
    // Divide every duration by ten. Named presets cannot be scaled, so they are replaced by fast ones.
    const delays = valuesIn(document['network'], ['network']).flatMap(([path, value]) => {
      if (path.includes('of') || path.includes('loss')) return [];
      // Jitter between zones may not exceed half of their RTT, which may be about to become that of a fast preset.
      if (path[1] === 'zones' && path[2] === 'jitter') return [[formatPath(path), '0ms']];
      const duration = readDuration(value);
      if (duration.ok && duration.value > 0) return [[formatPath(path), exactDuration(Math.ceil(duration.value / 10))]];
      if (path.at(-1) === 'profile') return [[formatPath(path), 'campus-lan']];
      return path.at(-1) === 'rtt' && typeof value === 'string' ? [[formatPath(path), '1ms']] : [];
    });
    return {
      name: 'a tenth of the network delays, no packet loss and no bandwidth limit',
      set: { ...Object.fromEntries(delays), ...cleanNetwork(document, 'unlimited') },
    };
  },
};

const cpu: Resource = {
  name: 'cpu',
  noun: "the members' CPU",
  remedies(of) {
    const { sharedCores } = of.scenario.cluster;
    return CORES.filter((cores) => cores > (sharedCores ?? minOverMembers(of, (member) => member.cores))).map(
      (cores) =>
        sharedCores === undefined
          ? { name: `${cores} cores for each member`, set: changesForAllMembers(of.document, 'cpu', { cores }) }
          : { name: `${cores} cores for the shared machine`, set: { 'cluster.shared-cores': cores } },
    );
  },
  // The cores also get faster, since more cores do not help etcd's single-threaded loops.
  relief(of) {
    const cores = Math.min(
      MAX_CORES,
      RELIEF_FACTOR * (of.scenario.cluster.sharedCores ?? maxOverMembers(of, (member) => member.cores)),
    );
    return {
      name: `${cores} ${cores === 1 ? 'core that is' : 'cores that are'} twice as fast`,
      set: {
        ...changesForAllMembers(of.document, 'cpu', { cores, speed: 2 * maxOverMembers(of, ({ speed }) => speed) }),
        ...everywhere(of.document, 'shared-cores', cores),
      },
    };
  },
};

const clientCpu: Resource = {
  name: 'client-cpu',
  noun: "the clients' CPU",
  needsLeader: true,
  remedies: ({ scenario: { cluster } }) =>
    CORES.filter((cores) => cluster.sharedCores === undefined && cores > cluster.clientCores).map((cores) => ({
      name: `${cores} cores for each client host`,
      set: { 'cluster.client-cpu.cores': cores },
    })),
  relief({ scenario: { cluster } }) {
    // In these layouts, the clients have no cores of their own.
    if (cluster.topology === 'stacked' || cluster.sharedCores !== undefined) return undefined;
    const cores = Math.min(MAX_CORES, RELIEF_FACTOR * cluster.clientCores);
    return {
      name: `${cores} ${cores === 1 ? 'core for each client host that is' : 'cores for each client host that are'} twice as fast`,
      set: { 'cluster.client-cpu.cores': cores, 'cluster.client-cpu.speed': 2 * cluster.clientSpeed },
    };
  },
};

const rateLimits: Resource = {
  name: 'rate-limits',
  noun: "Kubernetes' own rate limits",
  relief({ document, scenario }) {
    if (scenario.workload.kind !== 'kubernetes') return undefined;
    const scaledOption = (key: string): string => {
      const option = optionAt(document, ['workload', key], SHIPPED_CHOICES);
      return String('written' in option && option.written).replace(/^[\d.]+/, (now) =>
        String(RELIEF_FACTOR * Number(now)),
      );
    };
    return {
      name: "four times the controllers' --kube-api-qps and the API servers' concurrency limit",
      set: {
        'workload.kube-api-qps': scaledOption('kube-api-qps'),
        'workload.apiserver-seats': Number(scaledOption('apiserver-seats')),
      },
    };
  },
};

const load: Resource = {
  name: 'load',
  noun: 'the load',
  isLastResort: true,
  remedies({ scenario }) {
    const { load: factor, clients }: Document = builtInWorkload(scenario.workload)?.values ?? {};

    // Only open-loop request streams have `waitingBytes`. Their rates are scaled if there is no load factor or number of clients.
    const rates = demandOf(scenario).streams.filter(({ waitingBytes, ratePerSec }) => waitingBytes && ratePerSec > 0);
    const setFor = (share: number): Changes => {
      const scaled = (value: number): number => Number((value * share).toPrecision(3));
      if (typeof factor === 'number') return { 'workload.load': scaled(factor) };
      if (typeof clients === 'number') return { 'workload.clients': Math.ceil(clients * share) };
      return Object.fromEntries(rates.map((each) => [`workload.${each.option}`, `${scaled(each.ratePerSec)}/s`]));
    };
    return [75, 50, 25, 10, 1].map((percent) => ({ name: `${percent} % of the load`, set: setFor(percent / 100) }));
  },
};

/** In the order in which `advise` tries them: settings, then hardware, then less load. */
export const RESOURCES: readonly Resource[] = [
  longerTimeouts,
  shorterTimeouts,
  compaction,
  quota,
  memory,
  requestSize,
  requestTimeout,
  dialTimeouts,
  balancer,
  rateLimits,
  disk,
  network,
  cpu,
  clientCpu,
  load,
];

export const changesSomething = ({ set }: Adjustment): boolean => Object.keys(set).length > 0;

/** The remedies of a resource that apply to a scenario. */
export function remediesOf(resource: Resource, of: Adjustable): readonly Adjustment[] {
  return resource.remedies?.(of).filter(changesSomething) ?? [];
}

/**
 * Removes one change after the other, the last first, and keeps each removal after which the rest is still enough.
 *
 * @param all changes that are enough together
 */
export async function minimalSubset<Change>(
  all: readonly Change[],
  isEnough: (some: readonly Change[]) => Promise<boolean>,
): Promise<readonly Change[]> {
  let needed = all;
  for (const change of all.toReversed()) {
    const others = needed.filter((each) => each !== change);
    if (others.length > 0 && (await isEnough(others))) needed = others;
  }
  return needed;
}

import { average, type Metric } from '../results.js';
import { type Cell, closedLoop, type Runs, TO_FOLLOWER, TO_LEADER } from '../runs.js';
import type { Measurement, Suite } from '../suite.js';

/** What somebody has reported about a cluster of their own. */
interface Report {
  readonly name: string;
  /** An address, or the title of what has none. */
  readonly source: string;
  /** What is known of the machines, and what is assumed. */
  readonly machines: string;
  readonly figures: readonly Reported[];
}

interface Reported extends Pick<Measurement, 'name' | 'unit' | 'measured' | 'tolerance' | 'absolute' | 'noEffect'> {
  readonly of: readonly [Runs, Metric];
  /** The value is the difference from these runs. */
  readonly from?: Runs;
  /** The value is how many times as much these runs have. */
  readonly over?: Runs;
}

const ISSUES = 'https://github.com/etcd-io/etcd/issues';
const UNIMPORTANT = 'not named, and unimportant here';

const cluster = (name: string, set: Cell = {}): Runs => ({ scenario: `published/${name}`, set, replications: 1 });

/** Operations per second on the machines of etcd's documentation, within 20 %. */
function documented(op: string, clients: number, to: string): Pick<Reported, 'unit' | 'of' | 'tolerance'> {
  const runs = { ...closedLoop('reproduce/published', op, clients, to), replications: 1 };
  return { unit: '1/s', of: [runs, 'throughput'], tolerance: 0.2 };
}

const REGIONS = cluster('regions');
const OTHER_REGION = cluster('regions', { 'client.balancer': '{name: fixed, to: west1}' });

/** A thousand clients that use TLS, all at one member. */
const behindTls = (operation: string, to: string): Pick<Reported, 'unit' | 'of' | 'tolerance'> => {
  const runs = cluster('gardener', { 'workload.operations': operation, 'client.balancer': to });
  return { unit: '1/s', of: [runs, 'throughput'], tolerance: { factor: 1.5 } };
};

const SITES = cluster('witness');
const FAR_LEADER = cluster('witness', { 'cluster.leader': 'c' });
const SITE_LOST = cluster('witness', {
  'cluster.leader': 'b',
  faults: '[{at: 0s, action: power-off, target: a}]',
});

const LARGE_DATABASE = cluster('defragmented-leader', {
  'cluster.prefill': '{size: 8GB, keys: 800000}',
  'stop.after': '60s',
});

const CUT_OFF = cluster('cut-link', { faults: '[{at: 2s, action: cut-link, target: m1, peer: m2, for: 10s}]' });

const SHORT_ABSENCE = cluster('returning-follower', {
  'cluster.raft': '{}',
  faults: '[{at: 5s, action: partition, target: m2, for: 30s}]',
  'stop.after': '45s',
});
const WITHOUT_LEADER: Runs = { ...cluster('returning-follower'), replications: 8 };

export const reports: readonly Report[] = [
  {
    name: 'etcd.io',
    source: 'https://etcd.io/docs/v3.6/op-guide/performance/',
    machines:
      'Google Cloud: 8 CPUs and an SSD of 50 GB per member, 16 CPUs for the clients; their speed is calibrated to these results',
    figures: [
      { name: '1 client writes to the leader', measured: 583, ...documented('put', 1, TO_LEADER) },
      {
        name: '1000 clients write to the leader',
        measured: 44_341,
        ...documented('put', 1000, TO_LEADER),
      },
      { name: '1000 clients write', measured: 50_104, ...documented('put', 1000, 'round-robin') },
      { name: '1 client reads', measured: 1353, ...documented('lget', 1, 'round-robin') },
      { name: '1 client reads serializably', measured: 2909, ...documented('sget', 1, 'round-robin') },
      { name: '1000 clients read', measured: 141_578, ...documented('lget', 1000, 'round-robin') },
      { name: '1000 clients read serializably', measured: 185_758, ...documented('sget', 1000, 'round-robin') },
    ],
  },
  {
    name: 'etcd#7156',
    source: `${ISSUES}/7156`,
    machines: 'n1-standard-8 in Google Cloud, 0.6 ms per fsync, 0.3 ms RTT',
    figures: [
      {
        ...{ name: '1 client writes to 3 members', measured: 580, unit: '1/s', tolerance: 0.25 },
        of: [cluster('one-client'), 'throughput'],
      },
      {
        ...{ name: '1 client writes to 1 member', measured: 819, unit: '1/s', tolerance: 0.25 },
        of: [cluster('one-client', { 'cluster.members': '1' }), 'throughput'],
      },
    ],
  },
  {
    name: 'etcd#12232',
    source: `${ISSUES}/12232`,
    machines: 'AWS: 7 members with 4 CPUs in two regions, 62.5 ms RTT, 2 to 4 ms per fsync',
    figures: [
      { name: '1000 clients write', measured: 20_980, unit: '1/s', of: [REGIONS, 'throughput'], tolerance: 0.2 },
      { name: 'their latency', measured: 46.6, unit: 'ms', of: [REGIONS, 'put_latency_mean'], tolerance: 0.2 },
      {
        ...{ name: '1000 clients write to the other region', measured: 6310, unit: '1/s', tolerance: 0.2 },
        of: [OTHER_REGION, 'throughput'],
      },
      {
        ...{ name: 'their latency in the other region', measured: 157.6, unit: 'ms', tolerance: 0.2 },
        of: [OTHER_REGION, 'put_latency_mean'],
      },
    ],
  },
  {
    name: 'Gardener',
    source: 'https://github.com/gardener/etcd-druid/blob/master/docs/benchmark/etcd-network-latency.md',
    machines: 'AWS, with TLS; the cores are calibrated to the reported serializable reads',
    figures: [
      { name: '1000 clients write to the leader, with TLS', measured: 13_789, ...behindTls('put', TO_LEADER) },
      { name: '1000 clients write to a follower, with TLS', measured: 14_272, ...behindTls('put', TO_FOLLOWER) },
      { name: '1000 clients read from the leader, with TLS', measured: 13_447, ...behindTls('lget', TO_LEADER) },
    ],
  },
  {
    name: 'etcd#10522',
    source: `${ISSUES}/10522`,
    machines: 'one member, and the clients on the same machine; its cores are assumed',
    figures: [
      {
        ...{ name: 'times as many writes without TLS', measured: 1.9, unit: 'ratio', tolerance: { factor: 1.4 } },
        noEffect: 1,
        ...{ of: [cluster('one-member'), 'throughput'], over: cluster('one-member', { 'cluster.tls': 'off' }) },
      },
    ],
  },
  {
    name: 'etcd#13053',
    source: `${ISSUES}/13053`,
    machines:
      'Google Cloud: 16 CPUs per member, a local SSD with 1.3 ms per fsync, TLS; 22.8 ms RTT to the clients, inferred from their fastest read',
    figures: [
      {
        ...{ name: '1000 clients write, with TLS', measured: 26_709, unit: '1/s', tolerance: 0.25 },
        of: [cluster('local-ssd'), 'throughput'],
      },
      {
        ...{
          name: '1000 clients read serializably, with TLS',
          measured: 31_064,
          unit: '1/s',
          tolerance: 0.25,
        },
        of: [cluster('local-ssd', { 'workload.operations': 'sget' }), 'throughput'],
      },
    ],
  },
  {
    name: 'witness site',
    source: 'blog post "Stretched SUSE Virtualization cluster: what 50 ms to the witness site does to etcd", 2026',
    machines: '3 mini PCs, 50 ms RTT to one of them, fsync p99 of 2 to 8 ms',
    figures: [
      { name: 'added to a write, if the far member leads', measured: 98.9, ...slower('writes', FAR_LEADER) },
      { name: 'added to a read, if the far member leads', measured: 166.5, ...slower('reads', FAR_LEADER) },
      { name: 'added to a write, if a near member is lost', measured: 55, ...slower('writes', SITE_LOST) },
      { name: 'added to a read, if a near member is lost', measured: 75.8, ...slower('reads', SITE_LOST) },
    ],
  },
  {
    name: 'etcd#11836',
    source: `${ISSUES}/11836`,
    machines: '5 members in two data centres, 20 ms RTT',
    figures: [
      {
        ...{
          name: 'a write, if the leader is at the other site',
          measured: 200,
          unit: 'ms',
          tolerance: 0.5,
        },
        of: [cluster('two-sites'), 'put_latency_mean'],
      },
    ],
  },
  {
    name: 'etcd-backup-restore#1052',
    source: 'https://github.com/gardener/etcd-backup-restore/issues/1052',
    machines: 'a database of 950 MB, and 600 MB afterwards; the number of keys and the processors are assumed',
    figures: [
      {
        ...{
          name: 'longest read while the leader is defragmented',
          measured: 2.6,
          unit: 's',
          tolerance: { factor: 1.5 },
        },
        of: [cluster('defragmented-leader'), (run) => run['latency_reads_max']! / 1000],
      },
    ],
  },
  {
    name: 'etcd#15477',
    source: `${ISSUES}/15477`,
    machines: '8 GB and a steady load; the number of keys and the processors are assumed',
    figures: [
      {
        ...{ name: 'new leaders while the leader is defragmented', measured: 0, unit: 'count', tolerance: 0 },
        ...{ of: [LARGE_DATABASE, 'leader_changes'], absolute: true },
      },
    ],
  },
  {
    name: 'etcd#7321',
    source: `${ISSUES}/7321`,
    machines: '3 containers, and a client without timeouts',
    figures: [
      {
        ...{ name: 'a request hangs after a member lost its network', measured: 16, unit: 'min', tolerance: 0.1 },
        of: [cluster('silent-machine'), (run) => run['longest_gap']! / 60_000],
      },
    ],
  },
  {
    name: 'etcd#12959',
    source: `${ISSUES}/12959`,
    machines:
      'an election timeout of 15 s; how long the follower was away is assumed, and the election is left to chance',
    figures: [
      {
        ...{ name: 'no leader when a follower is back', measured: 60, unit: 's', tolerance: { factor: 2.5 } },
        of: [WITHOUT_LEADER, (run) => run['longest_gap']! / 1000],
      },
    ],
  },
  {
    name: 'etcd#14027',
    source: `${ISSUES}/14027`,
    machines: 'etcd 3.4; a follower without network for 30 s',
    figures: [
      {
        ...{ name: 'leaders that step down when a follower is back', measured: 1, unit: 'count', tolerance: 0 },
        ...{ of: [SHORT_ABSENCE, 'after_fault_step_downs'], absolute: true },
      },
    ],
  },
  {
    name: 'etcd#13294',
    source: `${ISSUES}/13294`,
    machines: UNIMPORTANT,
    figures: [
      {
        ...{ name: 'a lease of 10 s lives, if the leader restarts after 6 s', measured: 16, unit: 's', tolerance: 0.1 },
        of: [cluster('lease-after-restart'), 'lease_expiry_locks_mean'],
      },
    ],
  },
  {
    name: 'etcd#12528',
    source: `${ISSUES}/12528`,
    machines: 'etcd 3.4.6, made to stand still for 5 s',
    figures: [
      {
        ...{
          name: 'leases of 4 s that are lost, although clients renew them',
          measured: 1,
          unit: 'ratio',
          tolerance: 0,
        },
        of: [cluster('stuck-leader'), (run) => run['leases_lost_keys']! / 20],
      },
    ],
  },
  {
    name: 'etcd#7820',
    source: `${ISSUES}/7820`,
    machines: UNIMPORTANT,
    figures: [
      {
        ...{
          name: 'writes after a second member was added that does not run',
          measured: 0,
          unit: 'count',
          tolerance: 0,
        },
        ...{ of: [cluster('unstarted-member'), 'after_fault_successes'], absolute: true },
      },
    ],
  },
  {
    name: 'etcd#8129',
    source: `${ISSUES}/8129`,
    machines: UNIMPORTANT,
    figures: [
      {
        ...{
          name: 'new leaders, if the leader and one follower lose each other',
          measured: 0,
          unit: 'count',
          tolerance: 0,
        },
        ...{ of: [cluster('cut-link'), 'leader_changes'], absolute: true },
      },
    ],
  },
  {
    name: 'etcd#11396',
    source: `${ISSUES}/11396`,
    machines: 'a follower without messages from its leader for 10 s',
    figures: [
      {
        ...{ name: 'a watch event comes late there', measured: 600, unit: 's', tolerance: 0.5 },
        of: [CUT_OFF, (run) => run['watch_event_latency_cut-off_max']! / 1000],
      },
    ],
  },
];

/** Milliseconds that requests take longer than with both sites and the leader in a near one, within 20 %. */
function slower(requests: string, runs: Runs): Pick<Reported, 'unit' | 'of' | 'from' | 'tolerance'> {
  return { unit: 'ms', of: [runs, `latency_${requests}_mean`], from: SITES, tolerance: 0.2 };
}

const all = reports.flatMap(({ name, figures }) => figures.map((figure) => ({ ...figure, report: name })));

/** Other people's reports. Their scenarios were completed with the results in view, so every row is calibration. */
export const published: Suite = {
  name: 'published',
  summary: "other people's clusters, as they were reported: throughput, RTTs, defragmentation, lost members and leases",
  reference: 'what others have reported about their clusters; docs/accuracy.md lists them',
  runs: [...new Set(all.flatMap(({ of: [runs], from, over }) => [runs, from ?? [], over ?? []].flat()))],
  figures: all.map(({ report, of: [runs, metric], from, over, ...figure }): Measurement => {
    const simulated: Measurement['simulated'] = (results) => {
      if (from !== undefined) return results.mean(runs, metric) - results.mean(from, metric);
      if (over !== undefined) return results.mean(over, metric) / results.mean(runs, metric);
      return average(runs, metric)(results);
    };
    return { ...figure, cell: { report }, simulated };
  }),
  notes: [
    'The wider a tolerance, the less is known of the cluster:',
    ...reports.flatMap(({ name, source, machines }) => [`  ${name}: ${machines}.`, `    ${source}`]),
  ],
};

import {
  type Outcome,
  outcomeBytes,
  type Request,
  requestBytes,
  type WatchEvent,
  watchResponseBytes,
} from '../../../api/index.ts';
import type { TrafficObserver } from '../../apiserver/apiserver.ts';
import type { WorkloadEnv } from '../../workload.ts';
import type { ApiserverRecord } from './apiserver-record.ts';

interface WatchTotals {
  count: number;
  bytes: number;
}

/** Resources that are counted by the next segment of their keys too, such as the leases of nodes apart from other leases. */
const SPLIT_RESOURCES: ReadonlySet<string> = new Set(['leases', 'services', 'ranges']);

/** Requests of the API servers' timers. They are always reported, so that a short run's metrics do not depend on the timers' phases. */
const PERIODIC: readonly string[] = [
  'count',
  'status',
  'lease_grant',
  'get endpointslices',
  'get services/endpoints',
  'get masterleases',
  'list masterleases',
  'update masterleases',
  'get peerserverleases',
  'update peerserverleases',
];

const RESOURCE_OFFSET = '/registry/'.length;
const EMPTY_HEADER = { member: '', revision: 0, raftTerm: 0 };

/**
 * Measures the traffic between the apiservers and etcd from `begin` on, by kind of request and key prefix. For example, the
 * metric `etcd_requests: update leases/kube-node-lease` is the rate of node lease renewals.
 */
export class TrafficRecord implements TrafficObserver {
  private readonly env: WorkloadEnv;
  private readonly apiservers: ApiserverRecord;
  private requests = new Map<string, number>();
  private events = new Map<string, WatchTotals>();
  private sentBytes = 0;
  private receivedBytes = 0;
  private startUs = 0;

  constructor(env: WorkloadEnv, apiservers: ApiserverRecord) {
    this.env = env;
    this.apiservers = apiservers;
  }

  begin(): void {
    this.requests = new Map(PERIODIC.map((name) => [name, 0]));
    this.events = new Map();
    this.sentBytes = 0;
    this.receivedBytes = 0;
    this.startUs = this.env.simulator.nowUs;
  }

  answered(kind: string, request: Request, outcome: Outcome): void {
    const key = 'key' in request ? request.key : request.kind === 'txn' ? (request.compares[0]?.key ?? '') : '';
    const prefix = kind === 'count' || kind === 'revision' ? '' : prefixOf(key);
    const name = prefix === '' ? kind : `${kind} ${prefix}`;
    this.requests.set(name, (this.requests.get(name) ?? 0) + 1);
    this.sentBytes += requestBytes(request);
    this.receivedBytes += outcomeBytes(outcome);
  }

  watched(_client: string, events: readonly WatchEvent[]): void {
    const prefix = prefixOf(events[0]!.kv.key);
    const bytes = watchResponseBytes({ kind: 'watch-events', watchId: 1, header: EMPTY_HEADER, events });
    const sum = this.events.get(prefix) ?? { count: 0, bytes: 0 };
    sum.count++;
    sum.bytes += bytes;
    this.events.set(prefix, sum);
    this.receivedBytes += bytes;
  }

  watchEnded(apiserver: number, next: 'retried' | 'reinitialized', times: number): void {
    this.apiservers.cacheWatchEnded(apiserver, next, times);
  }

  /** Reports everything per second. */
  report(): void {
    const { env } = this;
    const seconds = (env.simulator.nowUs - this.startUs) / 1e6;
    if (seconds <= 0) return;
    let requests = 0;
    for (const [name, count] of [...this.requests].sort(byName)) {
      env.report(`etcd_requests: ${name}`, '1/s', count / seconds);
      requests += count;
    }
    env.report('etcd_requests', '1/s', requests / seconds);
    let watchBytes = 0;
    for (const [prefix, { count, bytes }] of [...this.events].sort(byName)) {
      env.report(`watch_responses: ${prefix}`, '1/s', count / seconds);
      env.report(`watch_bytes: ${prefix}`, 'bytes/s', bytes / seconds);
      watchBytes += bytes;
    }
    env.report('watch_bytes', 'bytes/s', watchBytes / seconds);
    env.report('bytes_to_etcd', 'bytes/s', this.sentBytes / seconds);
    env.report('bytes_from_etcd', 'bytes/s', this.receivedBytes / seconds);
  }
}

/** The prefix under which a key is counted: `leases/kube-node-lease` for `/registry/leases/kube-node-lease/node-1`. */
function prefixOf(key: string): string {
  // Plain searches, since this runs for every request.
  const end = key.indexOf('/', RESOURCE_OFFSET);
  if (end < 0) return key.slice(RESOURCE_OFFSET);
  const resource = key.slice(RESOURCE_OFFSET, end);
  if (!SPLIT_RESOURCES.has(resource)) return resource;
  const groupEnd = key.indexOf('/', end + 1);
  return groupEnd < 0 ? key.slice(RESOURCE_OFFSET) : key.slice(RESOURCE_OFFSET, groupEnd);
}

function byName([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a < b ? -1 : 1;
}

/*
 * Derives a scenario's workload from the /metrics of kube-apiservers, which count their etcd requests by operation and
 * resource.
 *
 * The workload consists of named *streams*, each one kind of request at one rate, such as
 * `update-leases: { operation: update, prefix: /registry/leases/, rate: 12/s }`.
 * `derived` and `assumed` attach a note to a value, which becomes a comment in the scenario file.
 */

import { sum } from 'd3-array';
import { type Annotated, assumed, derived } from '../annotated.ts';
import { uptimeSec } from '../elapsed.ts';
import type { ApiserverScrape } from '../parsed-input.ts';
import type { Samples } from '../samples.ts';
import { MIN_PER_SEC, rateSetting } from './rates.ts';
import type { WrittenStream } from './requests.ts';

const REQUESTS = 'etcd_request_duration_seconds_count';
const BYTES = 'apiserver_resource_size_estimate_bytes';
const OBJECTS = ['apiserver_resource_objects', 'apiserver_storage_objects', 'etcd_object_counts'];

/**
 * What an apiserver calls its requests, and the operation that does the same.
 *
 * Source: Kubernetes 1.20 to 1.36, apiserver/pkg/storage/etcd3/store.go: RecordEtcdRequest.
 */
const OPERATIONS: Readonly<Record<string, WrittenStream>> = {
  get: { operation: 'get' },
  list: { operation: 'list' },
  listStream: { operation: 'list' },
  listWithCount: { operation: 'list', returns: 'count' },
  listOnlyKeys: { operation: 'list', returns: 'keys' },
  create: { operation: 'create' },
  update: { operation: 'update', 'from-cache': true },
  delete: { operation: 'delete' },
};

/** Names of workload streams that differ from the apiserver's name of the operation. */
const NAMES: Readonly<Record<string, string>> = {
  listStream: 'list',
  listWithCount: 'count',
  listOnlyKeys: 'list-keys',
};

/** The rarest streams, which together have at most this share of all requests, are merged into one stream per operation. */
const RARE_SHARE = 0.05;

/** The assumed lifetime of an object, for resources whose objects are both created and deleted. */
const LIFETIME = '1m';

interface Requests {
  readonly operation: string;
  readonly resource: string;
  readonly perSec: number;
  /** For `create`: whether the stream also deletes its objects. */
  readonly isDeletedToo?: boolean;
}

/**
 * The requests of kube-apiservers, by what they do and to which resource.
 *
 * @param scrapes once or twice for each apiserver
 * @param betweenSec time between two scrapes of one member, if they have no timestamps
 * @returns none if there is no apiserver, or the interval of its counters is unknown
 */
export function apiserverStreams(
  scrapes: readonly ApiserverScrape[],
  { betweenSec, valueSize }: { readonly betweenSec: number | undefined; readonly valueSize: Annotated },
): Readonly<Record<string, WrittenStream>> {
  const servers = [...Map.groupBy(scrapes, startOf).values()].map((own) => increaseOf(own, betweenSec));
  const all = servers.flatMap(requestsTo);
  const byKind = [...Map.groupBy(all, ({ operation, resource }) => `${operation} ${resource}`).values()].map(
    (same) => ({
      ...same[0]!,
      perSec: sum(same.map(({ perSec }) => perSec)),
    }),
  );
  const objects = objectsIn(servers.map(({ now }) => now));
  const frequent = withoutDeletions(withRareMerged(byKind, objects));
  const watched = new Set(frequent.map(({ resource }) => resource));
  return Object.fromEntries([
    ...frequent.map(({ operation, resource, perSec, isDeletedToo }): [string, WrittenStream] => {
      const { count = 0, bytes = 0 } = objects.get(resource) ?? {};
      const stream = {
        ...OPERATIONS[operation],
        prefix: `/registry/${resource}/`,
        rate: derived(rateSetting(perSec), `${REQUESTS}, of all apiservers`),
        keys: count > 0 && operation !== 'create' ? derived(count, 'apiserver_storage_objects') : undefined,
        lifetime: isDeletedToo ? assumed(LIFETIME, 'as many are deleted') : undefined,
        'value-size':
          bytes > 0 && count > 0 ? derived(`${Math.ceil(bytes / count)}B`, `${BYTES}, per object`) : valueSize,
      };
      return [`${NAMES[operation] ?? operation}-${resource}`, stream];
    }),
    // Each apiserver watches each resource once, for its cache.
    ...[...watched].map((resource): [string, WrittenStream] => [
      `watch-${resource}`,
      {
        operation: 'watch',
        prefix: `/registry/${resource}/`,
        callers: derived(servers.length, 'one for each apiserver'),
      },
    ]),
  ]);
}

/** How many requests apiservers send to etcd per second; 0 if the counters' interval is unknown. */
export function apiserverRate(scrapes: readonly ApiserverScrape[], betweenSec: number | undefined): number {
  const servers = [...Map.groupBy(scrapes, startOf).values()].map((own) => increaseOf(own, betweenSec));
  return sum(servers.flatMap(requestsTo), ({ perSec }) => perSec);
}

/** One apiserver's latest scrape (`now`), and how much its counters rose (`gained`) during `seconds`. */
interface Increase {
  readonly now: Samples;
  readonly gained: Samples;
  readonly seconds: number | undefined;
}

/** Identifies an apiserver process by its start time, or else by the scrape's source. */
const startOf = ({ samples, source }: ApiserverScrape) => samples.value('process_start_time_seconds') ?? source;

function increaseOf(scrapes: readonly ApiserverScrape[], betweenSec: number | undefined): Increase {
  const requests = ({ samples }: ApiserverScrape) => samples.value(REQUESTS) ?? 0;
  const sorted = [...scrapes].sort((a, b) => requests(a) - requests(b));
  const [first, last] = [sorted[0]!, sorted.at(-1)!];
  const now = last.samples;
  if (first === last) return { now, gained: now, seconds: uptimeSec(last) };
  const seconds = first.atSec !== undefined && last.atSec !== undefined ? last.atSec - first.atSec : betweenSec;
  return { now, gained: now.since(first.samples), seconds };
}

function requestsTo({ gained, seconds }: Increase): readonly Requests[] {
  if (seconds === undefined) return [];
  return gained.series(REQUESTS).flatMap(({ labels, value }) => {
    const operation = labels['operation'] ?? '';
    return operation in OPERATIONS ? [{ operation, resource: resourceOf(labels), perSec: value / seconds }] : [];
  });
}

/** The resource that a request or a number of objects is about, without its group. */
function resourceOf({ type = '', resource = type }: Readonly<Record<string, string>>): string {
  const goType = /^\*?\w+\.([A-Z]\w*)$/.exec(resource)?.[1];
  const name =
    goType !== undefined ? pluralOf(goType.replace(/(?<=.)List$/, '').toLowerCase()) : resourceOfKeyPrefix(resource);
  return name.replace(/\..*$/, '').replace(/[^\w-]+/g, '-') || 'others';
}

/**
 * The resource name for a kind. Up to Kubernetes 1.25, labels have the Go type, such as `*core.Pod`.
 * Source: apimachinery, UnsafeGuessKindToResource.
 */
function pluralOf(kind: string): string {
  if (kind === 'endpoints') return kind;
  if (kind.endsWith('s')) return `${kind}es`;
  return kind.endsWith('y') ? `${kind.slice(0, -1)}ies` : `${kind}s`;
}

/**
 * Key prefixes that are not named after their resource. Source: Kubernetes,
 * pkg/kubeapiserver/default_storage_factory_builder.go.
 */
const RESOURCE_BY_KEY_PREFIX: Readonly<Record<string, string>> = {
  minions: 'nodes',
  specs: 'services',
  controllers: 'replicationcontrollers',
};

/** `pods` for `/registry/pods/`. Up to Kubernetes 1.33, count requests are labelled with the key prefix. */
function resourceOfKeyPrefix(resource: string): string {
  if (!resource.includes('/')) return resource;
  const last = resource.split('/').findLast((part) => part !== '') ?? '';
  return RESOURCE_BY_KEY_PREFIX[last] ?? last;
}

/** The number and total size of a resource's objects. */
interface Objects {
  readonly count: number;
  /** 0 before 1.34. */
  readonly bytes: number;
}

/**
 * The stored objects by resource. All apiservers count the same objects, so the maximum is taken. Resources of the same name in
 * different API groups are added up. An apiserver reports -1 if it could not count.
 */
function objectsIn(servers: readonly Samples[]): ReadonlyMap<string, Objects> {
  const objects = new Map<string, Objects>();
  for (const now of servers) {
    const totalsOf = (metric: string) =>
      [...Map.groupBy(now.series(metric), ({ labels }) => resourceOf(labels))].map(
        ([resource, alike]) => [resource, sum(alike, ({ value }) => Math.max(value, 0))] as const,
      );
    const bytes = new Map(totalsOf(BYTES));
    for (const [resource, count] of totalsOf(OBJECTS.find((each) => now.has(each)) ?? '')) {
      if (count > (objects.get(resource)?.count ?? 0))
        objects.set(resource, { count, bytes: bytes.get(resource) ?? 0 });
    }
  }
  return objects;
}

/** A resource with this share of all objects keeps a stream of its own however rarely it is used, so that its objects exist. */
const LARGE_SHARE = 0.05;

/** Most resources are hardly ever used: each operation's rare ones become one stream. */
function withRareMerged(requests: readonly Requests[], objects: ReadonlyMap<string, Objects>): readonly Requests[] {
  const sorted = [...requests].sort((a, b) => b.perSec - a.perSec);
  const total = sum(sorted.map(({ perSec }) => perSec));
  let cumulativePerSec = 0;
  const frequent = sorted.filter(({ perSec }) => {
    const isFrequent = cumulativePerSec < (1 - RARE_SHARE) * total;
    cumulativePerSec += perSec;
    return isFrequent;
  });
  const all = sum([...objects.values()], ({ count }) => count);
  const ofLargeResources = [...objects].flatMap(([resource, { count }]) => {
    const own = sorted.filter((each) => each.resource === resource && each.operation !== 'create');
    return count < LARGE_SHARE * all || own.some((each) => frequent.includes(each)) ? [] : own.slice(0, 1);
  });
  const rare = Map.groupBy(
    sorted.filter((each) => !frequent.includes(each) && !ofLargeResources.includes(each)),
    ({ operation }) => operation,
  );
  const merged = [...rare].map(([operation, same]) => ({
    operation,
    resource: 'others',
    perSec: sum(same.map(({ perSec }) => perSec)),
  }));
  return [...[...frequent, ...merged].filter(({ perSec }) => perSec >= MIN_PER_SEC), ...ofLargeResources];
}

/** Folds each resource's `delete` stream into its `create` stream, since a separate stream would not know the created keys. */
function withoutDeletions(requests: readonly Requests[]): readonly Requests[] {
  const having = (operation: string) =>
    new Set(requests.filter((each) => each.operation === operation).map(({ resource }) => resource));
  const [created, deleted] = [having('create'), having('delete')];
  return requests
    .filter(({ operation, resource }) => operation !== 'delete' || !created.has(resource))
    .map((each) => ({ ...each, isDeletedToo: each.operation === 'create' && deleted.has(each.resource) }));
}

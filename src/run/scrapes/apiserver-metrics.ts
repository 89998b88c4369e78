import type { Request } from '../../model/api/index.ts';
import type { Operation } from '../../model/client/index.ts';
import { type Histogram, MetricRegistry } from '../../model/metrics/index.ts';
import type { Observations } from '../../model/observations.ts';
import type { ApiCallEnd } from '../../model/workload/index.ts';
import { resourceAt } from './api-groups.ts';

/**
 * The bucket bounds of both latency histograms, in seconds.
 * Source: Kubernetes, apiserver/pkg/endpoints/metrics and apiserver/pkg/storage/etcd3/metrics.
 */
const BUCKETS = [0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60];

const ETCD_HELP = "Latency of the apiserver's requests to etcd, by operation and kind of object.";
const ERRORS_HELP = "The apiserver's requests to etcd that failed, by operation and kind of object.";
const CALLS_HELP = 'Calls of the Kubernetes API, by verb, resource and status code.';
const LATENCY_HELP = 'Latency of calls of the Kubernetes API, by verb and resource.';

/**
 * The Prometheus metrics of the simulated kube-apiservers, under their real names: API calls, and requests to etcd. Labels that
 * are always empty are left out, as in Prometheus.
 *
 * Model: the `version` label of `apiserver_request_total` and `apiserver_request_duration_seconds` is always `v1`.
 */
export class ApiserverMetrics {
  private readonly byInstance = new Map<string, Apiserver>();
  private readonly usesTypeLabel: boolean;

  /**
   * @param kubernetes the Kubernetes release. Up to 1.33, requests to etcd have a label `type` instead of `group` and `resource`.
   *   1.20 is the only such release that is simulated.
   */
  constructor(observations: Observations, kubernetes: string) {
    this.usesTypeLabel = kubernetes === '1.20';
    observations.subscribe('clients', (event) => {
      if (event.kind === 'operation-ended') this.etcdRequestEnded(event.operation);
    });
  }

  /** The name and the registry of each apiserver that has recorded a metric, sorted by name. */
  get registries(): readonly (readonly [string, MetricRegistry])[] {
    return [...this.byInstance]
      .map(([name, { registry }]) => [name, registry] as const)
      .sort(([a], [b]) => (a < b ? -1 : 1));
  }

  /** A call of the Kubernetes API has been answered. */
  apiCallEnded({ apiserver, verb, resource, code, tookUs }: ApiCallEnd): void {
    const metrics = this.metricsOf(`apiserver${apiserver + 1}`);
    const groupResource = resourceAt(`/registry/${resource}/`) ?? { group: '', resource };
    const labels = { verb, ...groupResource, version: 'v1', scope: 'resource', component: 'apiserver' };
    metrics.counter('apiserver_request_total', CALLS_HELP, { ...labels, code: String(code) }).add();
    metrics.histogram('apiserver_request_duration_seconds', LATENCY_HELP, labels).observe(tookUs / 1e6);
  }

  private etcdRequestEnded({ client, request, outcome, invokedUs, returnedUs }: Operation): void {
    const [operation, key] = operationOf(request);
    const groupResource = resourceAt(key);
    if (groupResource === undefined) return;
    const { group, resource } = groupResource;
    const type = group === '' ? resource : `${resource}.${group}`;
    const labels = this.usesTypeLabel ? { operation, type } : { operation, group, resource };
    // An etcd client's name begins with the name of its apiserver: `apiserver1/pods`.
    const metrics = this.metricsOf(client.replace(/\/.*/, ''));
    metrics.histogram('etcd_request_duration_seconds', ETCD_HELP, labels).observe((returnedUs - invokedUs) / 1e6);
    if (outcome.kind === 'error') metrics.counter('etcd_request_errors_total', ERRORS_HELP, labels).add();
  }

  private metricsOf(instance: string): Apiserver {
    const found = this.byInstance.getOrInsertComputed(instance, () => new Apiserver());
    return found;
  }
}

type Labels = Readonly<Record<string, string>>;

/** The metrics of one apiserver. Each series is registered on its first use. */
class Apiserver {
  readonly registry = new MetricRegistry();
  private readonly counters = new Map<string, ReturnType<MetricRegistry['counter']>>();
  private readonly histograms = new Map<string, Histogram>();

  counter(name: string, help: string, labels: Labels) {
    const key = keyOf(name, labels);
    const counter = this.counters.getOrInsertComputed(key, () => this.registry.counter(name, help, labels));
    return counter;
  }

  histogram(name: string, help: string, labels: Labels): Histogram {
    const key = keyOf(name, labels);
    const histogram = this.histograms.getOrInsertComputed(key, () =>
      this.registry.histogram(name, help, BUCKETS, labels),
    );
    return histogram;
  }
}

function keyOf(name: string, labels: Labels): string {
  return [name, ...Object.values(labels)].join('/');
}

/** The `operation` label of an etcd request, and the key that it acts on. Both are empty for a request that is not counted. */
function operationOf(request: Request): readonly [operation: string, key: string] {
  switch (request.kind) {
    case 'range':
      if (!request.rangeEnd) return ['get', request.key];
      return [request.countOnly ? 'listWithCount' : 'list', request.key];
    case 'put':
      return ['update', request.key];
    case 'delete-range':
      return ['delete', request.key];
    case 'txn': {
      const [first] = request.success;
      if (first === undefined) return ['', ''];
      if (first.kind === 'delete-range') return ['delete', first.key];
      if (first.kind === 'range') return ['get', first.key];
      const isNew = request.compares.some(({ target, operand }) => target === 'mod' && operand === 0);
      return [isNew ? 'create' : 'update', first.key];
    }
    default:
      return ['', ''];
  }
}

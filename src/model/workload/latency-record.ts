/*
 * Records the requests of the *synthetic* workloads: load generators that call etcd directly, without Kubernetes.
 * Each request is also registered in `env.openRequests`, the run's list of requests in flight, under a `RequestKind` that names
 * the metrics to which it contributes.
 */

import type { Outcome, Request } from '../api/index.ts';
import type { EtcdClient, RequestSender } from '../client/index.ts';
import { LongestGap } from './longest-gap.ts';
import type { RequestKind } from './open-requests.ts';
import { OPERATION_NAMES } from './operation-source.ts';
import { SO_FAR, type WorkloadEnv } from './workload.ts';

const REQUEST_NAMES = [...OPERATION_NAMES, 'list', 'lease_grant', 'lease_keep_alive', 'compact'] as const;
/** The name of a request in metrics: the latency of `put` is reported as `put_latency`. */
export type RequestName = (typeof REQUEST_NAMES)[number];

/** A request of a synthetic workload. */
export interface NamedRequest {
  readonly name: RequestName;
  readonly request: Request;
  /** Default: `requestKind(name)`. */
  readonly kind?: RequestKind;
  /** When it was due, if it has waited in a queue. The latencies here do not include that wait. */
  readonly dueUs?: number | undefined;
}

/**
 * The metrics to which requests of this name contribute.
 * @param stream the sending stream of a `mixed` workload, which has metrics of its own
 */
export function requestKind(name: RequestName, stream?: string): RequestKind {
  const streamMetrics = (metric: string): readonly string[] => (stream === undefined ? [] : [`${metric}_${stream}`]);
  return {
    name: stream === undefined ? name : `${stream}/${name}`,
    stream,
    type: 'etcd-request',
    latencies: [`${name}_latency`, 'wait', ...streamMetrics('latency')],
    errors: ['errors', ...streamMetrics('errors')],
  };
}

/**
 * The metrics of a synthetic workload: latency by operation, errors in total and by text, and the
 * longest time without a success.
 *
 * Latencies include successful operations only, so a policy that loses its slowest requests seems fast. The run's `wait` includes failed
 * operations, up to the moment when the caller learns of the error. Read it together with `errors`: operations that fail at once
 * make it short.
 */
export class LatencyRecord {
  private readonly env: WorkloadEnv;
  private startUs = 0;
  private readonly errorsByText = new Map<string, number>();
  private successes = 0;
  private errors = 0;
  private gap: LongestGap;
  /** Whether a request has been sent or has failed since the last success. */
  private awaitsSuccess = false;
  /** When the workload stopped sending requests; undefined until then. */
  private stoppedUs: number | undefined = undefined;

  constructor(env: WorkloadEnv) {
    this.env = env;
    this.gap = new LongestGap(env);
    this.reset();
    env.whenWarm?.(() => this.reset());
    env.atEnd(() => this.report());
  }

  /** Forgets what it has recorded. */
  private reset(): void {
    this.startUs = this.env.simulator.nowUs;
    this.gap = new LongestGap(this.env);
    this.successes = 0;
    this.errors = 0;
    this.errorsByText.clear();
  }

  /** Notes that the last request has ended. If the run goes on, that idle time counts neither towards the throughput nor as a gap. */
  stop(): void {
    this.stoppedUs = this.env.simulator.nowUs;
  }

  /**
   * Sends a request, and records its outcome before calling `done`.
   *
   * @param timeoutUs as in `EtcdClient.request`
   */
  send(
    client: EtcdClient,
    { name, request, kind = KINDS.get(name)!, dueUs }: NamedRequest,
    { done, timeoutUs }: { readonly done: (outcome: Outcome) => void; readonly timeoutUs: number | undefined },
  ): void {
    client.submit(request, this.begin({ name, kind, dueUs }, done), timeoutUs);
  }

  /** Records the start of a request. The result's `done` records the outcome, and then calls the given `done`. */
  begin(
    { name, kind, dueUs }: Omit<NamedRequest, 'request'> & { readonly kind: RequestKind },
    done: (outcome: Outcome) => void,
  ): RequestSender {
    const { simulator, openRequests } = this.env;
    const invokedUs = simulator.nowUs;
    const ticket = openRequests.sent(kind, dueUs);
    this.awaitsSuccess = true;
    const ended = (outcome: Outcome): void => {
      openRequests.ended(ticket, outcome.kind !== 'error');
      this.recordOutcome(name, invokedUs, outcome);
      done(outcome);
    };
    return { done: ended, ticket };
  }

  private recordOutcome(name: RequestName, invokedUs: number, outcome: Outcome): void {
    const { nowUs } = this.env.simulator;
    this.awaitsSuccess = outcome.kind === 'error';
    if (outcome.kind === 'error') {
      this.env.report('errors', 'count', ++this.errors, SO_FAR);
      this.errorsByText.set(outcome.text, (this.errorsByText.get(outcome.text) ?? 0) + 1);
      return;
    }
    this.successes++;
    this.gap.note();
    this.env.observe(LATENCY_METRICS.get(name)!, 'ms', (nowUs - invokedUs) / 1000);
  }

  private report(): void {
    const untilUs = this.stoppedUs ?? this.env.simulator.nowUs;
    this.env.report('operations', 'count', this.successes);
    this.env.report('errors', 'count', this.errors);
    for (const text of [...this.errorsByText.keys()].sort()) {
      this.env.report(`errors: ${text}`, 'count', this.errorsByText.get(text)!);
    }
    this.gap.report('longest_gap', 'ms', { untilUs, isOverdue: this.stoppedUs === undefined || this.awaitsSuccess });
    if (untilUs > this.startUs) {
      this.env.report('throughput', '1/s', (this.successes / (untilUs - this.startUs)) * 1e6);
    }
  }
}

const KINDS = new Map(REQUEST_NAMES.map((name) => [name, requestKind(name)]));
const LATENCY_METRICS = new Map(REQUEST_NAMES.map((name) => [name, `${name}_latency`]));

/*
 * The metrics of Kubernetes API calls: `api_*` covers all callers, and `user_*` only the cluster's users, without Kubernetes'
 * own components. Counts are also reported while they grow, marked `SO_FAR`.
 */

import type { ApiCall, ApiCallResult } from '../../apiserver/api-call.ts';
import { type CallEnd, type CallObserver, isUser } from '../../apiserver/api-client.ts';
import type { ApiCaller, ApiFailure, ApiVerb } from '../../events.ts';
import { SO_FAR, type WorkloadEnv } from '../../workload.ts';
import type { Waits } from '../lead-in.ts';
import { SLOW_CALL_US } from '../timing.ts';

/** The HTTP status code of each result; undefined if there is no response. */
const CODES: Readonly<Record<Exclude<ApiCallResult['kind'], 'failed'> | ApiFailure, number | undefined>> = {
  ok: 200,
  done: 200,
  'not-found': 404,
  exists: 409,
  conflict: 409,
  timeout: 504,
  'etcd-timeout': 500,
  'no-space': 500,
  'etcd-error': 500,
  'cache-not-ready': 429,
  throttled: 429,
  unreachable: undefined,
};

/** The label `verb` of the apiserver's own metrics. */
const LABELS: Readonly<Record<ApiVerb, string>> = {
  get: 'GET',
  list: 'LIST',
  create: 'POST',
  update: 'PUT',
  delete: 'DELETE',
};

/** Records the latencies and failures of Kubernetes API calls. Counts from `begin` on. */
export class ApiRecord implements CallObserver, Waits {
  slowestCallUs = 0;
  /** The longest time for which a client's token bucket was not full. This and `slowestCallUs` also count before `begin`. */
  longestLimitedUs = 0;
  /** The latency of the fastest successful update, including those before `begin`. */
  fastestWriteUs: number | undefined = undefined;
  private readonly env: WorkloadEnv;
  private isCounting = false;
  private sentCount = 0;
  private calls = 0;
  /** By the name of their metric. */
  private readonly counts = new Map<string, number>();
  private hasUsers = false;

  constructor(env: WorkloadEnv) {
    this.env = env;
  }

  begin(): void {
    this.isCounting = true;
  }

  sent({ apiserver, verb, resource }: ApiCall, caller: ApiCaller, controller: string | undefined): number {
    const id = ++this.sentCount;
    const { publishCall, simulator } = this.env;
    this.hasUsers ||= isUser(caller);
    publishCall?.({
      atUs: simulator.nowUs,
      kind: 'api-call-sent',
      id,
      caller,
      ...(controller && { controller }),
      verb,
      resource,
      apiserver: apiserver.index,
    });
    return id;
  }

  limited(forUs: number): void {
    this.longestLimitedUs = Math.max(this.longestLimitedUs, forUs);
  }

  throttled(): void {
    this.count('api_calls_throttled');
  }

  ended({ apiserver, verb, resource }: ApiCall, { id, caller, answer, tookUs, isRefused }: CallEnd): void {
    const { env } = this;
    const failure = answer.kind === 'failed' ? answer.cause : undefined;
    env.publishCall?.({ atUs: env.simulator.nowUs, kind: 'api-call-ended', id, failure });
    const code = CODES[answer.kind === 'failed' ? answer.cause : answer.kind];
    if (code !== undefined) {
      const status = verb === 'create' && code === 200 ? 201 : code;
      env.apiCallEnded?.({ verb: LABELS[verb], resource, apiserver: apiserver.index, code: status, tookUs });
    }
    this.slowestCallUs = Math.max(this.slowestCallUs, tookUs);
    if (verb === 'update' && answer.kind === 'ok')
      this.fastestWriteUs = Math.min(this.fastestWriteUs ?? tookUs, tookUs);
    if (!this.isCounting) return;
    const isSlow = tookUs > SLOW_CALL_US;
    this.calls++;
    if (failure !== undefined) this.count('api_calls_failed', `${verb} ${failure}`);
    if (isRefused) this.count('api_calls_refused');
    if (isSlow) this.count('api_calls_over_1s');
    env.observe('api_latency', 'ms', tookUs / 1000);
    if (!isUser(caller)) return;
    this.count('user_calls', verb);
    if (failure !== undefined) this.count('user_calls_failed', `${verb} ${failure}`);
    if (isSlow) this.count('user_calls_over_1s', verb);
    // A refusal takes no time, so a cluster that serves nobody would have the best latency.
    if (!isRefused) env.observe('user_latency', 'ms', tookUs / 1000);
  }

  report(): void {
    const totals = ['api_calls_failed', 'api_calls_over_1s', 'api_calls_refused', 'api_calls_throttled'];
    if (this.hasUsers) totals.push('user_calls', 'user_calls_failed', 'user_calls_over_1s');
    this.env.report('api_calls', 'count', this.calls);
    // Zero is the default: a later report of a metric replaces an earlier one.
    for (const metric of totals) this.env.report(metric, 'count', 0);
    for (const [metric, count] of this.counts) this.env.report(metric, 'count', count);
  }

  /** @param part a breakdown, such as the verb, that is also counted as `metric: part` */
  private count(metric: string, part?: string): void {
    if (!this.isCounting) return;
    const count = (this.counts.get(metric) ?? 0) + 1;
    this.counts.set(metric, count);
    this.env.report(metric, 'count', count, SO_FAR);
    if (part !== undefined) this.count(`${metric}: ${part}`);
  }
}

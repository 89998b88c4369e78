import type { Answer, ApiCall } from '../apiserver/api-call.js';
import type { CallObserver } from '../apiserver/api-client.js';
import type { WorkloadEnv } from '../workload.js';
import { SLOW_CALL_US } from './timing.js';

/** HTTP's status codes. */
const CODES: Readonly<Record<Answer['kind'], number>> = {
  ok: 200,
  'not-found': 404,
  exists: 409,
  conflict: 409,
  failed: 504,
};

/** How the API did for its callers. Counts from `begin` on. */
export class ApiRecord implements CallObserver {
  private readonly env: WorkloadEnv;
  private isCounting = false;
  private calls = 0;
  private slow = 0;
  private failed = 0;

  constructor(env: WorkloadEnv) {
    this.env = env;
  }

  begin(): void {
    this.isCounting = true;
  }

  ended({ apiserver, about }: ApiCall, answer: Answer['kind'], tookUs: number): void {
    if (about !== undefined) {
      const code = about.verb === 'POST' && answer === 'ok' ? 201 : CODES[answer];
      this.env.apiCallEnded?.({ ...about, apiserver: apiserver.index, code, tookUs });
    }
    if (!this.isCounting) return;
    this.calls++;
    if (answer === 'failed') this.failed++;
    if (tookUs > SLOW_CALL_US) this.slow++;
    this.env.observe('api_latency', 'ms', tookUs / 1000);
  }

  /** @param tookUs from a pod's creation until its status says that it runs */
  podStarted(tookUs: number): void {
    if (this.isCounting) this.env.observe('pod_start', 's', tookUs / 1e6);
  }

  report(): void {
    this.env.report('api_calls', 'count', this.calls);
    this.env.report('api_calls_failed', 'count', this.failed);
    this.env.report('api_calls_over_1s', 'count', this.slow);
  }
}

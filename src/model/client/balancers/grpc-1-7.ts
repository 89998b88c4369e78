import type { StatusCode } from '../../api/index.ts';
import { balancer, type ChannelControl, type PickableSubconnection, type PolicyEnv } from '../policy.ts';
import { pickIfReady } from './pick-results.ts';

/** Errors after which the client changes to another endpoint. Source: clientv3 3.3 retry.go. */
const SWITCH_AFTER: ReadonlySet<StatusCode> = new Set(['Unavailable', 'DeadlineExceeded', 'Internal']);

/**
 * clientv3 3.2 to 3.3.13: one connection. All endpoints are dialled; the first to be ready is pinned, the others are closed.
 *
 * An endpoint whose connection broke, or that answered with an error of `SWITCH_AFTER`, counts as unhealthy for a fixed
 * time. It is not pinned during that time, even if it is back at once, unless all endpoints are unhealthy.
 *
 * Source: etcd docs, learning/client-architecture (clientv3-grpc1.7); clientv3 3.3 health_balancer.go, retry.go.
 *
 * Model: the `grpc-1.7` balancer does not check an endpoint's health before choosing it, because simulated members do not have a
 * health service that could fail.
 */
export const grpc17 = balancer({
  name: 'grpc-1.7',
  summary: 'pins the first endpoint that connects; avoids a failed one for 5 s (clientv3 3.2 to 3.3.13)',
  phrase: 'by [the etcd 3.2 balancer]',
  explanation: 'pins the first member that responds, until it fails; up to etcd 3.3.13',
  options: {
    // clientv3's dial timeout.
    'unhealthy-time': { type: 'duration', above: '0s', default: '5s', help: 'how long a failed endpoint is avoided' },
  },
  remember: (channel, env) => new OnePinned(channel, env, env.options.unhealthyTimeUs),
  newPicker(_ready, _env, _shared, memory) {
    return {
      pick: () => pickIfReady(memory.pinned),
      ended({ endpoint, outcome }) {
        const isFailure = outcome.kind === 'error' && SWITCH_AFTER.has(outcome.code);
        // This changes the endpoint's state, which unpins it.
        if (isFailure && memory.pinned?.endpoint === endpoint) memory.channel.disconnect(endpoint);
      },
    };
  },
});

/** The state of one channel, which outlives its pickers. The channel calls `start` on first use, and then `stateChanged`. */
class OnePinned {
  pinned: PickableSubconnection | undefined = undefined;
  readonly channel: ChannelControl;
  private readonly env: PolicyEnv;
  private readonly unhealthyUs: number;
  /** When each unhealthy endpoint last failed. */
  private readonly unhealthySince = new Map<string, number>();

  constructor(channel: ChannelControl, env: PolicyEnv, unhealthyUs: number) {
    this.channel = channel;
    this.env = env;
    this.unhealthyUs = unhealthyUs;
  }

  start(): void {
    // Go starts a goroutine for each endpoint, and which of them dials first is random.
    for (const endpoint of this.env.stream('dial').shuffled(this.env.endpoints)) {
      if (this.pinned === undefined) this.channel.connect(endpoint);
    }
  }

  stateChanged(subconnection: PickableSubconnection): void {
    if (subconnection === this.pinned) {
      if (subconnection.state === 'READY') return;
      this.avoid(subconnection.endpoint);
      this.pinned = undefined;
      this.start();
      this.pinOne();
    } else if (subconnection.state === 'READY') {
      if (this.pinned === undefined) this.pinOne();
      else this.channel.disconnect(subconnection.endpoint);
    }
  }

  private avoid(endpoint: string): void {
    const hasTimer = this.unhealthySince.has(endpoint);
    this.unhealthySince.set(endpoint, this.env.nowUs);
    if (!hasTimer) this.env.after(this.unhealthyUs, () => this.forgive(endpoint));
  }

  /** Ends the time in which an endpoint is avoided, unless it has failed again. */
  private forgive(endpoint: string): void {
    const leftUs = this.unhealthySince.get(endpoint)! + this.unhealthyUs - this.env.nowUs;
    if (leftUs > 0) {
      this.env.after(leftUs, () => this.forgive(endpoint));
      return;
    }
    this.unhealthySince.delete(endpoint);
    if (this.pinned === undefined) this.pinOne();
  }

  private pinOne(): void {
    const { subconnections } = this.channel;
    const allUnhealthy = this.unhealthySince.size === subconnections.length;
    const found = subconnections.find(
      ({ state, endpoint }) => state === 'READY' && (allUnhealthy || !this.unhealthySince.has(endpoint)),
    );
    if (found === undefined) return;
    this.pinned = found;
    for (const other of subconnections) if (other !== found) this.channel.disconnect(other.endpoint);
    this.channel.renewPicker();
  }
}

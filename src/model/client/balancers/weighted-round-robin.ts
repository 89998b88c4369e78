import { balancer, type CallEnd, type PickableSubconnection, type PolicyEnv } from '../policy.ts';

const OPTIONS = {
  blackout: { type: 'duration', default: '10s', help: 'how long a member must respond before its weight counts' },
  expiry: { type: 'duration', above: '0s', default: '3m', help: 'how long a weight remains valid without an update' },
  'update-interval': { type: 'duration', min: '100ms', default: '1s', help: 'interval between weight updates' },
  'error-penalty': { type: 'number', min: 0, max: 1e6, default: 1, help: 'load added if all responses are errors' },
} as const;

/**
 * gRPC's weighted round robin: members take turns, and one that answers more calls for its load takes more of them.
 *
 * Weight = answers per second / (load + error share x penalty). A member without a weight gets the mean of the others' weights.
 *
 * Source: gRPC A58 (defaults: blackout 10 s, expiry 3 min, update 1 s, penalty 1).
 *
 * Model: etcd does not report its load, so `weighted-round-robin` estimates a member's load from the number of calls that the
 * client has in flight there. The weights therefore reflect latency rather than CPU usage. If there are no errors, a member's
 * weight is 1 / mean latency.
 */
export const weightedRoundRobin = balancer({
  name: 'weighted-round-robin',
  summary: 'round robin, weighted towards low latency and few errors (gRPC A58 with client-side load)',
  phrase: 'by [weighted round robin]',
  explanation: 'members with low latency and few errors get more requests',
  options: OPTIONS,
  remember: (_channel, env) => new Weights(env),
  newPicker(ready, env, _shared, weights) {
    weights.sawReady(ready);
    let version = weights.version;
    let next = schedule(ready, weights, env);
    return {
      pick() {
        if (version !== weights.version) {
          version = weights.version;
          next = schedule(ready, weights, env);
        }
        return { kind: 'complete', subconnection: next() };
      },
      ended: (end) => weights.ended(end),
    };
  },
});

/** One member's load report, as the client measures it. The first three fields cover the current update interval. */
interface Reports {
  answers: number;
  errors: number;
  /**
   * The sum of the calls' latencies. Divided by the interval, it is the mean number of calls in flight, which is used as the
   * load.
   */
  busyUs: number;
  weight: number;
  updatedUs: number;
  /** When the first report arrived after the member became ready or its weight expired; undefined before that. */
  reportedSinceUs: number | undefined;
}

/** The members' weights for one channel. They outlive its pickers. */
class Weights {
  /** Increases when the weights change. */
  version = 0;
  private readonly env: PolicyEnv<typeof OPTIONS>;
  private readonly members: ReadonlyMap<string, Reports>;
  private readyBefore: ReadonlySet<string> = new Set();

  constructor(env: PolicyEnv<typeof OPTIONS>) {
    this.env = env;
    const none = { answers: 0, errors: 0, busyUs: 0, weight: 0, updatedUs: 0, reportedSinceUs: undefined };
    this.members = new Map(env.endpoints.map((endpoint) => [endpoint, { ...none }]));
    env.after(env.options.updateIntervalUs, () => this.update());
  }

  /** Restarts the blackout of members that have become ready again. */
  sawReady(ready: readonly PickableSubconnection[]): void {
    const names = new Set(ready.map(({ endpoint }) => endpoint));
    for (const name of names) if (!this.readyBefore.has(name)) this.members.get(name)!.reportedSinceUs = undefined;
    this.readyBefore = names;
  }

  ended({ endpoint, placedUs, outcome }: CallEnd): void {
    const reports = this.members.get(endpoint)!;
    reports.answers++;
    if (outcome.kind === 'error') reports.errors++;
    reports.busyUs += this.env.nowUs - placedUs;
  }

  /** @returns 0 if the member has no valid weight */
  weight(endpoint: string): number {
    const { nowUs, options } = this.env;
    const reports = this.members.get(endpoint)!;
    if (nowUs - reports.updatedUs >= options.expiryUs) reports.reportedSinceUs = undefined;
    const { reportedSinceUs, weight } = reports;
    return reportedSinceUs === undefined || nowUs - reportedSinceUs < options.blackoutUs ? 0 : weight;
  }

  private update(): void {
    const { nowUs, options } = this.env;
    const { updateIntervalUs, errorPenalty } = options;
    for (const reports of this.members.values()) {
      const { answers, errors, busyUs } = reports;
      if (answers === 0) continue;
      const load = busyUs / updateIntervalUs + (errors / answers) * errorPenalty;
      reports.reportedSinceUs ??= nowUs;
      reports.updatedUs = nowUs;
      reports.weight = (answers * 1e6) / updateIntervalUs / Math.max(load, 1e-9);
      reports.answers = 0;
      reports.errors = 0;
      reports.busyUs = 0;
    }
    this.version++;
    this.env.after(updateIntervalUs, () => this.update());
  }
}

/** Earliest deadline first: each member's period is 1 / weight, and its first deadline is random within one period. */
function schedule(
  ready: readonly PickableSubconnection[],
  weights: Weights,
  env: PolicyEnv<typeof OPTIONS>,
): () => PickableSubconnection {
  const draws = env.stream('deadlines');
  const own = ready.map(({ endpoint }) => weights.weight(endpoint));
  const known = own.filter((weight) => weight > 0);
  const mean = known.reduce((sum, weight) => sum + weight, 0) / known.length;
  // A58: with fewer than two known weights, all members have the same weight.
  const periods = own.map((weight) => (known.length < 2 ? 1 : 1 / (weight > 0 ? weight : mean)));
  const deadlines = periods.map((period) => period * draws.uniform());
  return () => {
    let first = 0;
    for (let i = 1; i < deadlines.length; i++) if (deadlines[i]! < deadlines[first]!) first = i;
    deadlines[first]! += periods[first]!;
    return ready[first]!;
  };
}

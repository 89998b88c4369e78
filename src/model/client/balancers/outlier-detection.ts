import { optionValues } from '../../../engine/index.ts';
import {
  balancer,
  type ChannelControl,
  type ChannelMemory,
  type PickableSubconnection,
  type PickerPolicy,
  type PolicyEnv,
  type ReadySubconnections,
} from '../policy.ts';

const OPTIONS = {
  interval: { type: 'duration', above: '0s', default: '10s', help: 'interval between ejection sweeps' },
  'base-ejection': { type: 'duration', above: '0s', default: '30s', help: 'how long the first ejection lasts' },
  'max-ejection': { type: 'duration', above: '0s', default: '5m', help: 'maximum duration of an ejection' },
  'max-ejected': {
    type: 'ratio',
    default: 0.1,
    help: 'no further member is ejected once this fraction of them has been',
  },
  // The default in gRPC's proposal A50 is 5.
  'minimum-hosts': {
    type: 'whole-number',
    min: 1,
    max: 1000,
    default: 3,
    help: 'how many members must have enough calls before outliers are detected',
  },
  // A50's defaults are 50 for ejection by failure percentage, and 100 for ejection by success rate.
  'request-volume': { type: 'whole-number', min: 1, max: 1e6, default: 10, help: 'calls needed to assess a member' },
  'failure-threshold': { type: 'ratio', default: 0.85, help: 'failure ratio above which a member is ejected' },
  'deviation-factor': {
    type: 'number',
    min: 0,
    max: 100,
    default: 1.9,
    help: 'how many standard deviations below the mean success rate a member is ejected',
  },
} as const;

/**
 * gRPC's outlier detection around another policy: a member that fails much more than the others is ejected for a while.
 *
 * At each interval, members with too many failures are ejected, and members with a success rate far below the mean. An ejection
 * lasts `base-ejection` times the number of recent ejections.
 *
 * Source: gRPC A50. Its defaults ask for five members and 50 or 100 calls per interval, which no etcd client sees; here they are
 * 3 members and 10 calls. Among three members, none can be 1.9 deviations below the mean (the most is 1.42), so only the share of
 * failures counts.
 *
 * @param children the policies that it may wrap
 */
export function outlierDetectionAround(children: readonly PickerPolicy[]) {
  return balancer({
    name: 'outlier-detection',
    summary: 'wraps another policy, and ejects members that fail far more often than the rest (gRPC A50)',
    phrase: 'by [outlier detection]',
    explanation: 'ejects a member for a while if it fails far more often than the others',
    options: {
      child: {
        type: 'one-of',
        words: children.map(({ name }) => name),
        default: 'round-robin',
        help: 'the wrapped policy, with its default options',
      },
      ...OPTIONS,
    },
    shared(env): Child {
      const policy = children.find(({ name }) => name === env.options.child)!;
      return { policy, shared: policy.shared?.(childEnv(env, policy)) };
    },
    remember: (channel, env, child) => new OutlierDetection(channel, env, child),
    newPicker(ready, env, { policy, shared }, detection) {
      const picker = policy.newPicker(
        detection.withoutEjected(ready),
        childEnv(env, policy),
        shared,
        detection.childMemory,
      );
      return {
        pick: (call) => picker.pick(call),
        ended(end) {
          detection.count(end.endpoint, end.outcome.kind !== 'error');
          picker.ended?.(end);
        },
      };
    },
  });
}

/** The wrapped policy, and the state that it shares among all channels of a program. */
interface Child {
  readonly policy: PickerPolicy;
  readonly shared: unknown;
}

/** The wrapped policy's environment, which has the defaults of that policy's options. */
function childEnv(env: PolicyEnv<never>, { options = {} }: PickerPolicy): PolicyEnv {
  const inner: PolicyEnv = Object.create(env, { options: { value: optionValues(options, {}) } });
  return inner;
}

interface MemberStats {
  readonly endpoint: string;
  successes: number;
  failures: number;
  /** When the member was ejected; undefined if it is not ejected now. */
  ejectedUs: number | undefined;
  /** Number of recent ejections. */
  multiplier: number;
}

/** The state of one channel, which outlives its pickers: the call counts of this interval, and the ejections. */
class OutlierDetection implements ChannelMemory {
  readonly childMemory: (object & ChannelMemory) | undefined;
  readonly start?: () => void;
  private readonly channel: ChannelControl;
  private readonly env: PolicyEnv<typeof OPTIONS>;
  private readonly members: readonly MemberStats[];

  constructor(channel: ChannelControl, env: PolicyEnv<typeof OPTIONS>, { policy, shared }: Child) {
    this.channel = channel;
    this.env = env;
    const untried = { successes: 0, failures: 0, ejectedUs: undefined, multiplier: 0 };
    this.members = env.endpoints.map((endpoint) => ({ endpoint, ...untried }));
    const memory: ChannelMemory | undefined = policy.remember?.(channel, childEnv(env, policy), shared);
    this.childMemory = memory;
    if (memory?.start !== undefined) this.start = () => memory.start!();
    this.scheduleSweep();
  }

  stateChanged(subconnection: PickableSubconnection): void {
    this.childMemory?.stateChanged?.(subconnection);
  }

  /** The subconnections to members that are not ejected, or all if every member is. */
  withoutEjected(ready: ReadySubconnections): ReadySubconnections {
    const ejected = this.ejected();
    const [first, ...others] = ready.filter(({ endpoint }) => !ejected.includes(endpoint));
    return first === undefined ? ready : [first, ...others];
  }

  count(endpoint: string, isSuccess: boolean): void {
    const member = this.members.find((each) => each.endpoint === endpoint)!;
    if (isSuccess) member.successes++;
    else member.failures++;
  }

  private ejected(): string[] {
    return this.members.filter(({ ejectedUs }) => ejectedUs !== undefined).map(({ endpoint }) => endpoint);
  }

  private scheduleSweep(): void {
    this.env.after(this.env.options.intervalUs, () => {
      this.sweep();
      this.scheduleSweep();
    });
  }

  /** Ejects the outliers of the past interval, resets the counts, and ends the ejections whose time is up. */
  private sweep(): void {
    const { options, nowUs } = this.env;
    const before = this.ejected().join();
    const judged = this.members.filter(({ successes, failures }) => successes + failures >= options.requestVolume);
    if (judged.length >= options.minimumHosts) {
      this.ejectBySuccessRate(judged);
      for (const member of judged) if (1 - successRate(member) > options.failureThreshold) this.eject(member);
    }
    for (const member of this.members) {
      member.successes = 0;
      member.failures = 0;
      const ejectionDurationUs = Math.min(
        options.baseEjectionUs * member.multiplier,
        Math.max(options.baseEjectionUs, options.maxEjectionUs),
      );
      if (member.ejectedUs === undefined) member.multiplier = Math.max(0, member.multiplier - 1);
      else if (nowUs >= member.ejectedUs + ejectionDurationUs) member.ejectedUs = undefined;
    }
    if (this.ejected().join() !== before) this.channel.renewPicker();
  }

  private ejectBySuccessRate(judged: readonly MemberStats[]): void {
    const rates = judged.map(successRate);
    const mean = rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
    const variance = rates.reduce((sum, rate) => sum + (rate - mean) * (rate - mean), 0) / rates.length;
    const minSuccessRate = mean - Math.sqrt(variance) * this.env.options.deviationFactor;
    for (const member of judged) if (successRate(member) < minSuccessRate) this.eject(member);
  }

  private eject(member: MemberStats): void {
    // As in grpc-go, the limit applies to the share before this ejection: at 50 %, two of three members may go.
    const isTooMany = this.ejected().length / this.members.length >= this.env.options.maxEjected;
    if (member.ejectedUs !== undefined || isTooMany) return;
    member.ejectedUs = this.env.nowUs;
    member.multiplier++;
  }
}

function successRate({ successes, failures }: MemberStats): number {
  return successes / (successes + failures);
}

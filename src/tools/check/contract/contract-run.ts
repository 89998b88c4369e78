/*
 * One *contract run* of `etcdsim check --balancer`: clients use a balancer (the *policy*) against fake members, which fail
 * and recover as a *plan* says.
 *
 * A `Guard` wraps the policy, and throws a PlugInError when a rule is broken. This file checks four rules itself: no call stays
 * queued while a member is up (B6), calls and watches recover after the last fault (B7, B14), and status is polled at most once
 * a second (B12).
 */

import { Cpu, Program, Simulator } from '../../../engine/index.ts';
import { Guard, guardedBalancer, PlugInError, type RuleId, type Watchdog } from '../../../host/plug-ins/index.ts';
import { type ClientConfig, ClientProgram, type EtcdClient, type PickerPolicy } from '../../../model/client/index.ts';
import { clientRelease } from '../../../model/client/release.ts';
import { NETEM_OFF, Network } from '../../../model/network/index.ts';
import { DEFAULT_VERSION } from '../../../scenario/cluster.ts';
import { type Health, StandInMembers } from './stand-in-members.ts';

/** A change of a member's state, at a given time. */
export interface MemberChange {
  readonly atSec: number;
  readonly member: string;
  readonly becomes: Health | 'leader';
}

export interface Plan {
  readonly name: string;
  readonly members: readonly string[];
  readonly memberChanges: readonly MemberChange[];
}

export interface ContractRunOptions {
  readonly policy: PickerPolicy;
  readonly options: Readonly<Record<string, unknown>>;
  readonly plan: Plan;
  readonly seed: string;
  /** Lets another thread notice a policy that never returns. */
  readonly watchdog?: Watchdog | undefined;
}

/** How a policy broke a rule. */
export interface RuleViolation {
  readonly rule: RuleId;
  /** What it did, and when. */
  readonly text: string;
}

export interface ContractRun {
  readonly violation: RuleViolation | undefined;
  /** The result of every pick, in order, to check that the policy is deterministic. */
  readonly picks: string;
}

const CLIENTS = 2;
const CALL_EVERY_US = 25_000;
const TIMEOUT_US = 20_000_000;
/** This long after the last event, a calm period begins, in which every call must succeed. */
const RECOVERY_US = 30_000_000;
const CALM_US = 5_000_000;

/** etcd's defaults, except that calls end after 20 s and that keepalive notices dead connections. */
const CLIENT: Omit<ClientConfig, 'balancer'> = {
  release: clientRelease(DEFAULT_VERSION),
  requestTimeoutUs: TIMEOUT_US,
  tlsRoundTrips: 0,
  retry: { attempts: 100, backoffUs: 25_000, jitterRatio: 0.1 },
  loopCpuUs: 0,
  callCpuUs: 0,
  eventCpuUs: 0,
  connectCpu: { kind: 'constant', valueUs: 200 },
  dialTimeoutUs: 20_000_000,
  keepaliveTimeUs: 10_000_000,
  keepaliveTimeoutUs: 3_000_000,
};

/** Two clients use the policy while members fail and recover. Ends when it breaks a rule (B1, ...) of docs/studies/balancers.md. */
export function runContract({ policy, options, plan, seed, watchdog }: ContractRunOptions): ContractRun {
  // Build the members, and a client program whose picks and status polls are recorded.
  const simulator = new Simulator(seed);
  const network = new Network(simulator, {
    baseLatency: { kind: 'constant', valueUs: 500 },
    zoneLatencyUs: {},
    links: {},
  });
  for (const name of ['client', ...plan.members]) network.addHost({ name, egress: NETEM_OFF });
  const members = new StandInMembers(simulator, network, plan.members);
  const picks: string[] = [];
  const pollCounts = new Map<string, number>();
  const guard = new Guard({ isBalancer: true, file: policy.name, nowUs: () => simulator.nowUs, watchdog });
  const guarded = guardedBalancer(policy, guard, {
    asked: (endpoint) => pollCounts.set(endpoint, (pollCounts.get(endpoint) ?? 0) + 1),
    picked: (_call, result) => picks.push(result.kind === 'complete' ? result.subconnection.endpoint : result.kind),
  });
  const program = new ClientProgram({
    name: 'trial',
    simulator,
    network,
    host: 'client',
    program: new Program(new Cpu(simulator, 4)),
    endpoints: plan.members.map((name) => ({ name, host: name })),
    config: { ...CLIENT, balancer: { name: policy.name, options } },
    policyNamed: () => guarded,
  });

  // Run the plan, a time for recovery and the calm period, and then check the rules.
  const lastEventSec = Math.max(0, ...plan.memberChanges.map(({ atSec }) => atSec));
  const calmFromUs = lastEventSec * 1_000_000 + RECOVERY_US;
  const endUs = calmFromUs + CALM_US;
  const traffic = new Traffic(simulator, members, guard, { calmFromUs, lastCallUs: endUs - 1_000_000 });
  try {
    for (const { atSec, member, becomes } of plan.memberChanges) {
      const happen = () => (becomes === 'leader' ? members.moveLeader(member) : members.change(member, becomes));
      simulator.scheduleAt(atSec * 1_000_000, happen, undefined);
    }
    for (let i = 0; i < CLIENTS; i++) traffic.start(program.newClient(`client${i + 1}`), i);
    simulator.run(endUs);
    traffic.judge();
    for (const [endpoint, count] of pollCounts) {
      if (count > endUs / 1e6 + 5) {
        guard.fail('B12', `${endpoint} was polled ${count} times in ${endUs / 1e6} s`);
      }
    }
    return { violation: undefined, picks: picks.join(' ') };
  } catch (error) {
    if (!(error instanceof PlugInError)) throw error;
    const { rule, text } = error;
    return { violation: { rule, text: `${text}, ${plan.name}` }, picks: picks.join(' ') };
  }
}

/** Reads and writes at a steady rate, and one watch per client. */
class Traffic {
  private readonly simulator: Simulator;
  private readonly members: StandInMembers;
  private readonly guard: Guard;
  private readonly calmFromUs: number;
  private readonly lastCallUs: number;
  /** The keys of the calls that were sent in the calm period, and have not succeeded yet. */
  private readonly pendingCalmKeys = new Set<string>();
  private readonly watchedKeys: string[] = [];
  private calls = 0;

  constructor(
    simulator: Simulator,
    members: StandInMembers,
    guard: Guard,
    { calmFromUs, lastCallUs }: { readonly calmFromUs: number; readonly lastCallUs: number },
  ) {
    this.simulator = simulator;
    this.members = members;
    this.guard = guard;
    this.calmFromUs = calmFromUs;
    this.lastCallUs = lastCallUs;
  }

  start(client: EtcdClient, clientIndex: number): void {
    const { simulator } = this;
    const key = `watched by ${client.name}`;
    this.watchedKeys.push(key);
    client.watch({ key }, { events: () => {} });
    const next = (): void => {
      if (simulator.nowUs > this.lastCallUs) return;
      this.call(client);
      simulator.schedule(CALL_EVERY_US, next, undefined);
    };
    simulator.schedule(clientIndex * 1000, next, undefined);
  }

  /** To be called at the end, when all calls of the last seconds must have succeeded and all watches must be open. */
  judge(): void {
    const [open] = this.pendingCalmKeys;
    if (open !== undefined) {
      this.guard.fail('B7', 'a call sent 30 s after the last fault has no response after a second');
    }
    const gone = this.watchedKeys.find((key) => !this.members.isWatched(key));
    if (gone !== undefined) this.guard.fail('B14', `no member has a watch of the key "${gone}"`);
  }

  private call(client: EtcdClient): void {
    const { simulator } = this;
    const sequence = this.calls++;
    const key = `key${sequence}`;
    const startUs = simulator.nowUs;
    const calm = startUs >= this.calmFromUs;
    if (calm) this.pendingCalmKeys.add(key);
    const request =
      sequence % 2 === 0 ? ({ kind: 'range', key } as const) : ({ kind: 'put', key, value: VALUE } as const);
    client.request(request, (outcome) => {
      if (outcome.kind !== 'error') {
        this.pendingCalmKeys.delete(key);
        return;
      }
      if (calm) {
        this.guard.fail('B7', `${outcome.text} for a call sent 30 s after the last fault`);
      }
      const neverArrived = outcome.code === 'DeadlineExceeded' && !this.members.arrived.has(key);
      if (neverArrived && this.members.isAnyUpSince(startUs)) {
        this.guard.fail('B6', `a call sent at ${startUs / 1000} ms reached no member`);
      }
    });
  }
}

const VALUE = { sizeBytes: 100, text: 'v' } as const;

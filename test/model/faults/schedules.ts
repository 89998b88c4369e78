import type { Stream } from '../../../src/engine/index.ts';
import type { Member } from '../../../src/model/etcd/index.ts';
import { type Fault, type FaultConfig, faults, scheduleFaults } from '../../../src/model/faults/index.ts';
import type { TestCluster } from '../etcd/cluster-fixture.ts';

/** The latest injection time and the longest fault duration in a schedule. */
const LAST_INJECTION_US = 3_000_000;
const MAX_US = 2_000_000;
export const SCHEDULE_US = LAST_INJECTION_US + MAX_US + 1;

/** These faults do not end, or need a workload that these tests do not run. */
const OTHERS = ['stop', 'change-members', 'overload'];
export const reversibleFaults = faults.filter(({ name, isMomentary }) => !isMomentary && !OTHERS.includes(name));

const LINKS = { peer: [undefined, undefined, 'm1', 'm2'], direction: ['both', 'in', 'out'] };

/** Values to draw from, as a scenario gives them. A fault that is not listed has no options that matter here. */
const OPTIONS: Readonly<Record<string, Readonly<Record<string, readonly unknown[]>>>> = {
  partition: { from: ['peers', 'clients', 'all'], direction: ['both', 'in', 'out'] },
  'cut-link': { peer: ['m1', 'm2', 'm3'], direction: ['both', 'in', 'out'] },
  'message-loss': { ratio: [0.1, 0.5] },
  'message-duplication': { ratio: [0.1, 0.5], delay: ['10ms', '200ms'] },
  'message-reordering': { ratio: [0.1, 0.5], delay: ['10ms', '200ms'] },
  'slow-disk': { factor: [1, 5], extra: ['0ms', '20ms', '200ms'] },
  'cpu-limit': { cores: [0.05, 0.5, 1.5] },
  'clock-drift': { rate: [0.5, 0.9, 1.1, 1.5, 3] },
  'clock-jump': { by: ['1h', '8760h'] },
  'egress-delay': { delay: ['5ms', '50ms', '300ms'], jitter: ['0ms', '5ms'], ...LINKS },
  'packet-loss': { ratio: [0.01, 0.2], ...LINKS },
};

export function randomSchedule(draws: Stream): FaultConfig[] {
  // Use few fault kinds and few members, so that faults overlap.
  const kinds = Array.from({ length: 1 + draws.below(2) }, () => draws.pickFrom(reversibleFaults).name);
  if (draws.below(2) === 0) kinds.push('crash');
  return Array.from({ length: 2 + draws.below(7) }, () => {
    const action = draws.pickFrom(kinds);
    const options = Object.entries(OPTIONS[action] ?? {}).map(([name, values]) => [name, draws.pickFrom(values)]);
    return {
      action,
      atUs: draws.below(LAST_INJECTION_US),
      everyUs: draws.below(4) === 0 ? 200_000 + draws.below(1_000_000) : 0,
      forUs: 1 + draws.below(MAX_US),
      target: draws.pickFrom(['m1', 'm2', 'm2', 'leader', 'follower']),
      options: Object.fromEntries(options.filter(([, value]) => value !== undefined)) as Record<string, unknown>,
    };
  });
}

export interface Injection {
  readonly action: string;
  readonly target: Member;
  /** The parsed options, as passed to the fault. */
  readonly options: Readonly<Record<string, unknown>>;
}

/**
 * Injects a schedule's faults from now on; repeated ones stop at `LAST_INJECTION_US`.
 *
 * @returns a live set of the active injections, in the order in which they began
 */
export function injectAll({ cluster }: TestCluster, schedule: readonly FaultConfig[]): ReadonlySet<Injection> {
  const { simulator, network, members, clientHosts } = cluster;
  const untilUs = simulator.nowUs + LAST_INJECTION_US;
  const active = new Set<Injection>();
  const watched = (name: string): Fault => {
    const fault = reversibleFaults.find((each) => each.name === name)!;
    return {
      ...fault,
      inject(env, target, options) {
        const end = simulator.nowUs > untilUs ? undefined : fault.inject(env, target, options);
        if (end === undefined) return undefined;
        const injection = { action: name, target, options };
        active.add(injection);
        return () => {
          active.delete(injection);
          end();
        };
      },
    };
  };
  const env = { simulator, network, members, clientHosts };
  scheduleFaults(schedule, { env, faultNamed: watched, publish: undefined });
  return active;
}

function hostsOf({ members, clientHosts }: TestCluster['cluster']): readonly string[] {
  return [...new Set([...members.map(({ address }) => address.host), ...clientHosts])];
}

function largest(injections: readonly Injection[], option: string, otherwise: number): number {
  return injections.length === 0 ? otherwise : Math.max(...injections.map(({ options }) => options[option] as number));
}

/** Everything that faults can change. */
export function stateOf({ cluster }: TestCluster) {
  const { members, network } = cluster;
  const hosts = hostsOf(cluster);
  return {
    members: members.map(({ name, up, condition }) => ({ name, up, condition })),
    egress: hosts.map((host) => network.egress(host)),
    links: hosts.map((from) => hosts.map((to) => network.link(from, to))),
    blocked: hosts.flatMap((from) => hosts.filter((to) => network.isBlocked(from, to)).map((to) => `${from}->${to}`)),
  };
}

/**
 * Computes the expected cluster state from the active injections alone. If two injections overlap, the worse value applies.
 *
 * @param quiet the state without faults
 */
export function stateUnder(injections: ReadonlySet<Injection>, test: TestCluster, quiet: ReturnType<typeof stateOf>) {
  const { members, clientHosts } = test.cluster;
  const hosts = hostsOf(test.cluster);
  const onMember = (member: Member, ...actions: string[]): Injection[] =>
    [...injections].filter(({ target, action }) => target === member && actions.includes(action));
  const worst = (member: Member, action: string, option: string, otherwise: number): number => {
    const withoutPeer = onMember(member, action).filter(({ options }) => options['peer'] === undefined);
    return largest(withoutPeer, option, otherwise);
  };
  const onLink = (from: string, to: string, action: string): Injection[] =>
    [...injections].filter(({ target: { name }, options: { peer, direction }, ...injection }) => {
      const isOutgoing = name === from && peer === to && direction !== 'in';
      const isIncoming = name === to && peer === from && direction !== 'out';
      return injection.action === action && (isOutgoing || isIncoming);
    });
  const blocked = new Set<string>();
  for (const { action, target, options } of injections) {
    const { host } = target.address;
    const peers = members.map(({ address }) => address.host).filter((other) => other !== host);
    const others = { peers, clients: clientHosts, all: [...peers, ...clientHosts] }[String(options['from'])];
    const peer = members.find(({ name }) => name === options['peer'])?.address.host;
    for (const other of action === 'partition' ? others! : action === 'cut-link' ? [peer!] : []) {
      if (options['direction'] !== 'in') blocked.add(`${host}->${other}`);
      if (options['direction'] !== 'out') blocked.add(`${other}->${host}`);
    }
  }
  return {
    members: members.map((member) => {
      const rates = onMember(member, 'clock-drift').map(({ options }) => options['rate'] as number);
      const isDown = onMember(member, 'crash', 'torn-write', 'power-off').length > 0;
      return {
        name: member.name,
        // A process needs a moment to start, and a process with a failing disk exits at its next write, whenever that is.
        up: !isDown && member.up,
        condition: {
          isDown,
          isShutDown: false,
          diskFails: onMember(member, 'failing-disk').length > 0,
          isPaused: onMember(member, 'pause').length > 0,
          fsyncFactor: worst(member, 'slow-disk', 'factor', 1),
          fsyncExtraUs: worst(member, 'slow-disk', 'extraUs', 0),
          cpuLimitCores: Math.min(...onMember(member, 'cpu-limit').map(({ options }) => options['cores'] as number)),
          ignoresQuota: false,
          keepsLog: false,
          holdsElections: false,
          distrustsCertificates: worst(member, 'clock-jump', 'byUs', 0) > 3600e6,
          clockRate: rates.sort((a, b) => Math.max(b, 1 / b) - Math.max(a, 1 / a))[0] ?? 1,
          messageLossRatio: worst(member, 'message-loss', 'ratio', 0),
          messageCopyRatio: worst(member, 'message-duplication', 'ratio', 0),
          messageCopyDelayUs: worst(member, 'message-duplication', 'delayUs', 0),
          messageLateRatio: worst(member, 'message-reordering', 'ratio', 0),
          messageLateDelayUs: worst(member, 'message-reordering', 'delayUs', 0),
          order: undefined,
        },
      };
    }),
    egress: hosts.map((host, i) => {
      const member = members.find(({ address }) => address.host === host);
      const own = quiet.egress[i]!;
      if (member === undefined) return own;
      return {
        ...own,
        delayUs: worst(member, 'egress-delay', 'delayUs', own.delayUs),
        jitterUs: worst(member, 'egress-delay', 'jitterUs', own.jitterUs),
        lossRatio: worst(member, 'packet-loss', 'ratio', own.lossRatio),
      };
    }),
    links: hosts.map((from, i) =>
      hosts.map((to, j) => {
        const own = quiet.links[i]![j]!;
        return {
          ...own,
          delayUs: largest(onLink(from, to, 'egress-delay'), 'delayUs', own.delayUs),
          jitterUs: largest(onLink(from, to, 'egress-delay'), 'jitterUs', own.jitterUs),
          lossRatio: largest(onLink(from, to, 'packet-loss'), 'ratio', own.lossRatio),
        };
      }),
    ),
    blocked: hosts.flatMap((from) => hosts.map((to) => `${from}->${to}`).filter((pair) => blocked.has(pair))),
  };
}

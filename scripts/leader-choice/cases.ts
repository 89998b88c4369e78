/*
 * Draws the cases on which scripts/leader-choice.ts compares the default forecaster with plain pick leader, and scores them.
 *
 * A *case* is a scenario without a balancer. Its *traits* are the drawn choices that describe it, such as its placement of members.
 */

import type { RunResult, Stream } from '../../src/index.ts';
import type { Library } from '../built-library.ts';

export interface CaseTraits {
  readonly members: number;
  readonly placement: keyof typeof PLACEMENTS;
  readonly clients: number;
  readonly workload: keyof typeof WORKLOADS;
  readonly timing: keyof typeof TIMINGS;
  /** `trouble` and `target` are empty if there is no fault. */
  readonly trouble: keyof typeof TROUBLES | '';
  readonly target: string;
}

/** The parts of a scenario that scoring needs. */
export interface CaseScenario {
  readonly name: string;
  readonly workload: { readonly kind: string };
  readonly client?: object;
}

export interface DrawnCase {
  readonly scenario: CaseScenario;
  readonly traits: CaseTraits;
}

/** Picks one of its arguments at random. */
type Draw = <const Value>(...values: Value[]) => Value;

interface Placement {
  /** The zone of each host. */
  readonly of: Record<string, string>;
  /** The zones in which a client may be. */
  readonly clientZones: readonly string[];
  readonly rtt: string | object;
  /** The egress delay of all members. */
  readonly delayMs?: number;
}

const REGIONS = [
  ...['us-east-1', 'us-west-1', 'us-west-2', 'eu-west-1', 'eu-central-1'],
  ...['ap-northeast-1', 'ap-southeast-1', 'ap-southeast-2', 'sa-east-1'],
];

const PLACEMENTS = {
  'equal delays': (draw, members) => ({
    ...inZones(members, ['a']),
    rtt: '0ms',
    delayMs: draw(0, 5, 15, 30, 45, 100),
  }),
  'three zones'(draw, members) {
    const rtt = (): string => draw('1ms', '2ms', '5ms');
    return { ...inZones(members, ['a', 'b', 'c']), rtt: { a: { b: rtt(), c: rtt() }, b: { c: rtt() } } };
  },
  'one remote site'(draw, members) {
    const far = draw('10ms', '20ms', '60ms', '150ms');
    const zones = draw(['a', 'b', 'far'], ['a', 'far', 'b'], ['a', 'far', 'far']);
    return { ...inZones(members, zones), rtt: { a: { b: '1ms', far }, b: { far } } };
  },
  regions(draw, members) {
    const regions: string[] = [];
    const count = Math.min(members.length, draw(3, 5));
    while (regions.length <= count) regions.push(draw(...REGIONS.filter((region) => !regions.includes(region))));
    // The last region has no member.
    return { ...inZones(members, regions.slice(0, count)), clientZones: regions, rtt: 'aws-regions' };
  },
} satisfies Record<string, (draw: Draw, members: readonly string[]) => Placement>;

function inZones(members: readonly string[], zones: readonly string[]): Pick<Placement, 'of' | 'clientZones'> {
  const of = Object.fromEntries(members.map((member, i) => [member, zones[i % zones.length]!]));
  return { of, clientZones: [...new Set(zones)] };
}

const TIMINGS = {
  none: () => undefined,
  passing: (draw) => ({ for: draw('3s', '10s', '20s', '60s') }),
  lasting: () => ({}),
  recurring: (draw) => ({ for: draw('5s', '10s', '25s'), every: draw('33s', '62s', '121s') }),
} satisfies Record<string, (draw: Draw) => object | undefined>;

const TROUBLES = {
  delay: (draw, delayMs) => ({ action: 'egress-delay', delay: `${delayMs + draw(60, 150, 300, 600)}ms` }),
  'slow disk': (draw) => ({ action: 'slow-disk', extra: draw('100ms', '300ms') }),
  'packet loss': (draw) => ({ action: 'packet-loss', ratio: draw('5%', '15%') }),
} satisfies Record<string, (draw: Draw, delayMs: number) => object>;

const WORKLOADS = {
  requests: {
    workload: { kind: 'open-loop', operations: { put: 1, lget: 1 }, 'value-size': '700B', rate: '12/s' },
    client: { 'request-timeout': '5s' },
    stop: { after: '5m' },
  },
  start: { workload: { kind: 'kube-apiserver-init', version: '1.34' }, stop: { after: '20m' } },
};

/** @param stream the source of all random choices */
export function drawCase(name: string, stream: Stream): DrawnCase {
  const draw: Draw = (...values) => stream.pickFrom(values);
  const traits = {
    members: draw(3, 3, 5, 7),
    placement: draw('equal delays', 'three zones', 'one remote site', 'one remote site', 'regions', 'regions'),
    clients: draw(1, 1, 2, 3),
    workload: draw(...Array<'requests'>(7).fill('requests'), 'start'),
    timing: draw('none', 'passing', 'passing', 'lasting', 'recurring', 'recurring'),
    trouble: draw('delay', 'delay', 'delay', 'slow disk', 'packet loss'),
    target: draw('first leader', 'first leader', 'first leader', 'each leader', 'follower'),
  };

  // Place the members, the clients and the first leader.
  const members = Array.from({ length: traits.members }, (_, i) => `m${i + 1}`);
  const { of, clientZones, rtt, delayMs = 0 }: Placement = PLACEMENTS[traits.placement](draw, members);
  for (let i = 1; i <= traits.clients; i++) of[`client${i}`] = draw(...clientZones);
  const leader = draw(...members);

  // The fault begins at any point in the scrape interval.
  const timing = TIMINGS[traits.timing](draw);
  const follower = draw(...members.filter((member) => member !== leader));
  const target = { 'first leader': leader, 'each leader': 'leader', follower }[traits.target];
  const at = `${2000 + 100 * stream.below(traits.workload === 'start' ? 60 : 400)}ms`;
  const faults = timing === undefined ? [] : [{ at, target, ...TROUBLES[traits.trouble](draw, delayMs), ...timing }];

  const scenario = {
    name,
    cluster: { members: traits.members, version: draw('3.5', '3.6', '3.7'), leader, apiservers: traits.clients },
    network: { zones: { rtt, of }, members: { egress: { delay: `${delayMs}ms` } } },
    ...WORKLOADS[traits.workload],
    faults,
  };
  return { scenario, traits: timing === undefined ? { ...traits, trouble: '', target: '' } : traits };
}

export interface Replications {
  readonly replications: number;
  /** The number of the first replication. */
  readonly first?: number;
}

/** Means over the replications. */
export interface CaseScore {
  /** The start-up time in seconds, or else the mean latency of all requests in ms, including those that failed. */
  readonly score: number;
  readonly errors: number;
  readonly transfers: number;
}

/** Runs a case with one balancer. */
export function scoreCase(
  { parseScenario, runScenario }: Library,
  scenario: CaseScenario,
  { balancer, replications, first = 0 }: Replications & { readonly balancer: string },
): CaseScore {
  const parsed = parseScenario(JSON.stringify({ ...scenario, client: { ...scenario.client, balancer } }));
  const runs = Array.from({ length: replications }, (_, i) => runScenario(parsed, { replication: first + i }).result);
  const mean = (read: (run: RunResult) => number): number =>
    runs.reduce((sum, run) => sum + read(run), 0) / runs.length;
  const meanOf = (metric: string): number => mean(({ metrics }) => metrics[metric]?.value ?? 0);
  // If start-up did not finish, use the length of the run.
  const startSec = ({ metrics }: RunResult): number => metrics.total?.value ?? parsed.settings.stop.afterUs / 1e6;
  return {
    score: scenario.workload.kind === 'open-loop' ? meanOf('wait_mean') : mean(startSec),
    errors: meanOf('errors'),
    transfers: meanOf('forecast_moves'),
  };
}

import type { Arbitrary } from 'fast-check';
import * as fc from 'fast-check';
import type { OptionDeclarations, OptionType } from '../../src/engine/index.ts';
import { balancers } from '../../src/model/client/balancers/index.ts';
import { faults } from '../../src/model/faults/index.ts';
import { workloads } from '../../src/model/workload/index.ts';
import { CPU, RAFT } from '../../src/scenario/cluster.ts';
import { parseScenario } from '../../src/scenario/index.ts';

/*
 * Generates valid scenarios that run in under a second. Workloads, faults and options come from their declarations, so new ones are
 * covered without a change here.
 */

export type Written = Readonly<Record<string, unknown>>;

export interface WrittenMember {
  readonly name: string;
  readonly zone?: string;
  readonly spare?: boolean;
}

export interface WrittenScenario extends Written {
  readonly cluster: Written & { readonly members: readonly WrittenMember[] };
  readonly workload: Written & { readonly kind: string };
  readonly faults: readonly Written[];
  readonly stop: { readonly after: string };
}

export const ZONES = ['east', 'north', 'west'] as const;
export const NAMES = ['m1', 'm2', 'm3', 'm4', 'm5'] as const;

/** A recording to save in the same folder as the scenario. */
export const RECORDING = {
  name: 'recording.jsonl',
  text: [
    { t0: 0, t1: 0.001, c: 1, m: 'Dial' },
    ...[0.1, 1.5, 3].map((t0) => ({ t0, t1: t0 + 0.01, c: 1, m: 'Range', key: '/a' })),
  ]
    .map((record) => `${JSON.stringify(record)}\n`)
    .join(''),
};

const oneOf = fc.constantFrom;

/** Small values and edge cases, by the type of an option. */
export const VALUES: Readonly<Partial<Record<OptionType['type'], readonly unknown[]>>> = {
  duration: ['1s', '0s', '50ms', '300ms', '2s', '5s'],
  size: ['100B', '1B', '10kB', '200kB'],
  rate: ['2/s', '1/min', '10/s'],
  ratio: ['5%', '0%', '50%', '100%'],
  number: [1, 0.5, 3],
  'whole-number': [1, 0, 2, 3],
  flag: [false, true],
};

function anyValue(type: OptionType, members: readonly string[]): Arbitrary<unknown> | undefined {
  switch (type.type) {
    case 'one-of':
    case 'weights':
      return oneOf(...type.words);
    case 'member':
      return oneOf(...members);
    case 'map':
      return someOptions(type.of, members);
    case 'list': {
      const element = anyValue(type.of, members);
      return element && fc.uniqueArray(element, { minLength: 1, maxLength: 3 });
    }
    case 'derived':
      return anyValue(type.of, members);
    case 'any-of':
      return anyValue(type.of[0]!, members);
    default: {
      const values = VALUES[type.type];
      return values && oneOf(...values);
    }
  }
}

/** Draws all required options and up to three more. */
function someOptions(declared: OptionDeclarations, members: readonly string[]): Arbitrary<Written> {
  const all = Object.entries(declared).flatMap(([name, option]) => {
    const entry = anyValue(option, members)?.map((value) => [name, value] as const);
    return entry ? [{ entry, isRequired: option.default === undefined && option.optional === undefined }] : [];
  });
  if (all.length === 0) return fc.constant({});
  const required = fc.tuple(...all.filter(({ isRequired }) => isRequired).map(({ entry }) => entry));
  const others = fc.array(fc.oneof(...all.map(({ entry }) => entry)), { maxLength: 3 });
  return fc.tuple(required, others).map((entries) => Object.fromEntries(entries.flat()));
}

/** Each key is present in about half of the cases. */
function someOf(keys: Readonly<Record<string, Arbitrary<unknown>>>): Arbitrary<Written> {
  const entries = Object.entries(keys).map(([key, value]) => fc.tuple(fc.boolean(), fc.constant(key), value));
  return fc
    .tuple(...entries)
    .map((all) => Object.fromEntries(all.filter(([isThere]) => isThere).map((each) => each.slice(1))));
}

const STREAM = fc.record({
  operation: oneOf('put', 'create', 'update', 'delete', 'get', 'list', 'watch', 'lease'),
  rate: oneOf('5/s', '1/s'),
});

/** Options that keep a workload cheap to simulate. Drawn options override `usual`, but not `always`. */
function boundsOf(kind: string): { readonly usual?: Written; readonly always?: Arbitrary<Written> } {
  if (kind.startsWith('benchmark')) return { always: fc.record({ total: oneOf(20, 1) }) };
  if (kind === 'sequential' || kind === 'closed-loop')
    return { always: fc.record({ 'think-time': oneOf('100ms', '1s') }) };
  if (kind === 'mixed') return { always: fc.record({ streams: fc.record({ a: STREAM, b: STREAM }) }) };
  if (kind === 'kubernetes') return { usual: { nodes: 2, 'pod-lifetime': '1s', 'job-duration': '1s' } };
  return kind === 'trace-replay' ? { usual: { file: RECORDING.name } } : {};
}

export const ALL_WORKLOADS: readonly string[] = workloads.map(({ kind }) => kind);

function workloadOf(kind: string, members: readonly string[]): Arbitrary<WrittenScenario['workload']> {
  const { options = {} } = workloads.find((each) => each.kind === kind)!;
  const { usual, always = fc.constant({}) } = boundsOf(kind);
  // The larger loads of check-perf are thousands of requests per second.
  const drawn = someOptions(kind === 'check-perf' ? {} : options, members);
  return fc.tuple(drawn, always).map(([some, bounds]) => ({ kind, ...usual, ...some, ...bounds }));
}

/** The faults that make a member unavailable. */
const OUTAGES = ['crash', 'pause', 'power-off', 'partition'];

/** @param favoured these faults are drawn as often as all others together */
export function faultOf(members: readonly string[], favoured = OUTAGES): Arbitrary<Written> {
  const each = faults.map(({ name, options = {}, example, isMomentary }) => {
    const arbitrary = fc
      .tuple(
        fc.record({ at: oneOf('1s', '0s', '500ms', '2s', '3500ms'), target: oneOf('leader', 'follower', ...members) }),
        isMomentary ? fc.constant({}) : someOf({ for: oneOf('1s', '100ms', '3s') }),
        someOptions(options, members),
      )
      .map(([aim, length, some]) => ({
        action: name,
        ...aim,
        ...length,
        ...example,
        ...some,
        // Keep an overload small, because its clients read as fast as they can.
        ...(name === 'overload' && { clients: 2, 'value-size': '1kB', for: '100ms' }),
      }));
    return { arbitrary, weight: favoured.includes(name) ? Math.round(faults.length / favoured.length) : 1 };
  });
  return fc.oneof(...each);
}

/** The heartbeat interval is not drawn: zero is rejected, and a very short interval makes runs slow. */
const { 'heartbeat-interval': _heartbeat, ...SAFE_RAFT } = RAFT;

function clusterOf(names: readonly string[], hasZones: boolean): Arbitrary<WrittenScenario['cluster']> {
  const zone = hasZones ? someOf({ zone: oneOf(...ZONES) }) : fc.constant({});
  const isSpare = (i: number): Arbitrary<boolean> => (i < 3 ? fc.constant(false) : oneOf(false, false, true));
  const members = names.map((name, i) =>
    fc.tuple(zone, isSpare(i)).map(([place, spare]) => ({ name, ...place, ...(spare && { spare }) })),
  );
  const others = someOf({
    topology: oneOf('external', 'stacked'),
    apiservers: fc.integer({ min: 1, max: Math.min(names.length, 3) }),
    leader: oneOf(...names.slice(0, 3)),
    version: oneOf('3.6', '3.4', '3.5', '3.7'),
    disk: oneOf('ssd', 'memory', 'gp2', { fsync: '40ms' }),
  });
  const rare = fc.oneof(
    { arbitrary: fc.constant({}), weight: 3 },
    fc.record({ raft: someOptions(SAFE_RAFT, names) }),
    fc.record({ cpu: someOptions(CPU, names) }),
    oneOf({ prefill: { size: '1MB', keys: 100 } }, { tls: { clients: '1.3', members: '1.2' } }, { 'shared-cores': 2 }),
  );
  return fc.tuple(fc.tuple(...members), others, rare).map(([members, some, more]) => ({ members, ...some, ...more }));
}

function networkOf(hasZones: boolean): Arbitrary<Written> {
  const egress = fc.record({ egress: oneOf({ delay: '5ms' }, { delay: '40ms', jitter: '10ms' }, { loss: '2%' }) });
  const zones = fc.record({ rtt: oneOf('2ms', '30ms'), spread: fc.subarray([...ZONES], { minLength: 1 }) });
  return fc
    .tuple(someOf({ members: egress, clients: egress }), zones)
    .map(([some, zones]) => ({ ...some, ...(hasZones && { zones }) }));
}

function clientOf(endpoints: readonly string[] | undefined): Arbitrary<Written> {
  return someOf({
    balancer: oneOf(...balancers.map(({ name }) => name)),
    'request-timeout': oneOf('1s', '5s', '20ms'),
    ...(endpoints && { endpoints: fc.subarray([...endpoints], { minLength: 1 }) }),
  });
}

export function isValid(scenario: Written): boolean {
  return parseScenario(JSON.stringify(scenario), 'scenario.yaml').ok;
}

export interface Wishes {
  /** Allows up to seven members instead of five, and a subset of the members as endpoints. */
  readonly isWide?: boolean;
  /** Default: all. */
  readonly workloads?: readonly string[];
  readonly faults?: { readonly minLength?: number; readonly maxLength: number };
}

/** Any small scenario that `lint` accepts. */
export function scenarios(wishes: Wishes = {}): Arbitrary<WrittenScenario> {
  const { workloads: kinds = ALL_WORKLOADS, faults: lengths = { maxLength: 3 }, isWide } = wishes;
  return fc
    .tuple(oneOf(3, 3, 1, 2, 4, 5, ...(isWide ? [6, 7] : [])), fc.boolean(), oneOf(...kinds))
    .chain(([size, hasZones, kind]) => {
      const names = [...NAMES, 'm6', 'm7'].slice(0, size);
      return fc
        .record({
          name: fc.constant('generated'),
          seed: fc.integer({ min: 1, max: 1000 }),
          cluster: clusterOf(names, hasZones),
          network: networkOf(hasZones),
          client: clientOf(isWide ? names : undefined),
          workload: workloadOf(kind, names),
          faults: fc.array(faultOf(names), lengths),
          'allow-quorum-loss': fc.constant(true),
          stop: fc.record({ after: oneOf('4s', '6s', '9s') }),
        })
        .filter(isValid);
    });
}

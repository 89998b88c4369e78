import { describe, expect, test } from 'vitest';
import {
  parseScenario,
  type QuorumQuestion,
  runScenario,
  type SettingValue,
  type Variant,
} from '../../../src/index.ts';
import type { VariantDecisions } from '../../../src/model/etcd/variant.ts';

const DELAY_MS = 10;
const SCENARIO = `
name: variants
cluster: { members: 3, leader: m1 }
network: { members: { egress: { delay: ${DELAY_MS}ms } } }
client: { balancer: { name: fixed, to: m1 }, request-timeout: 1s }
workload: { kind: open-loop, operations: { put: 1, lget: 1 }, rate: 10/s, arrivals: even }
stop: { after: 2s }
`;
type Settings = Record<string, SettingValue>;

function run(own: Pick<Variant, 'decisions' | 'remember'> | undefined, set: Settings = {}) {
  const plugIns = own && [{ name: 'mine', summary: 'a test', ...own }];
  const scenario = parseScenario(SCENARIO, {
    set: { ...set, ...(own && { 'cluster.variant': 'mine' }) },
    ...(plugIns && { plugIns }),
  });
  return runScenario(scenario, { cache: false }).result;
}

/** Median latencies of writes and reads, in one-way delays. */
function delays(decisions: VariantDecisions | undefined, set: Settings = {}): readonly number[] {
  const { metrics } = run(decisions && { decisions }, set);
  return ['put', 'lget'].map((kind) => Math.floor(metrics[`${kind}_latency_median`]!.value / DELAY_MS));
}

const leaderOf = ({ members }: ReturnType<typeof run>) => members.find(({ role }) => role === 'leader')?.name;
const CRASH = { faults: '[{ at: 500ms, action: crash, target: m1 }]', 'stop.after': '5s' };

test('a variant that makes the same decisions as etcd produces the same results', () => {
  const asEtcd = <Answer>(_member: unknown, { etcd }: { etcd: Answer }): Answer => etcd;
  const decisions: Required<VariantDecisions> = {
    electionTimeoutUs: asEtcd,
    mayCampaign: asEtcd,
    grantsVote: asEtcd,
    transfersTo: asEtcd,
    isElectionQuorum: asEtcd,
    isCommitQuorum: asEtcd,
    mayCommit: asEtcd,
    isReadQuorum: asEtcd,
    holdsLease: asEtcd,
    readsLocally: asEtcd,
    waitsForFsync: asEtcd,
    allowsMembershipChange: asEtcd,
    onMessage: () => {},
  };
  const faults = '[{ at: 500ms, action: crash, target: m1, for: 2s }, { at: 4s, action: change-members, target: m3 }]';
  for (const timer of ['ticks', 'continuous']) {
    const set = { faults, 'stop.after': '6s', 'client.balancer': 'round-robin', 'cluster.raft.election-timer': timer };
    const [own, stock] = [run({ decisions }, set), run(undefined, set)];
    expect(stock.metrics['leader_changes']!.value).toBeGreaterThan(0);
    expect([own.metrics, own.members, own.series]).toEqual([stock.metrics, stock.members, stock.series]);
    expect(own.timeline.map(({ text }) => text)).toContain('not etcd: the members use the variant mine');
  }
});

describe('a leader that defers its commits from 2 s to 6 s on its clock', () => {
  const decisions: VariantDecisions = { mayCommit: ({ clockUs }) => clockUs < 2e6 || clockUs >= 6e6 };
  const set = { 'stop.after': '9s', 'client.request-timeout': '10s' };

  test.each([1, 3])('keeps its leadership, and commits without a further request, with %i members', (members) => {
    const once = { 'workload.operations': 'put', 'workload.rate': '0.3/s', 'cluster.members': members };
    const { metrics } = run({ decisions }, { ...set, ...once });
    expect([metrics['leader_changes']!.value, metrics['errors']!.value]).toEqual([0, 0]);
    // The put at 3.3 s ends when the wait does, and not with the next put at 6.7 s.
    expect(metrics['put_latency_max']!.value).toBeGreaterThan(2000);
    expect(metrics['put_latency_max']!.value).toBeLessThan(3000);
  });
});

test("a new leader's wait counts in no_writes, although no write is sent during it", () => {
  const rare = {
    ...CRASH,
    'client.balancer.to': 'm2',
    'stop.after': '21s',
    'workload.operations': 'put',
    'workload.rate': '0.1/s',
  };
  const noWrites = (untilUs: number): number =>
    run({ decisions: { mayCommit: ({ term, clockUs }) => term <= 3 || clockUs >= untilUs } }, rare).metrics[
      'no_writes'
    ]!.value;
  expect(noWrites(0)).toBeLessThan(2.5);
  expect(noWrites(7e6) - noWrites(4e6)).toBeCloseTo(3, 1);
});

describe('reads and writes with a variant', () => {
  const FAR_M3 = { 'network.hosts.m3.egress.delay': '30ms' };
  const all = (_member: unknown, { members, voters }: QuorumQuestion): boolean => members.length === voters.length;

  test('isCommitQuorum affects only writes, and isReadQuorum affects only reads', () => {
    expect(delays(undefined, FAR_M3)).toEqual([3, 3]);
    expect(delays({ isCommitQuorum: all }, FAR_M3)).toEqual([5, 3]);
    expect(delays({ isReadQuorum: all }, FAR_M3)).toEqual([3, 5]);
  });

  test('a leader that is a quorum by itself does not wait for its followers', () => {
    expect(delays({ isCommitQuorum: () => true, isReadQuorum: () => true })).toEqual([1, 1]);
  });

  test('a lease read skips the heartbeat round, and a local read also skips the round trip to the leader', () => {
    const follower = { 'client.balancer.to': 'm2' };
    expect(delays(undefined, follower)).toEqual([5, 5]);
    expect(delays({ holdsLease: () => true }, follower)).toEqual([5, 3]);
    expect(delays(undefined, { ...follower, 'cluster.raft.read-only-option': 'lease-based' })).toEqual([5, 3]);
    expect(delays({ readsLocally: () => true }, follower)).toEqual([5, 1]);
  });

  test('holdsLease is told which member has received the read', () => {
    const decisions: VariantDecisions = { holdsLease: (_member, { from }) => from === 'm2' };
    const readDelays = (to: string) => delays(decisions, { 'client.balancer.to': to })[1];
    expect(['m1', 'm2', 'm3'].map(readDelays)).toEqual([3, 3, 5]);
  });

  test('followers that do not wait for their fsync acknowledge sooner', () => {
    const faults = ['m2', 'm3'].map((target) => `{ at: 0s, action: slow-disk, target: ${target}, extra: 40ms }`);
    const set = { faults: `[${faults.join(', ')}]` };
    expect(delays(undefined, set)[0]).toBe(7);
    expect(delays({ waitsForFsync: () => false }, set)[0]).toBe(3);
  });
});

describe('elections with a variant', () => {
  const ways = (name: string): Record<string, VariantDecisions> => ({
    electionTimeoutUs: { electionTimeoutUs: (member, { etcd }) => (member.name === name ? etcd : etcd + 5e6) },
    mayCampaign: { mayCampaign: (member, { isTransfer }) => isTransfer || member.name === name },
    grantsVote: {
      grantsVote: (_member, { etcd, isTransfer, candidate }) => etcd && (isTransfer || candidate === name),
    },
    isElectionQuorum: {
      isElectionQuorum: (member, { etcd }) => etcd && ['m1', name].includes(member.name),
    },
  });

  test.each(Object.keys(ways('')))('%s can determine the next leader', (decision) => {
    for (const timer of ['ticks', 'continuous']) {
      for (const name of ['m2', 'm3']) {
        const set = { ...CRASH, 'stop.after': '12s', 'workload.rate': '1/s', 'cluster.raft.election-timer': timer };
        expect(leaderOf(run({ decisions: ways(name)[decision]! }, set)), timer).toBe(name);
      }
    }
  });

  test('a leader transfers leadership to the member that transfersTo returns', () => {
    const handedOver: boolean[] = [];
    const decisions: VariantDecisions = {
      transfersTo: ({ name, commitIndex }) => (name === 'm1' && commitIndex > 8 ? 'm3' : undefined),
      onMessage: ({ name, role, hasHandedOver }) =>
        void (name === 'm1' && role === 'leader' && handedOver.push(hasHandedOver)),
    };
    expect(leaderOf(run({ decisions }))).toBe('m3');
    expect([handedOver[0], handedOver.at(-1)]).toEqual([false, true]);
  });

  test('allowsMembershipChange can reject a membership change', () => {
    const set = { faults: '[{ at: 100ms, action: change-members, target: m3 }]', 'stop.after': '3s' };
    expect(run(undefined, set).members[2]!.role).toBe('down');
    expect(run({ decisions: { allowsMembershipChange: () => false } }, set).members[2]!.role).toBe('follower');
  });
});

describe('the member state that a variant sees', () => {
  test("includes each follower's RTT, measured on the leader's drifting clock", () => {
    const rtts = (faults: string): readonly number[] => {
      let last: readonly number[] = [];
      const transfersTo: VariantDecisions['transfersTo'] = ({ followers }) => {
        last = followers.map(({ rttUs = 0 }) => Math.floor(rttUs / 5000) * 5);
        return undefined;
      };
      run(
        { decisions: { transfersTo } },
        { faults, 'network.hosts.m3.egress.delay': '30ms', 'workload.operations': 'sget' },
      );
      return last;
    };
    expect(rtts('[]')).toEqual([20, 40]);
    expect(rtts('[{ at: 0s, action: clock-drift, target: m1, rate: 0.5 }]')).toEqual([10, 20]);
  });

  test('has a new memory and clock after a restart', () => {
    const firstHeardUs: number[] = [];
    const decisions: VariantDecisions = {
      onMessage({ name, memory, clockUs }) {
        if (name === 'm3' && (memory as Set<string>).size === 0) firstHeardUs.push(clockUs);
        (memory as Set<string>).add(name);
      },
    };
    run(
      { decisions, remember: () => new Set() },
      { faults: '[{ at: 3s, action: crash, target: m3, for: 100ms }]', 'stop.after': '5s' },
    );
    expect(firstHeardUs).toHaveLength(2);
    expect(firstHeardUs[1]).toBeLessThan(1e6);
  });
});

describe('a faulty variant', () => {
  test.each<[string, object, RegExp]>([
    [
      'an unknown decision',
      { holdLease: () => true },
      /\[P1\] no decision "holdLease"; expected one of .*\nhint: did you mean holdsLease\?/,
    ],
    ['a value instead of a function', { holdsLease: true }, /\[P1\] decisions.holdsLease is true, expected a function/],
    [
      'a missing return value',
      { mayCampaign() {} },
      /\[P2\] mayCampaign returned undefined on m\d, expected true or false \(at /,
    ],
    ['a Promise', { grantsVote: async () => true }, /\[P2\] grantsVote returned a Promise/],
    [
      'an invalid duration',
      { electionTimeoutUs: () => Number.NaN },
      /\[P2\] electionTimeoutUs returned NaN on m1, expected a number/,
    ],
    [
      'an unknown member',
      { transfersTo: () => 'm9' },
      /\[P2\] transfersTo returned "m9" on m\d, expected undefined or one of m1, m2, m3/,
    ],
    ['an exception', { isCommitQuorum: () => JSON.parse('') }, /\[P3\] isCommitQuorum threw SyntaxError/],
    ['Math.random', { electionTimeoutUs: () => Math.random() * 1e6 }, /\[P5\] electionTimeoutUs used Math.random/],
    ['Date', { holdsLease: () => Date.now() > 0 }, /\[P5\] holdsLease used Date/],
    [
      'a write to the member',
      { onMessage: (member: object) => Object.assign(member, { term: 9 }) },
      /\[P6\] onMessage threw/,
    ],
  ])('with %s causes an error that names the broken rule', (_name, decisions, message) => {
    expect(() => run({ decisions })).toThrow(message);
  });

  test('that makes a member panic is reported as a violation, not as a simulator bug', () => {
    const decisions = { isCommitQuorum: () => true };
    const set = { faults: '[{ at: 100ms, action: partition, target: m1, for: 4s }]', 'stop.after': '8s' };
    expect(() => run({ decisions }, set)).toThrow(/violated: No Panic at .*\n {2}with the variant mine: /);
  });
});

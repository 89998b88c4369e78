import { describe, expect, test, vi } from 'vitest';
import { SEEDS } from '../../seeds.ts';
import { get, put, serializableGet, TestCluster, textOf } from './cluster-fixture.ts';

const SECOND_US = 1_000_000;

describe.each([1, 3, 5, 7])('a cluster of %i', (members) => {
  test('agrees on one leader and serves requests', () => {
    const cluster = TestCluster.settled({ members });
    expect(cluster.members.filter(({ role }) => role === 'leader').map(({ name }) => name)).toEqual(['m1']);
    expect(cluster.members.every(({ leader }) => leader === 'm1')).toBe(true);
    const client = cluster.client();
    expect(cluster.call(client, put('a')).outcome.kind).toBe('put');
    expect(textOf(cluster.call(client, get('a')).outcome)).toBe('a');
  });

  test('accepts writes while a minority is down, but not without a quorum', () => {
    const cluster = TestCluster.settled({ members });
    const client = cluster.client('m1');
    const minority = Math.ceil(members / 2) - 1;
    for (const member of cluster.members.slice(1, 1 + minority)) cluster.inject('crash', member);
    expect(cluster.call(client, put('a')).outcome.kind).toBe('put');
    if (members === 1) return;
    cluster.inject('crash', cluster.members[minority + 1]!);
    cluster.runFor(3 * SECOND_US);
    expect(cluster.leader).toBeUndefined();
    expect(cluster.call(client, put('b'), SECOND_US).outcome).toMatchObject({ code: 'DeadlineExceeded' });
    expect(textOf(cluster.call(client, serializableGet('a')).outcome)).toBe('a');
  });
});

describe('when the leader is killed', () => {
  test('a new leader is elected after about one to two election timeouts', () => {
    const electedUs: number[] = [];
    for (let seed = 0; seed < 30; seed++) {
      const cluster = TestCluster.settled({ seed, delay: '1ms' });
      const term = cluster.leader!.term;
      const killedUs = cluster.nowUs;
      cluster.inject('crash', cluster.leader!);
      expect(cluster.runUntil(() => cluster.leader !== undefined)).toBe(true);
      expect(cluster.leader!.term).toBeGreaterThan(term);
      const { atUs } = cluster.reigns[cluster.reigns.length - 1]!;
      // Split votes take longer; PreVote makes them rare.
      if (cluster.leader!.term === term + 1) electedUs.push(atUs - killedUs);
    }
    expect(electedUs.length).toBeGreaterThan(15);
    // The last heartbeat is up to an interval old, and up to a tick passes until it is counted.
    for (const us of electedUs) {
      expect(us).toBeGreaterThan(0.8 * SECOND_US);
      expect(us).toBeLessThan(2.2 * SECOND_US);
    }
    expect(Math.max(...electedUs) - Math.min(...electedUs)).toBeGreaterThan(0.3 * SECOND_US);
  });

  test('a forwarded write is lost, and times out after 5 s + 2 election timeouts', () => {
    const cluster = TestCluster.settled({ delay: '5ms' });
    const client = cluster.client('m2');
    const lost = cluster.send(client, put('a'));
    // The call reaches m2 at once; its MsgProp is on the way.
    cluster.runFor(1000);
    cluster.inject('crash', cluster.leader!);
    cluster.runFor(10 * SECOND_US);
    expect(lost.outcome).toMatchObject({ kind: 'error', code: 'Unavailable' });
    expect(lost.endUs - lost.startUs).toBe(7 * SECOND_US + 5000);
    expect(textOf(cluster.call(client, get('a')).outcome)).toBeUndefined();
    expect(cluster.member('m2').metrics.proposalsFailed.value).toBe(1);
    expect(cluster.member('m2').metrics.proposalsPending.value).toBe(0);
  });

  test('a timeout error mentions the leader failure only on the new leader', () => {
    const texts = new Set<string>();
    for (let seed = 0; seed < 12; seed++) {
      const cluster = TestCluster.settled({ seed, delay: '5ms' });
      const lost = cluster.send(cluster.client('m2'), put('a'));
      cluster.runFor(1000);
      cluster.inject('crash', cluster.leader!, {});
      cluster.runFor(10 * SECOND_US);
      const { outcome } = lost;
      if (outcome?.kind !== 'error') throw new Error('the write was not lost');
      texts.add(outcome.text);
      if (cluster.leader!.name === 'm2') {
        expect(outcome.text).toBe('etcdserver: request timed out, possibly due to previous leader failure');
      } else {
        expect(outcome.text).toBe('etcdserver: request timed out');
      }
    }
    expect(texts.size).toBe(2);
  });

  test('a write that arrives during the election waits for the new leader', () => {
    const cluster = TestCluster.settled({ delay: '1ms' });
    const client = cluster.client('m2');
    cluster.inject('crash', cluster.leader!);
    cluster.runUntil(() => cluster.member('m2').leader === undefined);
    const write = cluster.send(client, put('a'));
    expect(cluster.runUntil(() => cluster.leader !== undefined)).toBe(true);
    cluster.runFor(100_000);
    expect(write.outcome).toMatchObject({ kind: 'put' });
  });

  test('a read in flight fails once and succeeds on retry', () => {
    const cluster = TestCluster.settled({ delay: '5ms' });
    const client = cluster.client('m2');
    cluster.call(client, put('a'));
    const read = cluster.send(client, get('a'));
    cluster.runFor(1000);
    cluster.inject('crash', cluster.leader!);
    cluster.runFor(4 * SECOND_US);
    expect(textOf(read.outcome)).toBe('a');
    expect(cluster.member('m2').metrics.failedReadIndexes.value).toBe(1);
    expect(cluster.member('m2').metrics.received.of('range').value).toBe(2);
  });
});

describe('long delays', () => {
  test('an established leader keeps its role and serves writes at 600 ms one-way delay', () => {
    const cluster = TestCluster.settled({ delay: '1ms' });
    const { term } = cluster.leader!;
    for (const member of cluster.members) cluster.inject('egress-delay', member, { delay: '600ms' });
    cluster.runFor(20 * SECOND_US);
    expect(cluster.leader).toMatchObject({ name: 'm1', term });
    expect(cluster.call(cluster.client('m1'), put('a')).outcome.kind).toBe('put');
  });

  test.each([
    [300, true],
    [600, false],
  ])(
    'after a leader crash at %i ms one-way delay, a stable leader emerges: %s (the RTT must be below the election timeout)',
    (ms, stands) => {
      const cluster = TestCluster.settled({ delay: '1ms', version: '3.4' });
      for (const member of cluster.members) cluster.inject('egress-delay', member, { delay: `${ms}ms` });
      cluster.runFor(5 * SECOND_US);
      cluster.inject('crash', cluster.leader!);
      cluster.runFor(20 * SECOND_US);
      let ledUs = 0;
      for (let i = 0; i < 100; i++) {
        if (
          cluster.leader !== undefined &&
          cluster.members.every(({ up, leader }) => !up || leader === cluster.leader!.name)
        ) {
          ledUs += 100_000;
        }
        cluster.runFor(100_000);
      }
      if (stands) expect(ledUs).toBeGreaterThan(9 * SECOND_US);
      else expect(ledUs).toBeLessThan(5 * SECOND_US);
    },
  );

  test('the dial timeout for peers is one second plus the election timeout', () => {
    const raft = { 'heartbeat-interval': '1s', 'election-timeout': '10s' };
    const cluster = TestCluster.settled({ delay: '800ms', raft });
    expect(cluster.members.map(({ leader }) => leader)).toEqual(['m1', 'm1', 'm1']);
    const dial = vi.spyOn(cluster.cluster.network, 'dial');
    const restart = cluster.inject('crash', cluster.member('m2'));
    restart();
    cluster.runFor(5 * SECOND_US);
    expect(new Set(dial.mock.calls.map(([{ timeoutUs }]) => timeoutUs))).toEqual(new Set([11 * SECOND_US]));
  });
});

describe('partitions', () => {
  test('an isolated leader steps down and is replaced, and no term has two leaders', () => {
    const cluster = TestCluster.settled({ members: 5 });
    const old = cluster.leader!;
    const heal = cluster.inject('partition', old);
    expect(cluster.runUntil(() => old.role !== 'leader', 5 * SECOND_US)).toBe(true);
    expect(cluster.runUntil(() => cluster.leader !== undefined)).toBe(true);
    expect(cluster.leader!.name).not.toBe(old.name);
    heal();
    expect(cluster.runUntil(() => cluster.converged && old.role === 'follower')).toBe(true);
    const terms = cluster.reigns.map(({ term }) => term);
    expect(new Set(terms).size).toBe(terms.length);
  });

  test('a write to an isolated leader fails, and is discarded when the partition heals', () => {
    const cluster = TestCluster.settled();
    const old = cluster.leader!;
    const [atOld, atOther] = [cluster.client('m1'), cluster.client('m2')];
    const heal = cluster.inject('partition', old);
    const stray = cluster.send(atOld, put('a', 'stray'));
    const read = cluster.send(atOld, get('a'), 5 * SECOND_US);
    cluster.runUntil(() => cluster.leader !== undefined && cluster.leader !== old);
    expect(cluster.call(atOther, put('a', 'kept')).outcome.kind).toBe('put');
    expect(read.outcome?.kind === 'range' && read.outcome.kvs).not.toEqual([]);
    heal();
    cluster.runUntil(() => cluster.converged);
    cluster.runFor(8 * SECOND_US);
    expect(stray.outcome).toMatchObject({ kind: 'error', code: 'Unavailable' });
    expect(textOf(cluster.call(atOld, get('a')).outcome)).toBe('kept');
  });

  test('without CheckQuorum, an isolated leader keeps its role but acknowledges no writes', () => {
    const cluster = TestCluster.settled({ raft: { 'check-quorum': false } });
    const old = cluster.leader!;
    const client = cluster.client('m1');
    cluster.inject('partition', old);
    const stray = cluster.send(client, put('a'));
    cluster.runFor(6 * SECOND_US);
    expect(cluster.members.filter(({ role }) => role === 'leader')).toHaveLength(2);
    expect(stray.outcome).toBeUndefined();
  });

  test.each([
    ['3.4', false, true],
    ['3.5', true, false],
  ] as const)('in etcd %s (PreVote: %s), a returning follower forces an election: %s', (version, _, disrupted) => {
    const cluster = TestCluster.settled({ version });
    const { term } = cluster.leader!;
    const follower = cluster.member('m3');
    const heal = cluster.inject('partition', follower);
    cluster.runFor(10 * SECOND_US);
    expect(follower.term > term).toBe(disrupted);
    heal();
    cluster.runFor(5 * SECOND_US);
    expect(cluster.converged).toBe(true);
    expect(cluster.leader!.term > term).toBe(disrupted);
  });

  test('a follower that cannot send leaves the term unchanged, but a follower that cannot receive campaigns', () => {
    const cluster = TestCluster.settled({ version: '3.4' });
    const { term } = cluster.leader!;
    const undo = cluster.inject('partition', cluster.member('m3'), { direction: 'out' });
    cluster.runFor(5 * SECOND_US);
    expect(cluster.leader!.term).toBe(term);
    undo();
    cluster.inject('partition', cluster.member('m3'), { direction: 'in' });
    cluster.runFor(10 * SECOND_US);
    expect(cluster.member('m3').term).toBeGreaterThan(term);
  });
});

describe('pauses (SIGSTOP)', () => {
  test('a paused follower delays only its own clients, and catches up when resumed', () => {
    const cluster = TestCluster.settled();
    const { term } = cluster.leader!;
    const [there, elsewhere] = [cluster.client('m3'), cluster.client('m1')];
    const resume = cluster.inject('pause', cluster.member('m3'));
    const held = cluster.send(there, serializableGet('a'));
    for (let i = 0; i < 10; i++) expect(cluster.call(elsewhere, put('a', `${i}`)).outcome.kind).toBe('put');
    cluster.runFor(5 * SECOND_US);
    expect(held.outcome).toBeUndefined();
    resume();
    cluster.runFor(SECOND_US);
    expect(held.outcome).toBeDefined();
    expect(cluster.converged).toBe(true);
    expect(cluster.leader!.term).toBe(term);
  });

  test('a paused leader is replaced, and becomes a follower when resumed', () => {
    const cluster = TestCluster.settled();
    const old = cluster.leader!;
    const resume = cluster.inject('pause', old);
    expect(cluster.runUntil(() => cluster.leader !== old && cluster.leader !== undefined, 3 * SECOND_US)).toBe(true);
    expect(old.role).toBe('leader');
    const client = cluster.client('m2');
    expect(cluster.call(client, put('a')).outcome.kind).toBe('put');
    resume();
    expect(cluster.runUntil(() => old.role === 'follower', SECOND_US)).toBe(true);
    cluster.runFor(SECOND_US);
    expect(textOf(cluster.call(cluster.client('m1'), get('a')).outcome)).toBe('a');
  });

  test('a leader pause shorter than the election timeout causes late heartbeats, but no election', () => {
    const cluster = TestCluster.settled();
    const { term, metrics } = cluster.leader!;
    const resume = cluster.inject('pause', cluster.leader!);
    cluster.runFor(600_000);
    expect(metrics.heartbeatSendFailures.value).toBe(0);
    resume();
    cluster.runFor(SECOND_US);
    expect(metrics.heartbeatSendFailures.value).toBe(2);
    expect(cluster.leader!.term).toBe(term);
  });
});

test('a re-elected leader does not count its time as a follower as a late heartbeat', () => {
  const cluster = TestCluster.settled();
  for (const name of ['m2', 'm1']) {
    cluster.leader!.transferLeadership(cluster.member(name).id);
    cluster.runFor(2 * SECOND_US);
    expect(cluster.leader!.name).toBe(name);
  }
  expect(cluster.members.map(({ metrics }) => metrics.heartbeatSendFailures.value)).toEqual([0, 0, 0]);
});

describe('clocks and disks', () => {
  test('a follower with a very fast clock raises the term unless PreVote is enabled', () => {
    for (const [version, disrupted] of [
      ['3.4', true],
      ['3.5', false],
    ] as const) {
      const cluster = TestCluster.settled({ version });
      const { term } = cluster.leader!;
      cluster.inject('clock-drift', cluster.member('m3'), { rate: 25 });
      cluster.runFor(30 * SECOND_US);
      expect([version, Math.max(...cluster.members.map((member) => member.term)) > term]).toEqual([version, disrupted]);
    }
  });

  test('a slow disk delays writes if it is on the leader or on both followers, but not on one follower', () => {
    const cluster = TestCluster.settled({ delay: '1ms' });
    const client = cluster.client('m1');
    const write = (): number => {
      cluster.runFor(500_000);
      return cluster.call(client, put('a')).tookUs;
    };
    const usual = write();
    const undo = cluster.inject('slow-disk', cluster.member('m3'), { extra: '50ms' });
    expect(write()).toBe(usual);
    undo();
    const undoLeader = cluster.inject('slow-disk', cluster.member('m1'), { extra: '50ms' });
    // The followers form a majority, but the leader handles one Ready at a time, so their responses wait for its own write.
    expect(write() - usual).toBeGreaterThan(40_000);
    undoLeader();
    for (const name of ['m2', 'm3']) cluster.inject('slow-disk', cluster.member(name), { extra: '50ms' });
    expect(write() - usual).toBeGreaterThanOrEqual(50_000);
  });
});

describe('MoveLeader', () => {
  test('transfers leadership within 150 ms, but only from the leader to a known member', () => {
    const cluster = TestCluster.settled({ delay: '1ms' });
    const [leader, follower] = [cluster.client('m1'), cluster.client('m2')];
    const { term } = cluster.leader!;
    expect(cluster.call(follower, { kind: 'move-leader', target: 'm2' }).outcome).toMatchObject({
      text: 'etcdserver: not leader',
    });
    expect(cluster.call(leader, { kind: 'move-leader', target: 'm9' }).outcome).toMatchObject({
      text: 'etcdserver: bad leader transferee',
    });
    const moved = cluster.call(leader, { kind: 'move-leader', target: 'm2' });
    expect(moved.outcome.kind).toBe('move-leader');
    // The old leader checks the result once per heartbeat interval.
    expect(moved.tookUs).toBeLessThan(150_000);
    expect(cluster.leader).toMatchObject({ name: 'm2', term: term + 1 });
  });

  test('fails and leaves the leader in place if the target is down', () => {
    const cluster = TestCluster.settled();
    const client = cluster.client('m1');
    cluster.inject('crash', cluster.member('m3'));
    expect(cluster.call(client, { kind: 'move-leader', target: 'm3' }, 3 * SECOND_US).outcome.kind).toBe('error');
    expect(cluster.leader!.name).toBe('m1');
    expect(cluster.call(client, put('a')).outcome.kind).toBe('put');
  });
});

test.each(SEEDS)('no term has two leaders under random partitions and pauses (seed %i)', (seed) => {
  const cluster = TestCluster.settled({ seed, members: 5, version: '3.4' });
  const draws = cluster.cluster.simulator.streams.stream('test/schedule');
  for (let i = 0; i < 20; i++) {
    // The first fault always targets the leader, and lasts long enough for an election.
    const victim = i === 0 ? cluster.leader! : cluster.members[draws.below(5)]!;
    const undo = cluster.inject(draws.below(2) === 0 ? 'partition' : 'pause', victim);
    cluster.runFor(i === 0 ? 5 * SECOND_US : draws.below(4 * SECOND_US));
    undo();
    cluster.runFor(draws.below(2 * SECOND_US));
  }
  expect(cluster.runUntil(() => cluster.converged)).toBe(true);
  const terms = cluster.reigns.map(({ term }) => term);
  expect(new Set(terms).size).toBe(terms.length);
  // Sometimes: the leader changed.
  expect(new Set(cluster.reigns.map(({ member }) => member)).size).toBeGreaterThan(1);
});

describe('when all members restart at the same time', () => {
  test('the election takes at least two heartbeat intervals, and about five on average', () => {
    const electedUs = Array.from({ length: 30 }, (_, seed) => {
      const cluster = TestCluster.settled({ seed });
      for (const member of cluster.members) member.crash();
      for (const member of cluster.members) member.start();
      expect(cluster.runUntil(() => cluster.members.every(({ up }) => up))).toBe(true);
      const startUs = cluster.nowUs;
      expect(cluster.runUntil(() => cluster.leader !== undefined)).toBe(true);
      return cluster.nowUs - startUs;
    });
    expect(Math.min(...electedUs)).toBeGreaterThanOrEqual(200_000);
    const meanUs = electedUs.reduce((sum, each) => sum + each) / electedUs.length;
    expect(meanUs).toBeGreaterThan(380_000);
    expect(meanUs).toBeLessThan(600_000);
  });
});

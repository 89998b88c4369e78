import { describe, expect, it } from 'vitest';
import { Observations, parseScenario, runScenario } from '../../../src/index.ts';
import { get, put, TestCluster } from '../etcd/cluster-fixture.ts';

const DELAY_MS = 20;

function run(settings: object, observations = new Observations()) {
  const document = {
    name: 'proxy',
    cluster: { members: 3, leader: 'm1', disk: 'memory' },
    network: { members: { egress: { delay: `${DELAY_MS}ms` } } },
    client: { balancer: 'follow-leader', proxy: true, 'request-timeout': '3s' },
    workload: { kind: 'open-loop', operations: 'put', rate: '20/s', arrivals: 'even' },
    stop: { after: '12s' },
    ...settings,
  };
  return runScenario(parseScenario(JSON.stringify(document)), { observations }).result;
}

const received = (result: ReturnType<typeof run>, kind: string) =>
  result.members.map(({ requests }) => requests[kind] ?? 0);

describe('follow-leader', () => {
  it('completes writes in three one-way delays, and shares one poll every 2 s among all clients', () => {
    for (const proxy of [false, true]) {
      const workload = { kind: 'closed-loop', operations: 'put', clients: 10, count: 0 };
      const result = run({ workload, client: { balancer: 'follow-leader', proxy } });
      expect(result.metrics['put_latency_median']!.value / DELAY_MS).toBeCloseTo(3, 0);
      // Five regular polls, and up to three while the connections come up.
      for (const polls of received(result, 'status')) expect(polls).toBeLessThanOrEqual(8);
    }
  });

  it('finds the new leader within 1 s of a transfer, whereas pick-leader waits for its next poll', () => {
    const faults = [{ at: '5500ms', action: 'move-leader', target: 'm2' }];
    const putsAtOldLeader = (balancer: string) => received(run({ faults, client: { balancer } }), 'put')[0]!;
    expect(putsAtOldLeader('follow-leader')).toBeLessThan(20 * 6.5);
    expect(putsAtOldLeader('pick-leader')).toBeGreaterThan(20 * 9.5);
  });

  it('does not poll if there is only one endpoint', () => {
    const result = run({ client: { balancer: 'follow-leader', proxy: true, endpoints: ['m2'] } });
    expect(received(result, 'status')).toEqual([0, 0, 0]);
    expect(result.metrics['errors']!.value).toBe(0);
  });
});

describe('nearest-healthy', () => {
  const zones = {
    cluster: { members: 3, leader: 'm2', disk: 'memory' },
    network: { zones: { rtt: '1ms', spread: ['a', 'b', 'c'] } },
    client: { balancer: 'nearest-healthy', proxy: true },
  };

  it("stays in the client's zone, even at 1 ms RTT", () => {
    expect(received(run(zones), 'put')[0]).toBeGreaterThan(20 * 11);
  });

  it('avoids a member while its disk is slow, and returns to it afterwards', () => {
    const faults = [{ at: '3s', action: 'slow-disk', target: 'm1', extra: '500ms', for: '4s' }];
    const [, ...others] = received(run({ ...zones, faults, stop: { after: '30s' } }), 'put');
    const awaySec = (others[0]! + others[1]!) / 20;
    // The client stays away during the fault, for an equally long recovery, and for up to one poll interval.
    expect(awaySec).toBeGreaterThan(4);
    expect(awaySec).toBeLessThan(12);
  });
});

describe('client.proxy', () => {
  /**
   * Counts the slow user calls of an API server with watch caches when the etcd leader hangs for the rest of the run.
   */
  const hungLeader = (client: object) =>
    run({
      client,
      network: { members: { egress: { delay: '2ms' } } },
      workload: { kind: 'kubernetes', version: '1.34', nodes: 0, probe: { updates: '4/s', lists: '2/s' } },
      faults: [{ at: '2s', action: 'pause', target: 'm1' }],
      stop: { after: '20s' },
    }).metrics['user_calls_over_1s']!.value;

  it('moves watches off a hung leader with follow-leader, but not with pick-leader', { tags: 'long' }, () => {
    // follow-leader detects the hung member within 2.5 s, and the probe makes six calls per second.
    const moved = hungLeader({ balancer: 'follow-leader', proxy: true });
    expect(moved).toBeLessThanOrEqual(6 * 3);
    expect(hungLeader({ balancer: 'pick-leader', proxy: true })).toBeGreaterThan(3 * moved);
  });

  /**
   * Creates three clients that watch one key through a proxy, one at each member, and a writer that bypasses the proxy.
   */
  function watched() {
    const test = TestCluster.settled({ delay: '1ms', client: { balancer: 'follow-leader', proxy: true } });
    const program = test.cluster.programs[0]!;
    const writer = program.newClient('writer', { name: 'fixed', options: { to: 'm1' } });
    const clients = [1, 2, 3].map((i) => program.newClient(`watcher${i}`));
    clients[0]!.dial(() => {});
    test.runFor(100_000);
    const seen = clients.map((each) => {
      const revisions: number[] = [];
      each.watch({ key: 'k' }, { events: (events) => revisions.push(...events.map(({ kv }) => kv.modRevision)) });
      return revisions;
    });
    test.runFor(100_000);
    const write = (count: number) => {
      for (let i = 0; i < count; i++) {
        writer.request(put('k'), () => {});
        test.runFor(500_000);
      }
    };
    return { test, clients, seen, write };
  }

  it('moves a watch off a hung follower without losing or repeating events, even after the follower resumes', () => {
    const { test, seen, write } = watched();
    write(2);
    const resume = test.member('m3').disturb({ isPaused: true });
    write(2);
    expect(seen.map(({ length }) => length).sort()).toEqual([2, 4, 4]);
    // The next regular poll comes within 2 s, and the hang is confirmed a second later.
    write(14);
    expect(seen.map(({ length }) => length)).toEqual([18, 18, 18]);
    resume();
    write(2);
    const all = Array.from({ length: 20 }, (_, i) => seen[0]![0]! + i);
    expect(seen).toEqual([all, all, all]);
  });

  it('leaves an idle watch on a hung follower for 10 s, unless the client requests progress', () => {
    for (const asks of [false, true]) {
      const { test, clients, seen, write } = watched();
      test.runFor(11_000_000);
      test.member('m3').disturb({ isPaused: true });
      if (asks) for (const client of clients) client.requestProgress();
      write(16);
      expect(Math.min(...seen.map(({ length }) => length))).toBe(asks ? 16 : 0);
      write(10);
      expect(seen.map(({ length }) => length)).toEqual([26, 26, 26]);
    }
  });

  it('retries a read that is stuck at a hung leader on another member, but does not retry a write', () => {
    const { test, clients } = watched();
    test.member('m1').disturb({ isPaused: true });
    const outcomes: string[] = [];
    for (const request of [put('k'), get('k')]) clients[0]!.request(request, ({ kind }) => outcomes.push(kind), 0);
    test.runFor(4_000_000);
    expect(outcomes).toEqual(['range']);
  });

  it('ends the watches and calls of a closed client without affecting other clients', () => {
    const { clients, seen, write } = watched();
    const outcomes: string[] = [];
    for (const client of clients) client.request(get('k'), (outcome) => outcomes.push(outcome.kind));
    clients[0]!.close();
    write(2);
    expect(outcomes).toEqual(['error', 'range', 'range']);
    expect(seen.map(({ length }) => length)).toEqual([0, 2, 2]);
  });

  it('speeds up API server start-up by avoiding handshakes with distant members', { tags: 'long' }, () => {
    const servingSec = (proxy: boolean) =>
      run({ client: { proxy }, workload: { kind: 'kube-apiserver-init', version: '1.34' }, stop: { after: '6s' } })
        .metrics['serving']!.value;
    // Over 60 clients are opened one after another, each with two round trips.
    expect(servingSec(false) - servingSec(true)).toBeGreaterThan((60 * 2 * DELAY_MS) / 1000);
  });
});

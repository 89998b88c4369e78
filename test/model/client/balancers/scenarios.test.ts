// @module-tag long
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { type RunResult, runScenario } from '../../../../src/run/index.ts';
import { parseScenario } from '../../../../src/scenario/index.ts';

/*
 * Checks that the policies react to member faults as each built-in balancer scenario expects.
 */

const SCENARIOS = fileURLToPath(new URL('../../../../scenarios/', import.meta.url));
const REPLICATIONS = [0, 1, 2];

function run(name: string, balancer: string, replication = 0, set: Readonly<Record<string, string>> = {}): RunResult {
  const parsed = parseScenario(readFileSync(`${SCENARIOS}${name}.yaml`), `${name}.yaml`, {
    set: Object.entries({ 'client.balancer': balancer, ...set }).map(([path, value]) => ({ path, value })),
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return runScenario(parsed.scenario, { replication, document: parsed.document, version: 'test' }).result;
}

function metric(result: RunResult, name: string): number {
  return result.metrics[name]?.value ?? 0;
}

/** Requests that a member received in the seconds [from, to). */
function received(result: RunResult, member: string, from: number, to: number): number {
  const points = result.series.find(({ name }) => name === `requests ${member}`)!.points;
  return points.slice(from, to).reduce((sum, [, count]) => sum + count, 0);
}

const DEADLINE = 'errors: context deadline exceeded';
const CLOSING = 'errors: transport is closing';

describe('`grpc-1.7`, when a member returns after 0.2 s', () => {
  it.each(REPLICATIONS)(
    'avoids the member for 5 s, whereas `round-robin` waits for only one back-off (replication %i)',
    (replication) => {
      const avoiding = metric(run('balancer-false-positive', 'grpc-1.7', replication), 'longest_gap');
      expect(avoiding).toBeGreaterThan(4950);
      expect(avoiding).toBeLessThan(5150);
      const dialling = metric(run('balancer-false-positive', 'round-robin', replication), 'longest_gap');
      expect(dialling).toBeGreaterThan(900);
      expect(dialling).toBeLessThan(1300);
    },
  );

  it('avoids the member for the configured time', () => {
    const result = run('balancer-false-positive', '{name: grpc-1.7, unhealthy-time: 2s}');
    expect(metric(result, 'longest_gap')).toBeGreaterThan(1950);
    expect(metric(result, 'longest_gap')).toBeLessThan(2150);
  });

  it('does not return to the member while another one is reachable', () => {
    const result = run('balancer-false-positive', 'grpc-1.7', 0, {
      faults: '[{at: 3s, action: crash, target: m1, for: 200ms}]',
      'network.hosts': '{m1: {egress: {delay: 1ms}}}',
    });
    expect(received(result, 'm1', 0, 3)).toBeGreaterThan(50);
    expect(received(result, 'm1', 4, 12)).toBe(0);
  });
});

describe('a partitioned member', () => {
  it.each(['2', '3', '8'])(
    'keeps getting all calls from a `grpc-1.0` client that is pinned to it (seed %s)',
    (seed) => {
      const result = run('balancer-stale-pin', 'grpc-1.0', 0, { seed });
      expect(metric(result, 'request_share_m2')).toBe(1);
      // 20 calls per second fail for 10 s, except that the calls of the last 2 s succeed when the partition ends.
      expect(metric(result, DEADLINE)).toBeGreaterThan(150);
      expect(metric(result, 'errors')).toBe(metric(result, DEADLINE));
    },
  );

  it('is the member that `grpc-1.0` pins in only some replications', () => {
    const drawn = Array.from({ length: 30 }, (_, replication) =>
      metric(
        run('balancer-stale-pin', 'grpc-1.0', replication, { 'workload.count': '5', faults: '[]' }),
        'request_share_m2',
      ),
    );
    expect(new Set(drawn)).toEqual(new Set([0, 1]));
    const times = drawn.filter((share) => share === 1).length;
    expect(times).toBeGreaterThanOrEqual(3);
    expect(times).toBeLessThanOrEqual(20);
  });

  it('is abandoned by `grpc-1.7` after the first timeout, but gets a third of the calls with `round-robin`', () => {
    expect(metric(run('balancer-stale-pin', 'grpc-1.7'), DEADLINE)).toBeLessThan(45);
    const third = metric(run('balancer-stale-pin', 'round-robin'), DEADLINE);
    // A third of 20 calls per second. The member is back after 11 s, so the calls of the last 2 s still succeed.
    expect(third).toBeGreaterThan(52);
    expect(third).toBeLessThan(72);
    expect(metric(run('balancer-stale-pin', 'pick-leader'), 'errors')).toBe(0);
  });
});

describe('a paused follower', () => {
  it('causes a third of the calls to time out with `round-robin`', () => {
    for (const replication of REPLICATIONS) {
      const lost = metric(run('balancer-lost-third', 'round-robin', replication), DEADLINE) / (60 * 10);
      expect(lost).toBeGreaterThan(0.27);
      expect(lost).toBeLessThan(1 / 3 + 0.01);
    }
  });

  it('causes fewer timeouts with `least-request` than with `round-robin`, and almost none with `peak-ewma`', () => {
    const [third, two, peak] = ['round-robin', 'least-request', 'peak-ewma'].map((balancer) =>
      metric(run('balancer-lost-third', balancer), DEADLINE),
    );
    expect(two!).toBeLessThan(third! * 0.6);
    expect(peak!).toBeLessThan(10);
  });

  it('is ejected by `outlier-detection` within two intervals', () => {
    const detected = metric(run('balancer-lost-third', '{name: outlier-detection, interval: 2s}'), DEADLINE);
    expect(detected).toBeGreaterThan(10);
    // The member gets calls for at most 4 s, plus the 1 s deadline that passes before a call counts as failed.
    expect(detected).toBeLessThan((60 * 5) / 3);
  });

  it('causes timeouts with `leader-aware` but not with `pick-leader`', () => {
    const aware = run('balancer-lost-third', 'leader-aware');
    expect(metric(aware, 'put_latency_max')).toBeLessThan(100);
    expect(metric(aware, DEADLINE)).toBeGreaterThan(60);
    expect(metric(run('balancer-lost-third', 'pick-leader'), 'errors')).toBe(0);
  });
});

describe('after the leader crashes', () => {
  // The scenario is timed for replication 0, so this test varies the seed instead.
  it.each(['1', '2', '3'])('`pick-leader` uses `round-robin` until a poll finds the new leader (seed %s)', (seed) => {
    const result = run('balancer-stale-view', 'pick-leader', 0, { seed });
    const leader = result.members.find(({ role }) => role === 'leader')!.name;
    const other = result.members.find(({ name, role }) => role !== 'leader' && name !== 'm1')!.name;
    expect(received(result, 'm1', 0, 5)).toBeGreaterThan(240);
    // Round robin ends with the poll just before 10 s.
    expect(received(result, other, 6, 9)).toBe(75);
    expect(received(result, leader, 6, 9)).toBe(75);
    expect(received(result, other, 10, 16)).toBe(0);
    expect(received(result, leader, 10, 16)).toBe(300);
  });

  it.each(REPLICATIONS)(
    '`leader-aware` finds the new leader within its rediscovery time (replication %i)',
    (replication) => {
      const result = run('balancer-recovery', 'leader-aware', replication);
      const elected = result.timeline.find(({ text }) => /leads in term/.test(text))!;
      const leader = result.members.find(({ role }) => role === 'leader')!.name;
      const recovered = Math.ceil(elected.timeMs / 1000 + 3);
      for (const { name } of result.members) {
        expect(received(result, name, recovered, 16)).toBe(name === leader ? (16 - recovered) * 50 : 0);
      }
      // In fact it switches much earlier, on the first response that names the new leader.
      const soon = Math.ceil(elected.timeMs / 1000) + 1;
      expect(received(result, leader, soon, 11)).toBe((11 - soon) * 50);
    },
  );
});

describe('a late response that names the previous leader', () => {
  it('does not make `leader-aware` switch back', () => {
    const result = run('balancer-late-reply', 'leader-aware');
    expect(received(result, 'm1', 0, 5)).toBeGreaterThan(240);
    expect(received(result, 'm1', 5, 6)).toBeLessThan(10);
    expect(received(result, 'm1', 6, 10)).toBe(0);
    expect(received(result, 'm2', 6, 10)).toBe(200);
  });
});

describe('a write in flight when the leader dies', () => {
  it('can time out with `round-robin`, but fails fast with policies that write to the leader', () => {
    const sum = (balancer: string, name: string): number =>
      REPLICATIONS.reduce(
        (total, replication) => total + metric(run('balancer-dead-leader', balancer, replication), name),
        0,
      );
    expect(sum('round-robin', DEADLINE)).toBeGreaterThan(3);
    for (const balancer of ['pick-leader', 'writes-to-leader', 'leader-aware']) {
      expect(sum(balancer, DEADLINE)).toBe(0);
      expect(sum(balancer, CLOSING)).toBeGreaterThan(10);
    }
  });
});

describe('`pick-leader` exactly as implemented in the thesis', () => {
  const literal = '{name: pick-leader, literal: true}';

  it('panics when a poll fails', () => {
    const result = run('balancer-stale-view', literal);
    const panic = result.timeline.find(({ text }) => /panics/.test(text));
    expect(panic?.text).toMatch(/^apiserver1 panics: endpoint status of m1: /);
    expect(received(result, 'm2', 12, 16) + received(result, 'm3', 12, 16)).toBe(0);
    expect(run('balancer-stale-view', 'pick-leader').timeline.some(({ text }) => /panics/.test(text))).toBe(false);
  });

  it('polls once per picker, so a program with many channels sends many polls', () => {
    const asked = (balancer: string): number =>
      run('balancer-dead-leader', balancer, 0, { faults: '[]' }).members[0]!.requests['status']!;
    expect(asked(literal)).toBeGreaterThan(12 * asked('pick-leader'));
  });
});

describe('the peer traffic of a 64 KiB put', () => {
  const S = 64 * 1024;

  it('is 8/3 times the value size with `round-robin`, and twice the value size with `leader-aware`', () => {
    const perPut = (balancer: string): number => metric(run('balancer-peer-bytes', balancer), 'peer_sent') / 60;
    expect(perPut('round-robin') / S).toBeGreaterThan(8 / 3 - 0.05);
    expect(perPut('round-robin') / S).toBeLessThan(8 / 3 + 0.05);
    // One or two of the 60 puts are sent again, because a heartbeat response overtakes the append response.
    expect(perPut('leader-aware') / S).toBeGreaterThan(2);
    expect(perPut('leader-aware') / S).toBeLessThan(2.05);
  });
});

// @module-tag slow

/*
 * Laws of a *saturated* cluster, in which callers that never pause use up a link or the members' CPU.
 *
 * A write is *delivered* when its event has reached the watchers. More watchers must not raise that rate. They can raise the rate of
 * acknowledged writes: watchers that fall behind get only one connection's share of a link, which leaves more of it to Raft.
 */

import * as fc from 'fast-check';
import { expect } from 'vitest';
import { runScenario } from '../../src/run/index.ts';
import { OPTIONS, resolved } from '../run/scenarios.ts';
import { property } from './property.ts';

const oneOf = fc.constantFrom;

const clusters = fc.record({
  members: oneOf(3, 5),
  balancer: oneOf('round-robin', 'pick-leader'),
  limit: oneOf('line', 'line', 'line and netem', 'cpu'),
  delayMs: oneOf(1, 2, 5),
  valueBytes: oneOf(5000, 20_000, 50_000),
  watchers: oneOf(3, 9),
  jitterUs: fc.constant(0),
});
type Drawn = typeof clusters extends fc.Arbitrary<infer Value> ? Omit<Value, 'jitterUs'> & { jitterUs: number } : never;

/** Writes per second, as a mean over two replications. */
function speedOf({ members, balancer, limit, delayMs, valueBytes, watchers, jitterUs }: Drawn) {
  const egress = {
    delay: `${delayMs}ms`,
    jitter: `${jitterUs}us`,
    ...(limit === 'line and netem' && { rate: '100Mbit' }),
  };
  const scenario = resolved(
    JSON.stringify({
      name: 'saturated',
      cluster: { members, leader: 'm1', disk: 'memory', cpu: limit === 'cpu' ? { cores: 1, speed: 0.25 } : {} },
      network: { members: { egress, ...(limit !== 'cpu' && { 'line-rate': '100Mbit' }) } },
      client: { balancer },
      workload: {
        kind: 'mixed',
        streams: {
          writes: { operation: 'put', prefix: '/k/', keys: 20, callers: 16, 'value-size': `${valueBytes}B` },
          // They all use the leader, so that chance does not decide which member serves them.
          watchers: { operation: 'watch', prefix: '/k/', callers: watchers, to: 'm1' },
        },
      },
      stop: { after: '4s' },
    }),
  );
  const runs = [0, 1].map((replication) => runScenario(scenario, { ...OPTIONS, replication }).result.metrics);
  const perSec = (count: string): number => (runs[0]![count]!.value + runs[1]![count]!.value) / 2 / 4;
  return {
    acknowledged: perSec('latency_writes_count'),
    delivered: perSec('watch_event_latency_watchers_count') / watchers,
  };
}

/** A run ends at any point between two batches of writes. */
const NOISE = 0.1;

property('10 µs of jitter hardly change a saturated cluster, and neither larger values nor more watchers speed it up', {
  of: clusters,
  cases: 3,
  sometimes: ['a line was the limit', 'larger values cost speed', 'more watchers cost speed'],
  async holds(drawn, _, saw) {
    const speed = speedOf(drawn);
    const ratioWith = (changes: Partial<Drawn>, rate: keyof typeof speed): number =>
      speedOf({ ...drawn, ...changes })[rate] / speed[rate];
    expect(Math.abs(ratioWith({ jitterUs: 10 }, 'acknowledged') - 1)).toBeLessThan(NOISE);
    const withLargerValues = ratioWith({ valueBytes: (2 * drawn.valueBytes) as Drawn['valueBytes'] }, 'acknowledged');
    const withMoreWatchers = ratioWith({ watchers: (3 * drawn.watchers) as Drawn['watchers'] }, 'delivered');
    expect(Math.max(withLargerValues, withMoreWatchers)).toBeLessThan(1 + NOISE);

    // Arithmetic: the leader sends each value to every follower.
    if (drawn.limit !== 'cpu')
      expect(speed.acknowledged * drawn.valueBytes * 8 * (drawn.members - 1)).toBeLessThan(100e6);
    saw('a line was the limit', drawn.limit === 'line');
    saw('larger values cost speed', withLargerValues < 1 - NOISE);
    saw('more watchers cost speed', withMoreWatchers < 1 - NOISE);
  },
});

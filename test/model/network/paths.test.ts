import { describe, expect, test } from 'vitest';
import { NETEM_OFF, type NetemConfig } from '../../../src/model/network/index.ts';
import { BASE_US, setting } from './setting.ts';

type World = ReturnType<typeof setting>;

/** How long one datagram takes; undefined if it does not arrive. */
function crossing(world: World, from: string, to: string, sizeBytes = 100): number | undefined {
  const { simulator, network } = world;
  const sentUs = simulator.nowUs;
  let arrivedUs: number | undefined;
  network.datagram(from, to, sizeBytes, () => {
    arrivedUs = simulator.nowUs;
  });
  simulator.run(sentUs + 10_000_000);
  return arrivedUs === undefined ? undefined : arrivedUs - sentUs;
}

const netem = (config: Partial<NetemConfig>): NetemConfig => ({ ...NETEM_OFF, ...config });

describe('the latency between two hosts', () => {
  test("is the base latency plus the sender's egress delay in each direction", () => {
    const world = setting({ a: { delayUs: 15_000 }, b: { delayUs: 30_000 }, c: {} });
    expect(crossing(world, 'a', 'b')).toBe(15_000 + BASE_US);
    expect(crossing(world, 'b', 'a')).toBe(30_000 + BASE_US);
    expect(crossing(world, 'c', 'a')).toBe(BASE_US);
  });

  test('does not apply to loopback traffic, which bypasses netem and the zone latency', () => {
    const config = { zoneLatencyUs: { west: { west: 3000 } } };
    const world = setting({ a: { delayUs: 15_000, lossRatio: 1 } }, { config, zones: { a: 'west' } });
    expect(crossing(world, 'a', 'a')).toBeLessThan(BASE_US);
  });

  test('includes the zone latency for the direction of travel', () => {
    const zoneLatencyUs = { west: { east: 3000, west: 10 }, east: { west: 4000 } };
    const zones = { a: 'west', b: 'east', c: 'west' };
    const world = setting({ a: {}, b: {}, c: {}, d: {} }, { config: { zoneLatencyUs }, zones });
    expect(crossing(world, 'a', 'b')).toBe(3000 + BASE_US);
    expect(crossing(world, 'b', 'a')).toBe(4000 + BASE_US);
    expect(crossing(world, 'a', 'c')).toBe(10 + BASE_US);
    expect(crossing(world, 'a', 'd')).toBe(BASE_US);
    expect(crossing(world, 'd', 'b')).toBe(BASE_US);
  });

  test('includes a per-link netem delay in one direction only', () => {
    const world = setting({ a: { delayUs: 1000 }, b: {} }, { config: { links: { 'a->b': netem({ delayUs: 200 }) } } });
    expect(crossing(world, 'a', 'b')).toBe(1200 + BASE_US);
    expect(crossing(world, 'b', 'a')).toBe(BASE_US);
    world.network.setLink('a', 'b', netem({ delayUs: 700 }));
    expect(crossing(world, 'a', 'b')).toBe(1700 + BASE_US);
    world.network.setLink('a', 'b', undefined);
    expect(crossing(world, 'a', 'b')).toBe(1000 + BASE_US);
  });

  test('reflects a change of the egress delay, except for packets already in flight', () => {
    const world = setting({ a: { delayUs: 10_000 }, b: {} });
    const { simulator, network } = world;
    const arrived: number[] = [];
    const note = (): void => void arrived.push(simulator.nowUs);
    network.datagram('a', 'b', 100, note);
    simulator.schedule(
      1000,
      () => {
        network.disturbEgress('a', { delayUs: 2000 });
        network.datagram('a', 'b', 100, note);
      },
      undefined,
    );
    simulator.run();
    expect(arrived).toEqual([3000 + BASE_US, 10_000 + BASE_US]);
    expect(network.egress('a').delayUs).toBe(2000);
  });

  test('varies per packet if the base latency is a distribution', () => {
    const world = setting({ a: {}, b: {} }, { config: { baseLatency: { kind: 'uniform', minUs: 100, maxUs: 300 } } });
    const taken = Array.from({ length: 200 }, () => crossing(world, 'a', 'b')!);
    expect(Math.min(...taken)).toBeGreaterThanOrEqual(100);
    expect(Math.max(...taken)).toBeLessThanOrEqual(300);
    expect(new Set(taken).size).toBeGreaterThan(50);
  });
});

describe('datagrams', () => {
  test('are lost and duplicated at the ratios configured in netem', () => {
    const world = setting({ a: { lossRatio: 0.3, duplicateRatio: 0.2, delayUs: 50 }, b: {} });
    const { simulator, network } = world;
    let arrived = 0;
    const sent = 20_000;
    for (let i = 0; i < sent; i++) {
      simulator.schedule(i * 1000, () => network.datagram('a', 'b', 100, () => arrived++), undefined);
    }
    simulator.run();
    // 80 % are not duplicated and arrive with probability 0.7. A duplicated datagram arrives once with probability 0.3
    // + 0.7 * 0.3, and twice with probability 0.7 * 0.7.
    const expected = 0.8 * 0.7 + 0.2 * (0.3 + 0.21 + 2 * 0.49);
    expect(Math.abs(arrived / sent - expected)).toBeLessThan(0.02);
  });

  test('are dropped if the path is blocked or the destination is powered off', () => {
    const world = setting({ a: {}, b: {} });
    const unblock = world.network.block('a', 'b');
    expect([world.network.isBlocked('a', 'b'), world.network.isBlocked('b', 'a')]).toEqual([true, false]);
    expect(crossing(world, 'a', 'b')).toBeUndefined();
    expect(crossing(world, 'b', 'a')).toBe(BASE_US);
    unblock();
    expect(crossing(world, 'a', 'b')).toBe(BASE_US);
    world.network.silenceHost('b');
    expect(crossing(world, 'a', 'b')).toBeUndefined();
    world.network.listen('b', 'client', () => {});
    expect(crossing(world, 'a', 'b')).toBe(BASE_US);
  });
});

test('adding a host twice or looking up an unknown host throws an error', () => {
  const { network } = setting({ b: {}, a: {} });
  expect(() => network.addHost({ name: 'a', egress: NETEM_OFF })).toThrow('host added twice');
  expect(() => network.egress('c')).toThrow('no such host');
});

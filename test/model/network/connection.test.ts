import { describe, expect, test } from 'vitest';
import { INITIAL_WINDOW_BYTES, SEGMENT_BYTES } from '../../../src/model/network/index.ts';
import { BASE_US, connect, type End, setting } from './setting.ts';
import { countingWrites } from './writes.ts';

/** Matches a time that results from doubled timeouts, which the kernel rounds up. */
const roundedUp = (exactUs: number): unknown => ({
  asymmetricMatch: (us: number) => us >= exactUs && us < 1.125 * exactUs,
});

type World = ReturnType<typeof setting>;

/** Records the messages and the close reason that a connection end receives, with times relative to now. */
function hearing({ simulator }: World, end: End): [unknown, number][] {
  const startUs = simulator.nowUs;
  const heard: [unknown, number][] = [];
  end.onMessage = (message) => void heard.push([message, simulator.nowUs - startUs]);
  end.onClose = (reason) => void heard.push([reason, simulator.nowUs - startUs]);
  return heard;
}

const FAR = { a: { delayUs: 15_000 }, b: { delayUs: 30_000 } };
const THERE_US = 15_000 + BASE_US;
const BACK_US = 30_000 + BASE_US;
const RTT_US = THERE_US + BACK_US;

describe('a connection on a loss-free path', () => {
  test("delivers a message after the base latency plus the sender's egress delay, in one event", () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    const { simulator } = world;
    const openedUs = simulator.nowUs;
    expect(openedUs).toBe(2 * RTT_US);
    const heard: [string, number][] = [];
    accepting.onMessage = (message) => {
      heard.push([`b ${String(message)}`, simulator.nowUs - openedUs]);
      accepting.send('pong', 100);
    };
    dialling.onMessage = (message) => heard.push([`a ${String(message)}`, simulator.nowUs - openedUs]);
    const before = simulator.eventCount;
    expect(dialling.send('ping', 100)).toBe(true);
    simulator.run();
    expect(heard).toEqual([
      ['b ping', THERE_US],
      ['a pong', RTT_US],
    ]);
    expect(simulator.eventCount - before).toBe(2);
  });

  test('reports its hosts and its unacknowledged bytes', () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    expect([dialling.localHost, dialling.remoteHost]).toEqual(['a', 'b']);
    expect([accepting.localHost, accepting.remoteHost]).toEqual(['b', 'a']);
    const { simulator } = world;
    dialling.send('x', 700);
    expect(dialling.unsentBytes).toBe(700);
    simulator.run(simulator.nowUs + RTT_US - 1);
    expect(dialling.unsentBytes).toBe(700);
    simulator.run(simulator.nowUs + 1);
    expect(dialling.unsentBytes).toBe(0);
  });

  test.each([1, 2, 3])('delivers messages in order despite jitter (seed %i)', (seed) => {
    const world = setting({ a: { delayUs: 5000, jitterUs: 5000 }, b: {} }, { seed });
    const { dialling, accepting } = connect(world);
    const { simulator } = world;
    const heard = hearing(world, accepting);
    const alone: number[] = [];
    for (let i = 0; i < 500; i++) {
      simulator.schedule(
        i * 300,
        () => {
          dialling.send(i, 100);
          world.network.datagram('a', 'b', 100, () => void alone.push(i));
        },
        undefined,
      );
    }
    simulator.run();
    expect(heard.map(([message]) => message)).toEqual(Array.from({ length: 500 }, (_, i) => i));
    // Datagrams on the same path are reordered, so it is the connection that keeps the order.
    expect(alone).not.toEqual([...alone].sort((a, b) => a - b));
  });

  test('needs one round trip per doubling of the congestion window to send a large message', () => {
    const world = setting(FAR);
    const rounds = (bytes: number): number => {
      const { dialling, accepting } = connect(world);
      const heard = hearing(world, accepting);
      dialling.send('large', bytes);
      world.simulator.run();
      return (heard[0]![1] - THERE_US) / RTT_US;
    };
    const w = INITIAL_WINDOW_BYTES;
    expect([w, w + 1, 3 * w, 3 * w + 1, 7 * w, 7 * w + 1, 31 * w].map(rounds)).toEqual([0, 1, 1, 2, 2, 3, 4]);
  });

  test('keeps its congestion window between messages, but halves it for each timeout spent idle', () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    const { simulator } = world;
    const bytes = 7 * INITIAL_WINDOW_BYTES;
    /**
     * Returns the number of round trips that the message needs, and runs until `idleUs` after its last byte was sent.
     */
    const take = (idleUs: number): number => {
      const startUs = simulator.nowUs;
      const heard = hearing(world, accepting);
      dialling.send('large', bytes);
      simulator.run(startUs + 3 * RTT_US);
      const rounds = (heard[0]![1] - THERE_US) / RTT_US;
      simulator.run(startUs + rounds * RTT_US + idleUs);
      return rounds;
    };
    const timeoutUs = RTT_US + 200_000;
    // 1 + 2 + 4 initial windows, which leaves a window of 8.
    expect(take(timeoutUs - 1)).toBe(2);
    // The message is sent in one burst, which leaves a window of 15. Two idle timeouts reduce that to 3.75.
    expect(take(2 * timeoutUs + 1)).toBe(0);
    expect(take(60_000_000)).toBe(1);
    // The window never shrinks below the initial window.
    expect(take(RTT_US)).toBe(2);
    expect(take(RTT_US)).toBe(0);
  });

  test('eventually sends equal-sized responses in one burst each, despite idle periods between them', () => {
    // Linux lets the window grow to twice what was in flight, and a timeout without sending halves it.
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    const { simulator } = world;
    const roundsOf = (bytes: number): number[] =>
      Array.from({ length: 12 }, () => {
        const startUs = simulator.nowUs;
        const heard = hearing(world, accepting);
        dialling.send('answer', bytes);
        simulator.run(startUs + 20 * RTT_US);
        const rounds = Math.round((heard[0]![1] - THERE_US) / RTT_US);
        simulator.run(startUs + rounds * RTT_US + RTT_US + 250_000);
        return rounds;
      });
    const rounds = roundsOf(700_100);
    expect(rounds[0]).toBe(5);
    expect(rounds.at(-1)).toBe(0);
  });

  test('does not let a small message overtake a large one', () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    const heard = hearing(world, accepting);
    dialling.send('large', 3 * INITIAL_WINDOW_BYTES);
    dialling.send('small', 10);
    dialling.close();
    world.simulator.run();
    expect(heard.map(([what]) => what)).toEqual(['large', 'small', 'closed']);
    expect(heard[1]![1]).toBeGreaterThanOrEqual(heard[0]![1]);
  });

  test('spaces out a burst of messages according to the rate limit', () => {
    // 10 Mbit/s: a full segment takes 1514 * 8 / 10 = 1211.2 µs.
    const world = setting({ a: { rateBitsPerSec: 10_000_000 }, b: {} });
    const { dialling, accepting } = connect(world);
    const heard = hearing(world, accepting);
    for (let i = 0; i < 5; i++) dialling.send(i, SEGMENT_BYTES);
    world.simulator.run();
    expect(heard.map(([, at]) => at)).toEqual([1, 2, 3, 4, 5].map((n) => Math.round(n * 1211.2) + BASE_US));
  });

  test('saturates the link with a large message after slow start', () => {
    const world = setting({ a: { rateBitsPerSec: 100_000_000, delayUs: 2000 }, b: { delayUs: 2000 } });
    const { dialling, accepting } = connect(world);
    const heard = hearing(world, accepting);
    const segments = 1000;
    dialling.send('large', segments * SEGMENT_BYTES);
    world.simulator.run();
    const lineUs = segments * 121.12;
    expect(heard[0]![1]).toBeGreaterThan(lineUs);
    // Slow start costs a few round trips of about 4 ms before the link is saturated.
    expect(heard[0]![1]).toBeLessThan(lineUs + 6 * 4400);
  });
});

describe('closing a connection', () => {
  test('the peer receives pending messages before it sees a graceful close', () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    const [a, b] = [hearing(world, dialling), hearing(world, accepting)];
    dialling.send('last', 10);
    dialling.close();
    expect([dialling.open, dialling.send('late', 10)]).toEqual([false, false]);
    dialling.close();
    world.simulator.run();
    expect([a, b]).toEqual([
      [],
      [
        ['last', THERE_US],
        ['closed', THERE_US],
      ],
    ]);
    expect([accepting.open, accepting.send('late', 10)]).toEqual([false, false]);
  });

  test('neither end is notified if both close at the same time', () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    const [a, b] = [hearing(world, dialling), hearing(world, accepting)];
    dialling.close();
    accepting.close();
    world.simulator.run();
    expect([a, b, world.simulator.pendingCount]).toEqual([[], [], 0]);
  });

  test('killing a process sends a reset to its peer without notifying its own end', () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    const [a, b] = [hearing(world, dialling), hearing(world, accepting)];
    world.network.resetHost('b');
    expect([accepting.open, accepting.send('late', 10)]).toEqual([false, false]);
    world.simulator.run();
    expect([a, b]).toEqual([[['reset', BACK_US]], []]);
    expect(dialling.open).toBe(false);
  });

  test('if a reset is lost, the next message triggers another reset', () => {
    const world = setting(FAR);
    const { dialling } = connect(world);
    const heard = hearing(world, dialling);
    const unblock = world.network.block('b', 'a');
    world.network.resetHost('b');
    unblock();
    world.simulator.schedule(1_000_000, () => dialling.send('anyone?', 10), undefined);
    world.simulator.run(world.simulator.nowUs + 3_000_000);
    expect(heard).toEqual([['reset', 1_000_000 + RTT_US]]);
  });

  test('killing one process resets only its own connections, not all connections of the host', () => {
    const world = setting({ a: {}, b: {} });
    const client = connect(world, { from: 'a', to: 'b' });
    const peer = connect(world, { from: 'b', to: 'a', port: 'peer' });
    const heard = [hearing(world, client.accepting), hearing(world, peer.dialling)];
    world.network.resetHost('a', 'client');
    world.simulator.run();
    expect(heard).toEqual([[['reset', BASE_US]], []]);
    world.network.resetHost('a', 'member');
    world.simulator.run();
    expect(heard[1]!.map(([reason]) => reason)).toEqual(['reset']);
  });

  test('a client on the same host as a killed member survives and receives a reset', () => {
    const world = setting({ a: {}, b: {} });
    const local = connect(world, { from: 'a', to: 'a' });
    const heard = hearing(world, local.dialling);
    world.network.resetHost('a');
    world.simulator.run();
    expect(heard.map(([reason]) => reason)).toEqual(['reset']);
  });
});

describe('a power cut', () => {
  test('goes unnoticed by the peer until the restarted host sends a reset', () => {
    const world = setting(FAR);
    const { simulator, network } = world;
    const { dialling } = connect(world);
    const heard = hearing(world, dialling);
    network.silenceHost('b');
    dialling.send('anyone?', 10);
    simulator.run(simulator.nowUs + 400_000);
    expect([heard, dialling.open]).toEqual([[], true]);
    network.listen('b', 'client', () => {});
    simulator.run();
    // A probe is sent at 245.2 ms. The retransmission at 490.4 ms reaches a host that has forgotten the connection.
    expect(heard).toEqual([['reset', roundedUp(2 * (RTT_US + 200_000) + RTT_US)]]);
  });

  test('is detected by the next retransmission, even if a small message is sent before that', () => {
    const world = setting(FAR);
    const { simulator, network } = world;
    const { dialling } = connect(world);
    const heard = hearing(world, dialling);
    const switchOn = network.cutPower('b');
    dialling.send('first', 10);
    simulator.run(simulator.nowUs + 20_000_000);
    switchOn();
    dialling.send('second', 10);
    simulator.run();
    expect(heard).toEqual([['reset', roundedUp(128 * (RTT_US + 200_000) + RTT_US)]]);
  });

  test('lasts until all overlapping cuts have ended, and only then resets clients on the host', () => {
    const world = setting(FAR);
    const { simulator, network } = world;
    const server = hearing(world, connect(world, { from: 'a', to: 'b' }).dialling);
    const client = hearing(world, connect(world, { from: 'b', to: 'a' }).dialling);
    const dialled: string[] = [];
    const dial = () =>
      network.dial({
        from: 'b',
        to: 'a',
        port: 'client',
        roundTrips: 1,
        timeoutUs: 500_000,
        opened: () => dialled.push('opened'),
        failed: (reason) => dialled.push(reason),
      });
    const ends = [network.cutPower('b'), network.cutPower('b')];
    dial();
    simulator.run(simulator.nowUs + 1_000_000);
    ends[0]!();
    ends[0]!();
    network.listen('b', 'client', () => {});
    dial();
    simulator.run(simulator.nowUs + 1_000_000);
    expect([server, client, dialled]).toEqual([[], [], ['timed-out', 'timed-out']]);
    ends[1]!();
    dial();
    simulator.run(simulator.nowUs + 1_000_000);
    expect([server, client.map(([reason]) => reason), dialled[2]]).toEqual([[], ['reset'], 'opened']);
  });

  test('does not affect messages that have already left the host', () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world);
    const heard = hearing(world, dialling);
    accepting.send('last words', 10);
    world.network.silenceHost('b');
    world.simulator.run(world.simulator.nowUs + 1_000_000);
    expect(heard).toEqual([['last words', BACK_US]]);
  });
});

describe('a partition', () => {
  const RTO_US = RTT_US + 200_000;

  test.each([
    ['100 ms', 100_000, 1],
    ['300 ms', 300_000, 2],
    ['1.1 s', 1_100_000, 8],
    ['3 s', 3_000_000, 16],
  ])('of %s delays a message until the next retransmission', (_, blockedUs, timeouts) => {
    const world = setting(FAR);
    const { simulator, network } = world;
    const { dialling, accepting } = connect(world);
    const heard = hearing(world, accepting);
    const unblock = network.block('a', 'b');
    dialling.send('message', 100);
    simulator.schedule(blockedUs, unblock, undefined);
    simulator.run();
    expect(heard).toEqual([['message', roundedUp(timeouts * RTO_US + THERE_US)]]);
  });

  // Measured on Linux, on loopback.
  test.each([
    [10, 13.39],
    [20, 26.68],
    [30, 53.83],
  ])('of %d s on a low-latency path delays a message by about %d s', (blockedSec, measuredSec) => {
    const world = setting({ a: {}, b: {} });
    const { dialling, accepting } = connect(world);
    const heard = hearing(world, accepting);
    world.simulator.schedule(blockedSec * 1e6, world.network.block('a', 'b'), undefined);
    dialling.send('message', 100);
    world.simulator.run();
    expect(Math.abs(heard[0]![1] / 1e6 / measuredSec - 1)).toBeLessThan(0.03);
  });

  // Measured on Linux, with and without gso_max_segs 1.
  test.each([
    [1, 44_300],
    ['auto', 96_200],
  ] as const)('with %s segments per packet, the send buffer holds about %d bytes', (segmentsPerPacket, measured) => {
    const { dialling } = connect(setting(FAR, { config: { segmentsPerPacket } }));
    expect(Math.abs(dialling.sendBufferBytes / measured - 1)).toBeLessThan(0.03);
  });

  test('in one direction lets messages through in the other, but causes them to be retransmitted', () => {
    const world = setting(FAR);
    const { simulator, network } = world;
    const { dialling, accepting } = connect(world);
    const [a, b] = [hearing(world, dialling), hearing(world, accepting)];
    const writes = countingWrites(network, 'a');
    const unblock = network.block('b', 'a');
    dialling.send('there', 100);
    accepting.send('back', 100);
    simulator.schedule(900_000, unblock, undefined);
    simulator.run();
    expect(b).toEqual([['there', THERE_US]]);
    expect(a).toEqual([['back', roundedUp(4 * RTO_US + BACK_US)]]);
    // Four transmissions, after 0, 1, 2 and 4 timeouts, plus the acknowledgement of the message from b.
    expect(writes()).toBe(4 + 1);
    expect(dialling.unsentBytes).toBe(0);
  });

  test('does not reorder the messages sent before, during and after it', () => {
    const world = setting(FAR);
    const { simulator, network } = world;
    const { dialling, accepting } = connect(world);
    const heard = hearing(world, accepting);
    for (let i = 0; i < 100; i++) simulator.schedule(i * 20_000, () => dialling.send(i, 4000), undefined);
    const block = (): void => void simulator.schedule(700_000, network.block('a', 'b'), undefined);
    simulator.schedule(500_000, block, undefined);
    simulator.run();
    expect(heard.map(([message]) => message)).toEqual(Array.from({ length: 100 }, (_, i) => i));
    expect(dialling.unsentBytes).toBe(0);
  });

  test("times out the sender's connection once TCP runs out of retries", () => {
    const world = setting(FAR);
    const { simulator, network } = world;
    const { dialling, accepting } = connect(world);
    const [a, b] = [hearing(world, dialling), hearing(world, accepting)];
    const unblock = network.block('a', 'b');
    dialling.send('message', 100);
    simulator.run();
    // Timeouts double up to 120 s. The first one that expires at or after 924.6 s closes the connection.
    let elapsedUs = 0;
    for (let timeoutUs = RTO_US; elapsedUs < 924_600_000; timeoutUs *= 2) elapsedUs += Math.min(timeoutUs, 120_000_000);
    expect(a).toEqual([['timed-out', roundedUp(elapsedUs)]]);
    expect(b).toEqual([]);
    expect([dialling.open, dialling.send('late', 1)]).toEqual([false, false]);
    // The other end does not notice until it sends something.
    expect(accepting.open).toBe(true);
    unblock();
    accepting.send('hello?', 10);
    simulator.run();
    expect(b.map(([reason]) => reason)).toEqual(['reset']);
  });

  test('that outlasts the TCP user timeout closes the connection exactly at that timeout', () => {
    const world = setting(FAR);
    const { dialling } = connect(world, { unacknowledgedUs: 10_000_000 });
    const heard = hearing(world, dialling);
    world.network.block('a', 'b');
    dialling.send('message', 100);
    world.simulator.run();
    expect(heard).toEqual([['timed-out', 10_000_000]]);
  });

  test('that is shorter than the TCP user timeout does not close the connection', () => {
    const world = setting(FAR);
    const { dialling, accepting } = connect(world, { unacknowledgedUs: 10_000_000 });
    const heard = hearing(world, accepting);
    world.simulator.schedule(5_000_000, world.network.block('a', 'b'), undefined);
    dialling.send('message', 100);
    world.simulator.run();
    expect(heard.map(([message]) => message)).toEqual(['message']);
  });

  test('goes unnoticed on an idle connection', () => {
    const world = setting(FAR);
    const { dialling } = connect(world);
    world.network.block('a', 'b');
    world.network.block('b', 'a');
    world.simulator.run(world.simulator.nowUs + 3_600_000_000);
    expect(dialling.open).toBe(true);
  });
});

describe('a connection with packet loss', () => {
  test.each([1, 2, 3])('delivers every message once and in order, though some arrive late (seed %i)', (seed) => {
    const lossy = { delayUs: 5000, jitterUs: 1000, lossRatio: 0.05, duplicateRatio: 0.02, reorderRatio: 0.02 };
    const world = setting({ a: lossy, b: lossy }, { seed });
    const { simulator } = world;
    const { dialling, accepting } = connect(world);
    const [a, b] = [hearing(world, dialling), hearing(world, accepting)];
    const count = 1000;
    const startUs = simulator.nowUs;
    for (let i = 0; i < count; i++) {
      simulator.schedule(
        i * 20_000,
        () => {
          dialling.send(i, 100 + ((i * 997) % 3000));
          accepting.send(i, 50);
        },
        undefined,
      );
    }
    simulator.run();
    const all = Array.from({ length: count }, (_, i) => i);
    expect(a.map(([message]) => message)).toEqual(all);
    expect(b.map(([message]) => message)).toEqual(all);
    expect([dialling.unsentBytes, accepting.unsentBytes]).toEqual([0, 0]);
    const waits = b.map(([message, at]) => at - (message as number) * 20_000).sort((x, y) => x - y);
    expect(simulator.nowUs - startUs).toBeGreaterThan((count - 1) * 20_000);
    expect(waits[count / 2]).toBeLessThan(10_000);
    expect(waits[count - 1]).toBeGreaterThan(15_000);
  });

  test('retransmits a lost packet without a timeout once three later packets are acknowledged', () => {
    const world = setting({ a: { delayUs: 5000 }, b: { delayUs: 5000 } });
    const { simulator, network } = world;
    const { dialling, accepting } = connect(world);
    const heard = hearing(world, accepting);
    const unblock = network.block('a', 'b');
    dialling.send(0, 1000);
    unblock();
    for (let i = 1; i <= 5; i++) simulator.schedule(i * 500, () => dialling.send(i, 1000), undefined);
    simulator.run();
    const roundTripUs = 10_000 + 2 * BASE_US;
    // The third packet after the lost one is sent at 1.5 ms and acknowledged one RTT later.
    expect(heard).toEqual([0, 1, 2, 3, 4, 5].map((i) => [i, 1500 + roundTripUs + 5000 + BASE_US]));
  });

  test('retransmits packets that a full queue has dropped', () => {
    const lastArrivalUs = (limitPackets: number): number => {
      const world = setting({ a: { delayUs: 5000, limitPackets }, b: { delayUs: 5000 } });
      const { dialling, accepting } = connect(world);
      const heard = hearing(world, accepting);
      for (let i = 0; i < 30; i++) dialling.send(i, SEGMENT_BYTES);
      world.simulator.run();
      expect(heard.map(([message]) => message)).toEqual(Array.from({ length: 30 }, (_, i) => i));
      return heard[29]![1];
    };
    expect(lastArrivalUs(8)).toBeGreaterThan(lastArrivalUs(1000) + 5000);
  });

  test('has the same arrival times for the same seed', () => {
    const arrivals = (seed: number): [unknown, number][] => {
      const world = setting({ a: { delayUs: 5000, lossRatio: 0.1 }, b: {} }, { seed });
      const { dialling, accepting } = connect(world);
      const heard = hearing(world, accepting);
      for (let i = 0; i < 200; i++) world.simulator.schedule(i * 3000, () => dialling.send(i, 500), undefined);
      world.simulator.run();
      return heard;
    };
    expect(arrivals(5)).toEqual(arrivals(5));
    expect(arrivals(5)).not.toEqual(arrivals(6));
  });
});

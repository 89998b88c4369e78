import { describe, expect, test } from 'vitest';
import { type EgressDisturbance, NETEM_OFF, SEGMENT_BYTES } from '../../../src/model/network/index.ts';
import { Flow, Line } from '../../../src/model/network/line.ts';
import { autosizedBytes } from '../../../src/model/network/tcp.ts';
import { connect, type End, setting } from './setting.ts';

const GBIT = 1e9;
/** Payload that a wire of 1 Gbit/s carries: 1448 of 1538 bytes. */
const CARRIED_BYTES_PER_SEC = (GBIT / 8) * (SEGMENT_BYTES / (SEGMENT_BYTES + 90));

describe('a network line', () => {
  test('sends packets one after another and counts the headers of every segment', () => {
    const line = new Line(GBIT);
    expect(line.leaves(0, SEGMENT_BYTES, 'behind')).toBeCloseTo((1538 * 8) / 1000, 9);
    expect(line.leaves(0, 2 * SEGMENT_BYTES, 'behind')).toBeCloseTo((3 * 1538 * 8) / 1000, 9);
    expect(line.leaves(1000, SEGMENT_BYTES, 'behind')).toBeCloseTo(1000 + (1538 * 8) / 1000, 9);
  });

  test('lets a packet skip the queue, which delays the packets queued later', () => {
    const line = new Line(GBIT);
    const packetUs = (1538 * 8) / 1000;
    for (let i = 0; i < 100; i++) line.leaves(0, SEGMENT_BYTES, 'behind');
    expect(line.leaves(0, SEGMENT_BYTES, 'ahead')).toBeCloseTo(packetUs, 9);
    expect(line.leaves(0, SEGMENT_BYTES, 'ahead')).toBeCloseTo(2 * packetUs, 9);
    expect(line.leaves(0, SEGMENT_BYTES, 'behind')).toBeCloseTo(103 * packetUs, 9);
  });

  test('is free immediately after the delay that held its packets is removed', () => {
    const line = new Line(GBIT);
    line.leaves(300_000, SEGMENT_BYTES, 'behind');
    line.letGo(1000);
    expect(line.leaves(1000, SEGMENT_BYTES, 'behind')).toBeCloseTo(1000 + (1538 * 8) / 1000, 9);
  });

  test('holds back a connection that already has two packets queued', () => {
    const flow = new Flow();
    flow.add(50);
    expect(flow.heldUntilUs(0)).toBe(0);
    flow.add(80);
    expect([flow.heldUntilUs(0), flow.heldUntilUs(50)]).toEqual([50, 50]);
  });
});

/**
 * Runs bulk transfers from `a` to `b` and sends a message every 10 ms from `a` to `c`. Returns the bulk throughput and
 * the message latencies between 4 and 6 s.
 */
function shared(delayUs: number, options: { segments?: number | 'auto'; connections?: number } = {}) {
  const { simulator, network } = setting(
    { b: {}, c: {} },
    { config: { segmentsPerPacket: options.segments ?? 'auto' } },
  );
  network.addHost({ name: 'a', egress: NETEM_OFF, lineRateBitsPerSec: GBIT });
  const bulk = Array.from({ length: options.connections ?? 50 }, () => connect({ simulator, network }));
  const thin = connect({ simulator, network }, { to: 'c' });
  if (delayUs > 0) network.disturbEgress('a', { delayUs });
  let bytes = 0;
  const waitsUs: number[] = [];
  for (const { accepting } of bulk)
    accepting.onMessage = () => {
      bytes += 100_000;
    };
  thin.accepting.onMessage = (sentUs) => void waitsUs.push(simulator.nowUs - (sentUs as number));
  const keepFull = (): void => {
    for (const { dialling } of bulk) while (dialling.unsentBytes < 4_000_000) dialling.send('bulk', 100_000);
    simulator.schedule(10_000, keepFull, undefined);
  };
  const beat = (): void => {
    thin.dialling.send(simulator.nowUs, 200);
    simulator.schedule(10_000, beat, undefined);
  };
  keepFull();
  beat();
  const startUs = simulator.nowUs;
  simulator.run(startUs + 4_000_000);
  bytes = 0;
  waitsUs.length = 0;
  simulator.run(startUs + 6_000_000);
  return { bytesPerSec: bytes / 2, waitsUs };
}

describe('an interface that many connections share', () => {
  test.each([
    ['automatic packet size', 'auto' as const],
    ['one segment per packet', 1],
  ])('is saturated by bulk transfers without delaying a thin stream (%s)', { tags: 'long' }, (_name, segments) => {
    const { bytesPerSec, waitsUs } = shared(0, { segments });
    expect(bytesPerSec).toBeGreaterThan(0.97 * CARRIED_BYTES_PER_SEC);
    expect(bytesPerSec).toBeLessThan(1.01 * CARRIED_BYTES_PER_SEC);
    expect(waitsUs.length).toBeGreaterThan(150);
    expect(Math.max(...waitsUs)).toBeLessThan(1000);
  });

  test('slows down all connections when a delay makes the shared 1000-packet queue overflow', () => {
    const { bytesPerSec, waitsUs } = shared(100_000);
    // Throughput is limited to 1000 packets per delay, each with two segments or slightly more.
    expect(bytesPerSec).toBeGreaterThan(10e6);
    expect(bytesPerSec).toBeLessThan(45e6);
    expect(Math.min(...waitsUs)).toBeGreaterThanOrEqual(100_000);
    // Some of the thin stream's packets are among those that are dropped.
    expect(Math.max(...waitsUs)).toBeGreaterThan(200_000);
  });

  test('divides its bandwidth evenly among the connections', () => {
    const { simulator, network } = setting({ b: {} }, { config: { segmentsPerPacket: 'auto' } });
    network.addHost({ name: 'a', egress: NETEM_OFF, lineRateBitsPerSec: GBIT });
    const ends = Array.from({ length: 10 }, () => connect({ simulator, network }));
    const got = new Map<End, number>();
    for (const { dialling, accepting } of ends) {
      accepting.onMessage = () => void got.set(accepting, (got.get(accepting) ?? 0) + 1);
      for (let i = 0; i < 1000; i++) dialling.send(i, 50_000);
    }
    simulator.run(simulator.nowUs + 2_000_000);
    const counts = [...got.values()];
    expect(counts).toHaveLength(10);
    expect(Math.max(...counts) / Math.min(...counts)).toBeLessThan(1.1);
  });

  test('delivers the messages of a connection in order while the delay changes', () => {
    const { simulator, network } = setting({ b: {} }, { config: { segmentsPerPacket: 'auto' } });
    network.addHost({ name: 'a', egress: NETEM_OFF, lineRateBitsPerSec: GBIT / 100 });
    const { dialling, accepting } = connect({ simulator, network });
    const got: unknown[] = [];
    accepting.onMessage = (message) => void got.push(message);
    for (let i = 0; i < 300; i++) {
      simulator.schedule(i * 5000, () => dialling.send(i, (i * 7919) % 40_000), undefined);
    }
    const delay = (): void => {
      simulator.schedule(150_000, network.disturbEgress('a', { delayUs: 50_000 }), undefined);
    };
    for (let i = 0; i < 5; i++) simulator.schedule(i * 300_000, delay, undefined);
    simulator.run(simulator.nowUs + 60_000_000);
    expect(got).toEqual(Array.from({ length: 300 }, (_, i) => i));
  });
});

describe('a network line behind netem', () => {
  function behind(egress: Partial<EgressDisturbance>, rate = GBIT) {
    const { simulator, network } = setting({ b: {} }, { config: { segmentsPerPacket: 'auto' } });
    network.addHost({ name: 'a', egress: NETEM_OFF, lineRateBitsPerSec: rate });
    const ends = connect({ simulator, network });
    network.disturbEgress('a', egress);
    return { simulator, network, ...ends };
  }

  test('preserves jitter by not holding a datagram behind one that is due later', () => {
    const { simulator, network } = behind({ delayUs: 20_000, jitterUs: 20_000 });
    const tookUs: number[] = [];
    const startUs = simulator.nowUs;
    for (let i = 0; i < 500; i++) {
      simulator.schedule(
        i * 100,
        () => {
          const sentUs = simulator.nowUs;
          network.datagram('a', 'b', 100, () => tookUs.push(simulator.nowUs - sentUs));
        },
        undefined,
      );
    }
    simulator.run(startUs + 1_000_000);
    expect(tookUs).toHaveLength(500);
    const mean = tookUs.reduce((sum, us) => sum + us, 0) / 500;
    expect(mean).toBeGreaterThan(18_000);
    expect(mean).toBeLessThan(22_500);
    expect(Math.min(...tookUs)).toBeLessThan(2000);
  });

  test('does not hold back reordered packets that skip the delay', () => {
    const { simulator, network } = behind({ delayUs: 50_000, reorderRatio: 0.5 });
    const tookUs: number[] = [];
    for (let i = 0; i < 200; i++) {
      simulator.schedule(
        i * 1000,
        () => {
          const sentUs = simulator.nowUs;
          network.datagram('a', 'b', 100, () => tookUs.push(simulator.nowUs - sentUs));
        },
        undefined,
      );
    }
    simulator.run();
    const soon = tookUs.filter((us) => us < 1000).length;
    expect(soon).toBeGreaterThan(70);
    expect(soon).toBeLessThan(130);
  });

  test('runs at its full rate when netem is limited to the same rate', () => {
    const { simulator, network } = setting({ b: {} });
    const egress = { ...NETEM_OFF, rateBitsPerSec: 10e6 };
    network.addHost({ name: 'a', egress, lineRateBitsPerSec: 10e6 });
    const { dialling, accepting } = connect({ simulator, network });
    const startUs = simulator.nowUs;
    let tookUs = 0;
    accepting.onMessage = () => {
      tookUs = simulator.nowUs - startUs;
    };
    // Ten segments fill the initial window.
    dialling.send('x', 10 * SEGMENT_BYTES);
    simulator.run();
    const wireUs = 10 * 1538 * 0.8;
    expect(tookUs).toBeGreaterThan(wireUs);
    expect(tookUs).toBeLessThan(1.2 * wireUs);
  });

  test('stays at its line rate while packet loss is switched on and off', () => {
    const { simulator, network, dialling, accepting } = behind({}, 10e6);
    let bytes = 0;
    accepting.onMessage = () => {
      bytes += 10_000;
    };
    for (let i = 0; i < 1000; i++) dialling.send(i, 10_000);
    const startUs = simulator.nowUs;
    const lose = (): void => {
      simulator.schedule(20_000, network.disturbEgress('a', { lossRatio: 1e-9 }), undefined);
    };
    for (let i = 0; i < 50; i++) simulator.schedule(i * 40_000, lose, undefined);
    simulator.run(startUs + 2_000_000);
    expect(bytes / 2).toBeGreaterThan(0.9 * (CARRIED_BYTES_PER_SEC / 100));
    expect(bytes / 2).toBeLessThan(1.01 * (CARRIED_BYTES_PER_SEC / 100));
  });

  test.each(['close', 'reset', 'silence'] as const)(
    'delivers queued messages in order until a connection ends (%s)',
    (end) => {
      const { simulator, network, dialling, accepting } = behind({}, 1e6);
      const heard: unknown[] = [];
      accepting.onMessage = (message) => heard.push(message);
      accepting.onClose = (reason) => heard.push(reason);
      for (let i = 0; i < 20; i++) dialling.send(i, 10_000);
      simulator.schedule(
        500_000,
        () => {
          if (end === 'close') dialling.close();
          else if (end === 'reset') network.resetHost('a');
          else network.silenceHost('a');
        },
        undefined,
      );
      simulator.run(simulator.nowUs + 30_000_000);
      const inOrder = Array.from({ length: 20 }, (_, i) => i as unknown);
      // At 125,000 bytes per second, about six messages arrive in the first half second.
      if (end === 'close') expect(heard).toEqual([...inOrder, 'closed']);
      else {
        const messages = heard.filter((each) => typeof each === 'number');
        expect(messages).toEqual(inOrder.slice(0, messages.length));
        expect(messages.length).toBeGreaterThan(3);
        expect(messages.length).toBeLessThan(10);
        expect(heard.filter((each) => typeof each !== 'number')).toEqual(end === 'reset' ? ['reset'] : []);
      }
    },
  );

  test('does not shrink the congestion window when a response is queued behind one in flight', () => {
    const { simulator, dialling } = behind({ delayUs: 300_000, limitPackets: 100_000 });
    const { window } = (dialling as unknown as { direction: { window: { cwndBytes: number } } }).direction;
    dialling.send('warms up', 12_000_000);
    simulator.run();
    dialling.send('second', 12_000_000);
    // More than two timeouts later.
    simulator.run(simulator.nowUs + 1_150_000);
    const before = window.cwndBytes;
    expect(before).toBeGreaterThan(2_000_000);
    expect(dialling.unsentBytes).toBeGreaterThan(1_000_000);
    dialling.send('third', 12_000_000);
    expect(window.cwndBytes).toBe(before);
  });
});

test('a message on a slow, otherwise idle line arrives after its serialisation time', () => {
  const { simulator, network } = setting({ b: {} });
  network.addHost({ name: 'a', egress: NETEM_OFF, lineRateBitsPerSec: 10e6 });
  const { dialling, accepting } = connect({ simulator, network });
  let arrivedUs = 0;
  accepting.onMessage = () => {
    arrivedUs = simulator.nowUs;
  };
  const startUs = simulator.nowUs;
  dialling.send('x', 1_000_000);
  simulator.run();
  const wireUs = (1_000_000 + Math.ceil(1_000_000 / SEGMENT_BYTES) * 90) * 0.8;
  expect(arrivedUs - startUs).toBeGreaterThanOrEqual(wireUs);
  expect(arrivedUs - startUs).toBeLessThan(wireUs * 1.01);
});

test.each([
  // cwnd, ssthresh, round trip in µs, segments
  [10 * SEGMENT_BYTES, Number.POSITIVE_INFINITY, 300_000, 2],
  [1000 * SEGMENT_BYTES, Number.POSITIVE_INFINITY, 200_000, 9],
  [1000 * SEGMENT_BYTES, 1000 * SEGMENT_BYTES, 200_000, 5],
  [1000 * SEGMENT_BYTES, Number.POSITIVE_INFINITY, 500, 44],
  [30 * SEGMENT_BYTES, Number.POSITIVE_INFINITY, 500, 10],
])(
  'with cwnd %i bytes, ssthresh %d and an RTT of %i µs, a packet holds %i segments',
  (cwnd, ssthresh, srttUs, segments) => {
    expect(autosizedBytes(cwnd, ssthresh, srttUs)).toBe(segments * SEGMENT_BYTES);
  },
);

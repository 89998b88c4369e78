import { describe, expect, test } from 'vitest';
import { SEGMENT_BYTES } from '../../../src/model/network/index.ts';
import { LOST } from '../../../src/model/network/netem.ts';
import { BASE_US, connect, setting } from './setting.ts';

const ONE_WAY_MS = 20;
const RTT_MS = 2 * ONE_WAY_MS;
/** A timer fires at most two 4 ms ticks after it is due. */
const TICKS_MS = 8;

/** Decides whether a data packet, numbered from 0, is lost or by how many ms it is delayed. */
type Fates = (packet: number) => 'lost' | number | undefined;

/** A connection whose packets are simulated one by one. Times are in ms from its opening. */
function scripted(fates: Fates, lostAcks: readonly number[] = []) {
  const egress = { delayUs: 1000 * ONE_WAY_MS - BASE_US, lossRatio: 1e-12 };
  const world = setting({ a: egress, b: egress });
  const { simulator, network } = world;
  const { dialling, accepting } = connect(world);
  const startUs = simulator.nowUs;
  const nowMs = (): number => (simulator.nowUs - startUs) / 1000;
  const packets: { readonly atMs: number; readonly bytes: number }[] = [];
  const arrivalsMs: number[] = [];
  const [path, back] = [network.path('a', 'b', 'request'), network.path('b', 'a', 'response')];
  const [carry, carryBack] = [path.packet.bind(path), back.packet.bind(back)];
  path.packet = (nowUs, bytes, flow) => {
    const fate = fates(packets.push({ atMs: nowMs(), bytes }) - 1) ?? 0;
    return fate === 'lost' ? LOST : carry(nowUs, bytes, flow) + 1000 * fate;
  };
  let acks = 0;
  back.packet = (nowUs, bytes) => (lostAcks.includes(acks++) ? LOST : carryBack(nowUs, bytes));
  accepting.onMessage = () => void arrivalsMs.push(nowMs());
  return {
    packets,
    arrivalsMs,
    /** Sends messages of one size at these times, and runs until all are acknowledged. */
    run(timesMs: readonly number[], bytes = SEGMENT_BYTES): void {
      for (const ms of timesMs) simulator.scheduleAt(startUs + 1000 * ms, () => dialling.send(ms, bytes), undefined);
      simulator.run();
      expect(arrivalsMs).toHaveLength(timesMs.length);
    },
  };
}

const losing =
  (...numbers: number[]): Fates =>
  (packet) =>
    numbers.includes(packet) ? 'lost' : undefined;
const every = (stepMs: number, count: number, fromMs = 0): number[] =>
  Array.from({ length: count }, (_, i) => fromMs + i * stepMs);

function expectAfterTimer(actualMs: number | undefined, dueMs: number): void {
  expect(actualMs).toBeGreaterThanOrEqual(dueMs);
  expect(actualMs).toBeLessThanOrEqual(dueMs + TICKS_MS);
}

describe('TCP loss detection', () => {
  test('retransmits after 1.25 RTT plus timer granularity if only one packet follows the lost one', () => {
    const { run, packets } = scripted(losing(0));
    run([0, 1]);
    expectAfterTimer(packets[2]!.atMs, 1.25 * RTT_MS + 2);
  });

  test('sends a tail loss probe after two RTTs, which reveals that the previous packet was lost', () => {
    const { run, packets, arrivalsMs } = scripted(losing(0, 1));
    run([0, 0]);
    expectAfterTimer(packets[2]!.atMs, 2 * RTT_MS + 2);
    expect(arrivalsMs[0]).toBe(packets[2]!.atMs + RTT_MS + ONE_WAY_MS);
  });

  test('detects a lost retransmission without a timeout when a later packet is acknowledged', () => {
    const { run, arrivalsMs } = scripted(losing(0, 8));
    run([...every(1, 8), 50]);
    expect(arrivalsMs[0]).toBe(50 + RTT_MS + ONE_WAY_MS);
  });

  test('makes no extra retransmission when an acknowledgement is lost', () => {
    const { run, packets } = scripted(losing(0), [0]);
    run(every(1, 5));
    expect(packets).toHaveLength(6);
  });
});

describe('fast recovery', () => {
  test('sends one packet for every two delivered, and ends with half the window', () => {
    const { run, packets } = scripted(losing(0));
    run(every(0, 40));
    const inRound = (round: number): number => packets.filter(({ atMs }) => atMs === round * RTT_MS).length;
    expect([0, 1, 2, 3].map(inRound)).toEqual([10, 5, 5, 6]);
    expect(packets).toHaveLength(41);
  });

  test('falls back to the timeout if the retransmission is lost while little data is in flight', () => {
    const { run, packets, arrivalsMs } = scripted(losing(0, 2));
    run([0, 1, ...every(5, 10, 70)]);
    expectAfterTimer(packets[3]!.atMs, packets[2]!.atMs + RTT_MS + 200);
    expect(arrivalsMs[0]).toBe(packets[3]!.atMs + ONE_WAY_MS);
  });
});

describe('small messages', () => {
  test('share a packet if they are sent at the same instant', () => {
    const { run, packets } = scripted(losing());
    run([0, 0, 0, 1], 100);
    expect(packets.map(({ atMs }) => atMs)).toEqual([0, 1]);
  });

  test('are retransmitted together', () => {
    const { run, packets } = scripted(losing(0, 1, 2, 3));
    run([0, 1, 2], 100);
    expect(packets.map(({ bytes }) => bytes)).toEqual([100, 100, 100, 100, 300]);
  });

  test('each count as a whole packet against the congestion window after a timeout', () => {
    const { run, packets } = scripted(losing(0, 1));
    run([0, ...every(1, 10, 600)], 100);
    expect(packets.slice(3).map(({ atMs, bytes }) => [atMs, bytes])).toEqual([
      [600, 100],
      [601, 100],
      [600 + RTT_MS, 800],
    ]);
  });
});

describe('a packet that is late but not lost', () => {
  /** Measures the congestion window as the number of packets that leave at once from a burst at `startMs`. */
  function windowAfter(fates: Fates, startMs: number): number {
    const { run, packets } = scripted(fates);
    run([...every(1, 5), ...every(0, 10, startMs)]);
    return packets.filter(({ atMs }) => atMs === startMs).length;
  }

  test('leaves the congestion window unchanged, whereas a lost packet halves it', () => {
    expect(windowAfter((packet) => (packet === 0 ? 15 : 0), 200)).toBe(10);
    expect(windowAfter(losing(0), 200)).toBe(5);
  });

  test('leaves the congestion window unchanged even if it caused a timeout', () => {
    expect(windowAfter((packet) => (packet < 7 ? 400 : 0), 900)).toBe(10);
    expect(windowAfter((packet) => (packet < 6 ? 'lost' : 0), 900)).toBeLessThan(7);
  });

  test('widens the reordering window, until such packets are no longer retransmitted', () => {
    const rounds = every(150, 8);
    let startsRound = (_packet: number): boolean => false;
    const { run, packets } = scripted((packet) => (startsRound(packet) ? 28 : 0));
    startsRound = (packet) => rounds.includes(packets[packet]!.atMs);
    run(rounds.flatMap((ms) => every(1, 4, ms)));
    const retransmissions = rounds.map((ms) => packets.filter(({ atMs }) => atMs > ms + 3 && atMs < ms + 150).length);
    expect(retransmissions.slice(0, 2)).toEqual([1, 1]);
    expect(retransmissions.slice(3)).toEqual([0, 0, 0, 0, 0]);
  });
});

import { describe, expect, test } from 'vitest';
import { Cpu, Simulator } from '../../../src/engine/index.ts';
import type { DiskConfig } from '../../../src/model/etcd/index.ts';
import { Disk } from '../../../src/model/etcd/index.ts';
import { volumeDisk } from '../../../src/scenario/volumes.ts';

const AS_IT_IS = { factor: 1, extraUs: 0 };

/** Creates a disk whose flushes take 1 ms. `over` records when each flush ended, in ms. */
function disk({ cores = 1, ...config }: Partial<DiskConfig> & { readonly cores?: number } = {}) {
  const simulator = new Simulator('disk');
  const cpu = new Cpu(simulator, cores);
  const full: DiskConfig = {
    fsync: { kind: 'constant', valueUs: 1000 },
    syncUs: 0,
    kernelUs: 0,
    writeBytesPerSec: 0,
    ...config,
  };
  const over: [string, number][] = [];
  const made = new Disk({ simulator, cpu, config: full, owner: 'm1' });
  const flush = (name: string, bytes = 0, slowdown = AS_IT_IS): void =>
    made.flush(bytes, slowdown, () => over.push([name, simulator.nowUs / 1000]));
  const at = (ms: number, name: string): void => simulator.scheduleAt(ms * 1000, () => flush(name), undefined);
  return { simulator, cpu, over, flush, at };
}

describe('a disk', () => {
  test('runs one flush at a time, and merges waiting requests into the next flush', () => {
    const { simulator, over, at } = disk();
    at(0, 'a');
    at(0.2, 'b');
    at(0.7, 'c');
    at(5, 'd');
    simulator.run();
    expect(over).toEqual([
      ['a', 1],
      ['b', 2],
      ['c', 2],
      ['d', 6],
    ]);
  });

  test.each([
    [1, 170],
    [0, 25],
  ])('configured as a 32 GiB Premium SSD with a credit ratio of %d writes %d MB/s', (credits, megabytesPerSec) => {
    const { fsync: _, ...volume } = volumeDisk('premium-ssd', { sizeBytes: 32 * 2 ** 30, credits });
    const { simulator, flush } = disk(volume);
    for (let i = 0; i < 20; i++) {
      flush('large', 10e6);
      simulator.run();
    }
    expect(200e6 / simulator.nowUs / megabytesPerSec).toBeCloseTo(1, 1);
  });

  test('has a queue for each core of its machine', () => {
    const { simulator, over, at } = disk({ cores: 2 });
    at(0, 'a');
    at(0.4, 'b');
    at(0.6, 'c');
    simulator.run();
    expect(over).toEqual([
      ['a', 1],
      ['b', 1.4],
      ['c', 2],
    ]);
  });

  test('times a merged flush by its total size and the worst slowdown among its requests', () => {
    const { simulator, over, flush } = disk({ writeBytesPerSec: 1e6 });
    flush('first', 500);
    flush('b', 1000);
    flush('slow', 1000, { factor: 3, extraUs: 500 });
    simulator.run();
    expect(over).toEqual([
      ['first', 1.5],
      ['b', 1.5 + 2 + 3.5],
      ['slow', 1.5 + 2 + 3.5],
    ]);
  });

  test('uses CPU time on its machine, which does not count against a CPU quota', () => {
    for (const [cores, busyUs] of [
      [1, 300],
      [0.3, 0],
    ] as const) {
      const { simulator, cpu, flush } = disk({ cores, kernelUs: 300 });
      flush('a');
      simulator.run();
      expect(simulator.nowUs - cpu.idleUs).toBe(busyUs);
    }
  });
});

describe('a disk with slow phases', () => {
  const constant = (ms: number) => ({ kind: 'constant', valueUs: ms * 1000 }) as const;

  test('flushes slowly during those phases, which advance even while the disk is idle', () => {
    const { simulator, over, at } = disk({
      slowPhases: { fsync: constant(50), between: constant(1000), lasting: constant(500) },
    });
    for (const ms of [0, 1001, 1499, 1550, 9900, 10_100]) at(ms, `${ms}`);
    simulator.run();
    expect(over).toEqual([
      ['0', 1],
      ['1001', 1051],
      ['1499', 1549],
      ['1550', 1551],
      ['9900', 9901],
      ['10100', 10_150],
    ]);
  });
});

describe('a disk with neighbours', () => {
  test("queues flushes behind the neighbours' writes", () => {
    const { simulator, over, at } = disk({
      neighbours: { writesPerSec: 50, lasting: { kind: 'constant', valueUs: 10_000 } },
    });
    for (let i = 0; i < 2000; i++) at(i * 100, String(i));
    simulator.run();
    const waitsMs = over.map(([name, ms]) => ms - Number(name) * 100 - 1);
    const mean = waitsMs.reduce((sum, ms) => sum + ms, 0) / waitsMs.length;
    // M/D/1: the disk is busy half of the time, so the mean wait is 0.5 * 10 ms / (2 * 0.5).
    expect(mean).toBeGreaterThan(4.2);
    expect(mean).toBeLessThan(5.8);
    const waiting = waitsMs.filter((ms) => ms > 0.001).length / waitsMs.length;
    expect(waiting).toBeGreaterThan(0.45);
    expect(waiting).toBeLessThan(0.55);
  });
});

describe('a cloud volume', () => {
  const operations = { baselinePerSec: 100, burstPerSec: 500, credits: 50, mostCredits: 50 };

  test('bursts until its credits are spent, and then falls back to its baseline rate', () => {
    const { simulator, over, at } = disk({ operations });
    for (let ms = 0; ms < 2000; ms++) at(ms, String(ms));
    simulator.run();
    const within = (fromMs: number, toMs: number) =>
      new Set(over.filter(([, ms]) => ms > fromMs && ms <= toMs).map(([, ms]) => ms)).size;
    expect(within(0, 100)).toBeGreaterThan(30);
    expect(within(1000, 2000)).toBeGreaterThan(90);
    expect(within(1000, 2000)).toBeLessThan(101);
  });

  test('earns credits while idle, up to its maximum balance', () => {
    const { simulator, over, at } = disk({ operations: { ...operations, credits: 0, mostCredits: 2 } });
    for (const ms of [0, 5000, 5003, 5006]) at(ms, `${ms}`);
    simulator.run();
    expect(over.map(([, ms]) => ms)).toEqual([11, 5001, 5004, 5011]);
  });

  test('counts a large write as several operations', () => {
    const { simulator, over, flush } = disk({ operations: { ...operations, credits: 3 } });
    flush('large', 1e6);
    simulator.run();
    expect(over).toEqual([['large', 11]]);
  });
});

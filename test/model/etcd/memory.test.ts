import { describe, expect, it } from 'vitest';
import { prefixRangeEnd, type RangeRequest } from '../../../src/model/api/index.ts';
import { MemoryKills } from '../../../src/model/etcd/memory.ts';
import { Observations } from '../../../src/model/observations.ts';
import { put, type Setting, TestCluster } from './cluster-fixture.ts';

/** About 20 MB. */
const LIST: RangeRequest = { kind: 'range', key: '/k/', rangeEnd: prefixRangeEnd('/k/') };
const PREFILL = { size: '22MB', keys: 2000, prefix: '/k/' };

function started({ cluster, ...setting }: Setting = {}) {
  const costs = { byteUs: 0.005 };
  const test = TestCluster.settled({ members: 1, costs, ...setting, cluster: { prefill: PREFILL, ...cluster } });
  const [member, client] = [test.member('m1'), test.client('m1')];
  const restBytes = member.metrics.peakMemoryBytes;
  const growthMB = (): number => (member.metrics.peakMemoryBytes - restBytes) / 1e6;
  return { test, member, client, restBytes, growthMB };
}

function growthMB(readers: number, request: RangeRequest, setting?: Setting): number {
  const run = started(setting);
  const lists = Array.from({ length: readers }, () => run.test.send(run.client, request));
  run.test.runUntil(() => lists.every(({ outcome }) => outcome?.kind === 'range'));
  return run.growthMB();
}

describe('the memory used by responses in flight', () => {
  // measurements/memory/calibration.csv
  it.each([
    [1, 74],
    [16, 673],
  ])('for %d lists of 20 MB is about %d MB', (readers, measuredMB) => {
    expect(Math.abs(growthMB(readers, LIST) / measuredMB - 1)).toBeLessThan(0.2);
  });

  it('is much lower with pagination or streaming', () => {
    expect(growthMB(16, { ...LIST, limit: 100 })).toBeLessThan(40);
    expect(growthMB(16, { ...LIST, streamed: true }, { version: '3.7' })).toBeLessThan(60);
  });

  it('grows if the client receives them slowly', () => {
    const oneByOne = (delay: string): number => {
      const run = started({ delay });
      for (let i = 0; i < 8; i++) {
        run.test.send(run.client, LIST);
        run.test.runFor(200_000);
      }
      return run.growthMB();
    };
    expect(oneByOne('0ms')).toBeLessThan(90);
    expect(oneByOne('200ms')).toBeGreaterThan(300);
  });

  it('is released later, but still counts towards the peak', () => {
    const { test, member, client, restBytes, growthMB } = started();
    test.call(client, LIST);
    test.runFor(130e6);
    member.measure();
    expect(member.metrics.memoryBytes.value).toBeCloseTo(restBytes, -5);
    expect(growthMB()).toBeGreaterThan(70);
  });
});

describe('a memory limit', () => {
  it('kills a member that exceeds it, and the member restarts with its data', () => {
    const observations = new Observations();
    const kinds: string[] = [];
    observations.subscribe('roles', ({ kind }) => kinds.push(kind));
    const { test, member, client } = started({ cluster: { 'memory-limit': '100MB' }, observations });
    kinds.length = 0;
    test.call(client, put('a'));
    test.send(client, LIST, 100_000);
    test.runFor(500_000);
    expect([member.up, kinds]).toEqual([false, ['out-of-memory', 'crashed']]);
    expect(test.call(client, { kind: 'range', key: 'a' }).outcome).toMatchObject({ count: 1 });
    expect(member.memoryKills.count).toBe(1);
    expect(member.incarnations[0]!.peakMemoryBytes).toBe(100e6);
  });

  it('also counts the Raft log', () => {
    const { test, member, client } = started({ cluster: { 'memory-limit': '100MB' } });
    let puts = 0;
    while (test.call(client, put('a', 'a', 1e6)).outcome.kind === 'put') puts++;
    // The program takes 50 MB, and each entry counts twice, so the 25th entry exceeds the limit.
    expect([puts, member.memoryKills.count]).toEqual([24, 1]);
  });

  it('does not count the database file', () => {
    const { test, member } = started({ cluster: { 'memory-limit': '64MB' } });
    test.runFor(5e6);
    expect([member.up, member.memoryKills.count]).toEqual([true, 0]);
  });

  it('increases the restart back-off after each kill, until the member has run for ten minutes', () => {
    const kills = new MemoryKills();
    let nowUs = 0;
    const waitSec = (ranSec: number): number => {
      const waitUs = kills.add(nowUs + ranSec * 1e6);
      nowUs += ranSec * 1e6 + waitUs;
      return waitUs / 1e6;
    };
    expect([5, 5, 5, 5, 5, 5, 5, 5, 601, 5].map(waitSec)).toEqual([1, 10, 20, 40, 80, 160, 300, 300, 1, 10]);
  });
});

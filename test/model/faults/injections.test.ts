import { describe, expect, test } from 'vitest';
import { type FaultConfig, faults, scheduleFaults } from '../../../src/model/faults/index.ts';
import { faultText } from '../../../src/run/measuring/timeline.ts';
import { get, put, type Setting, TestCluster } from '../etcd/cluster-fixture.ts';

const SECOND_US = 1_000_000;

interface Noted {
  readonly text: string;
  readonly atS: number;
}

/** Creates a settled cluster with m1 as the leader, and schedules these faults relative to the current time. */
function withFaults(configs: readonly Partial<FaultConfig>[], setting: Setting = {}) {
  const test = TestCluster.settled(setting);
  const { simulator, network, members, clientHosts } = test.cluster;
  const startUs = test.nowUs;
  const notes: Noted[] = [];
  const whole = configs.map(
    (config): FaultConfig => ({ atUs: 0, everyUs: 0, forUs: 0, action: 'pause', target: 'm1', options: {}, ...config }),
  );
  scheduleFaults(whole, {
    env: { simulator, network, members, clientHosts },
    faultNamed: (name) => faults.find((fault) => fault.name === name)!,
    publish: (event) => notes.push({ text: faultText(event), atS: Math.round((event.atUs - startUs) / 1e5) / 10 }),
  });
  return { test, notes, runTo: (seconds: number) => test.runFor(startUs + seconds * SECOND_US - test.nowUs) };
}

describe('when faults overlap', () => {
  test('the longer delay applies, and the original delay returns afterwards', () => {
    const delayed = (atS: number, forS: number, delay: string): Partial<FaultConfig> => ({
      action: 'egress-delay',
      atUs: atS * SECOND_US,
      forUs: forS * SECOND_US,
      options: { delay },
    });
    const { test, runTo } = withFaults([delayed(1, 4, '50ms'), delayed(2, 2, '20ms'), delayed(3, 4, '10ms')], {
      delay: '3ms',
    });
    const { network } = test.cluster;
    const delays = [0.5, 1.5, 2.5, 4.5, 5.5, 7.5].map((second) => {
      runTo(second);
      return network.egress(test.member('m1').address.host).delayUs / 1000;
    });
    expect(delays).toEqual([3, 50, 50, 50, 10, 3]);
  });

  test('the clock rate that differs from 1 by the largest factor applies', () => {
    const { members } = TestCluster.settled().cluster;
    const ends = [1.5, 0.5, 2].map((clockRate) => {
      const end = members[0]!.disturb({ clockRate });
      return { end, rate: members[0]!.condition.clockRate };
    });
    expect(ends.map(({ rate }) => rate)).toEqual([1.5, 0.5, 2]);
    ends[2]!.end();
    expect(members[0]!.condition.clockRate).toBe(0.5);
  });

  test('a member stays down until its `crash`, `torn-write` and `failing-disk` faults have all ended', () => {
    const { test, runTo } = withFaults([
      { action: 'crash', atUs: SECOND_US, forUs: 2 * SECOND_US },
      { action: 'torn-write', atUs: 2 * SECOND_US, forUs: 3 * SECOND_US },
      { action: 'failing-disk', atUs: 4 * SECOND_US, forUs: 3 * SECOND_US },
    ]);
    const ups = [0.5, 1.5, 3.5, 5.5, 7.5].map((second) => {
      runTo(second);
      return test.member('m1').up;
    });
    expect(ups).toEqual([true, false, false, false, true]);
  });

  test('the latest membership change applies, and the original membership returns afterwards', () => {
    const change = (atS: number, forS: number, kind: string): Partial<FaultConfig> => ({
      action: 'change-members',
      target: 'm3',
      options: { change: kind },
      atUs: atS * SECOND_US,
      forUs: forS * SECOND_US,
    });
    const { test, runTo } = withFaults([change(1, 6, 'remove'), change(3, 6, 'remove'), change(5, 6, 'add')]);
    const ins = [0.5, 2, 4, 6, 8, 10, 12].map((second) => {
      runTo(second);
      return test.leader!.voters.includes(3 as never);
    });
    expect(ins).toEqual([true, false, false, true, true, true, true]);
  });
});

test('a member that an operator has stopped stays down when a crash ends', () => {
  const { test, runTo } = withFaults([{ action: 'crash', target: 'm3', atUs: SECOND_US, forUs: SECOND_US }]);
  test.member('m3').crash();
  runTo(3);
  expect(test.member('m3').up).toBe(false);
  test.member('m3').start();
  expect(test.runUntil(() => test.converged)).toBe(true);
});

describe('a member that restarts during another fault', () => {
  const crash = { action: 'crash', target: 'm1', atUs: SECOND_US, forUs: SECOND_US };

  test('still has a slow disk', () => {
    const { test, runTo } = withFaults([{ action: 'slow-disk', options: { extra: '50ms' } }, crash], { members: 1 });
    runTo(5);
    const client = test.client('m1');
    expect(test.call(client, put('a')).tookUs).toBeGreaterThan(50_000);
    expect(test.member('m1').incarnations).toHaveLength(2);
  });

  test('no longer hangs, and responds before the pause would have ended', () => {
    const { test, runTo } = withFaults([{ action: 'pause', forUs: 6 * SECOND_US }, crash], { members: 1 });
    const client = test.cluster.programs[0]!.newClient('c');
    runTo(3);
    const read = test.send(client, get('a'), 60 * SECOND_US);
    runTo(5.9);
    expect([test.member('m1').up, read.outcome?.kind]).toEqual([true, 'range']);
  });

  test('still loses its messages', () => {
    const { test, runTo } = withFaults([
      { action: 'message-loss', options: { ratio: 1 }, forUs: 20 * SECOND_US },
      crash,
    ]);
    runTo(15);
    // m1 receives the leader's messages, but its own messages are lost, so it can neither lead nor vote.
    expect(test.leader!.name).not.toBe('m1');
    expect(test.member('m1').condition.messageLossRatio).toBe(1);
    expect(test.runUntil(() => test.converged)).toBe(true);
  });
});

describe('a member without power', () => {
  /** How many seconds a client waits for the result of a write that it sends just before or after the fault. */
  const waitsS = (action: string, sentS: number, keepalive = '0s'): number => {
    const setting = { client: { 'keepalive-time': keepalive }, fsync: '100ms' };
    const { test, runTo } = withFaults([{ action, target: 'm2', atUs: SECOND_US }], setting);
    const client = test.client('m2');
    runTo(sentS);
    const write = test.send(client, put('a'), 0);
    runTo(1100);
    return (write.endUs - write.startUs) / SECOND_US;
  };

  test('leaves its connections open, so clients wait for a TCP or keepalive timeout', () => {
    expect(waitsS('power-off', 1.05)).toBeGreaterThan(900);
    expect(waitsS('power-off', 0.95, '10s')).toBeGreaterThan(10);
    expect(waitsS('power-off', 0.95, '10s')).toBeLessThan(35);
    expect(waitsS('crash', 0.95)).toBeLessThan(0.1);
  });
});

describe('a repeated fault', () => {
  test('never ends if it lasts longer than its interval', () => {
    const repeated = { everyUs: SECOND_US, forUs: 1.5 * SECOND_US, action: 'slow-disk', options: { factor: 7 } };
    const { test, runTo } = withFaults([repeated]);
    for (let second = 0.1; second < 6; second += 0.2) {
      runTo(second);
      expect(test.member('m1').condition.fsyncFactor).toBe(7);
    }
  });

  test('targets the current leader each time, and ends on the member that it was injected into', () => {
    const { test, notes, runTo } = withFaults(
      [{ action: 'crash', target: 'leader', everyUs: 10 * SECOND_US, forUs: 12 * SECOND_US }],
      { members: 5 },
    );
    runTo(13);
    const [first, second, end] = notes.map(({ text }) => text);
    expect(first).toBe('crash m1');
    expect(second).toMatch(/^crash m[2-5]$/);
    expect(end).toBe('end of crash m1');
    const down = test.members.filter(({ up }) => !up).map(({ name }) => `crash ${name}`);
    expect(down).toEqual([second]);
  });
});

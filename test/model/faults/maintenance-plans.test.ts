/*
 * Maintenance steps that were measured on real etcd 3.6.18, each beside the nearest case that behaves differently. The plans send 50
 * puts per second with round robin. The suite `maintenance` of `etcdsim reproduce` compares the same steps with the stored trials.
 */

import { describe, expect, test } from 'vitest';
import { runScenario } from '../../../src/run/index.ts';
import { OPTIONS, resolved } from '../../run/scenarios.ts';

interface Settings {
  readonly cluster?: object;
  readonly seconds?: number;
  readonly replication?: number;
  readonly [section: string]: unknown;
}

function runPlan(faults: readonly object[], { cluster = {}, seconds = 14, replication = 0, ...more }: Settings = {}) {
  const scenario = {
    name: 'plan',
    cluster: { members: 3, leader: 'm1', disk: 'memory', ...cluster },
    workload: { kind: 'open-loop', operations: 'put', rate: '50/s', arrivals: 'even', timeout: '1s' },
    faults,
    stop: { after: `${seconds}s` },
    ...more,
  };
  const { result } = runScenario(resolved(JSON.stringify(scenario)), { ...OPTIONS, replication });
  return {
    notInjected: result.notInjected,
    value: (metric: string) => result.metrics[metric]?.value,
    timeline: result.timeline.map(({ text }) => text).join('\n'),
    secondsOf: (pattern: RegExp) => result.timeline.find(({ text }) => pattern.test(text))!.timeMs / 1000,
  };
}

/** A database that takes 4 s to copy from m1 to m3. */
const SLOW_COPY = {
  cluster: { prefill: { size: '20MB', keys: 2000 } },
  network: { links: [{ from: 'm1', to: 'm3', rate: '40Mbit' }] },
};

describe('a member that is catching up', () => {
  const replacement = { at: '2s', action: 'replace-member', target: 'm3' };

  test('gets no requests from clients that have other endpoints', () => {
    const { value, secondsOf } = runPlan([{ at: '1s', action: 'crash', target: 'm3' }, replacement], SLOW_COPY);
    expect(secondsOf(/^end of replace-member/)).toBeGreaterThan(6);
    expect(value('errors')).toBeLessThanOrEqual(3);
    expect(value('put_latency_max')).toBeLessThan(100);
  });

  test('makes clients that know no other member wait for the whole copy, and then serves them', () => {
    const { value } = runPlan([replacement], { ...SLOW_COPY, client: { endpoints: ['m3'] } });
    expect(value('no_writes')).toBeGreaterThan(4);
    expect(value('no_writes')).toBeLessThan(6);
  });

  test('serves not even serializable reads while there is no quorum', () => {
    const crashes = ['m1', 'm2'].map((target) => ({ at: '1s', action: 'crash', target, for: '8s' }));
    const reads = {
      client: { endpoints: ['m3'] },
      workload: { kind: 'open-loop', operations: 'sget', rate: '10/s', arrivals: 'even', timeout: '1s' },
    };
    expect(runPlan(crashes, reads).value('errors')).toBe(0);
    const restart = { at: '2s', action: 'crash', target: 'm3', for: '1s' };
    expect(runPlan([...crashes, restart], reads).value('errors')).toBeGreaterThan(60);
  });

  test('ends at once on SIGTERM, although a client has connected', () => {
    const { secondsOf } = runPlan([replacement, { at: '5s', action: 'restart', target: 'm3' }], {
      ...SLOW_COPY,
      seconds: 20,
    });
    // A graceful shutdown would wait 7 s for that connection.
    expect(secondsOf(/^end of restart/)).toBeLessThan(12);
  });
});

describe('a removed member', () => {
  const removalOf = (target: string) => [{ at: '2s', action: 'change-members', change: 'remove', target }];

  test('loses only the writes of 0.1 s if it is a follower', () => {
    const errors = runPlan(removalOf('m3')).value('errors');
    expect(errors).toBeGreaterThanOrEqual(1);
    expect(errors).toBeLessThanOrEqual(4);
  });

  test('stops all writes until an election if it is the leader', () => {
    expect(runPlan(removalOf('m1')).value('no_writes')).toBeGreaterThan(0.9);
  });
});

test('a member is replaced even if it has become the leader before its removal', () => {
  // m2 is too slow to campaign, so m3 takes over from m1, and then removes itself.
  const members = ['m1', { name: 'm2', raft: { 'election-timeout': '1500ms' } }, 'm3'];
  const faults = [
    { at: '1s', action: 'crash', target: 'm1', for: '6s' },
    { at: '1100ms', action: 'replace-member', target: 'm3' },
  ];
  const { timeline } = runPlan(faults, { cluster: { members, raft: { 'strict-reconfig-check': false } }, seconds: 20 });
  expect(timeline).toMatch(/m3 leads.*end of replace-member m3/s);
});

describe('a second voter', () => {
  const members = ['m1', { name: 'm2', spare: true }];
  const addition = [{ at: '2s', action: 'change-members', change: 'add', target: 'm2' }];

  test.each([
    ['is added', addition, members],
    ['replaces a member', [{ at: '2s', action: 'replace-member', target: 'm2' }], 2],
  ])('that %s stops all writes for a request timeout, and the timeline says why', (_, faults, members) => {
    const { value, timeline } = runPlan(faults, { cluster: { members } });
    expect(value('no_writes')).toBeGreaterThan(7);
    expect(value('no_writes')).toBeLessThan(9.5);
    expect(timeline).toMatch(/m2 starts 7 s late.*needs its own vote/);
  });

  test.each([
    ['in etcd 3.4', addition, { members, version: '3.4' }],
    ['as a learner', [{ at: '2s', action: 'add-learner', target: 'm2', promote: true }], { members }],
  ])('that joins %s causes no outage', (_, faults, cluster) => {
    const { value, timeline, notInjected } = runPlan(faults, { cluster });
    expect([value('no_writes'), notInjected]).toEqual([0, undefined]);
    expect(timeline).not.toContain('late');
  });

  test('is the only one to start late', () => {
    const three = ['m1', 'm3', { name: 'm2', spare: true }];
    expect(runPlan(addition, { cluster: { members: three } }).value('no_writes')).toBe(0);
  });
});

describe('a defragmentation', () => {
  // The backup takes 8 s. The member has read its file after half of that time, since the connection's buffers take the rest.
  const slowBackup = {
    cluster: { prefill: { size: '10MB', keys: 5000 } },
    network: { members: { 'line-rate': '10Mbit' } },
  };
  const backup = { at: '1s', action: 'save-snapshot', target: 'm2' };

  test("blocks its member until that member's backup has ended", () => {
    const { secondsOf, value } = runPlan([backup, { at: '2s', action: 'defragment', target: 'm2' }], slowBackup);
    expect(secondsOf(/^end of defragment/)).toBeGreaterThan(5);
    expect(value('errors')).toBeGreaterThan(40);
  });

  // The copy to m3 takes 8 s, and the socket's buffer holds at most 4 of its 40 MB.
  test.each([
    ['waits for the snapshot that the leader is sending', 'm1', 7, 11],
    ['of another member does not wait for that snapshot', 'm2', 3, 4],
  ])('%s', (_, target, earliest, latest) => {
    const faults = [
      { at: '1s', action: 'replace-member', target: 'm3' },
      { at: '3s', action: 'defragment', target },
    ];
    const { secondsOf } = runPlan(faults, { ...SLOW_COPY, cluster: { prefill: { size: '40MB', keys: 2000 } } });
    expect(secondsOf(/^end of defragment/)).toBeGreaterThan(earliest);
    expect(secondsOf(/^end of defragment/)).toBeLessThan(latest);
  });

  test("does not wait for another member's backup", () => {
    const { secondsOf } = runPlan([backup, { at: '2s', action: 'defragment', target: 'm3' }], slowBackup);
    expect(secondsOf(/^end of defragment/)).toBeLessThan(2.5);
  });
});

describe('a leader that stops', () => {
  const successorsOf = (faults: readonly object[]) =>
    new Set(
      Array.from({ length: 12 }, (_, replication) => {
        const { timeline } = runPlan([...faults, { at: '2s', action: 'stop', target: 'm1' }], {
          seconds: 3,
          replication,
        });
        return /^(m[23]) .*lead/m.exec(timeline)![1];
      }),
    );

  test('hands over to either of the members with which it has started', () => {
    expect(successorsOf([])).toEqual(new Set(['m2', 'm3']));
  });

  test('never hands over to a member that has reconnected since', () => {
    expect(successorsOf([{ at: '100ms', action: 'crash', target: 'm2', for: '500ms' }])).toEqual(new Set(['m3']));
  });
});

describe('without any alarm, disarm', () => {
  const cutOff = { at: '1s', action: 'partition', target: 'm3', for: '12s' };
  const disarmAt = (target: string) => runPlan([cutOff, { at: '1500ms', action: 'disarm', target }]);

  test('times out at a member that is cut off, since it lists the alarms through the log', () => {
    expect(disarmAt('m3').timeline).toContain('request timed out');
    expect(disarmAt('m3').value('operations_refused')).toBe(1);
  });

  test('is done at once at a member of the majority', () => {
    expect(disarmAt('m2').secondsOf(/^end of disarm/)).toBeLessThan(1.6);
  });
});

describe('a backup of m1', () => {
  const stacked = { cluster: { topology: 'stacked' } };
  const zoned = { network: { zones: { rtt: '2ms', of: { m1: 'a', m2: 'b', m3: 'c', client1: 'b' } } } };
  /** The second at which a backup ends that is started at 2 s, during faults that last from 1 s to 6 s. */
  const endDuring = (faults: readonly object[], more: Settings) => {
    const early = faults.map((fault) => ({ at: '1s', for: '5s', ...fault }));
    const { notInjected, secondsOf } = runPlan([...early, { at: '2s', action: 'save-snapshot', target: 'm1' }], more);
    expect(notInjected).toBeUndefined();
    return secondsOf(/end of save-snapshot/);
  };

  test.each([
    ['the next member has no power', [{ action: 'power-off', target: 'm2' }], stacked],
    ['the next member is cut off', [{ action: 'partition', target: 'm2', from: 'all' }], stacked],
    ['all other machines are off', ['m2', 'm3'].map((target) => ({ action: 'power-off', target })), stacked],
    ["the client's zone is cut off", [{ action: 'partition', target: 'b' }], zoned],
  ])('succeeds while %s', (_, faults, more) => {
    expect(endDuring(faults, more)).toBeLessThan(4);
  });

  test('goes on if m1 hangs again and again during the transfer', () => {
    const pauses = { at: '1900ms', every: '1s', action: 'pause', target: 'm1', for: '200ms' };
    const slow = { cluster: { prefill: { size: '5MB', keys: 500 } }, network: { members: { 'line-rate': '10Mbit' } } };
    const { timeline } = runPlan([pauses, { at: '2s', action: 'save-snapshot', target: 'm1' }], slow);
    expect(timeline).toContain('end of save-snapshot');
  });

  test('goes on if m1 has accepted it, and hangs again before its slow disk lets it send anything', () => {
    const { timeline } = runPlan([
      { at: '1s', action: 'slow-disk', target: 'm1', extra: '1s', for: '4s' },
      { at: '1900ms', action: 'pause', target: 'm1', for: '200ms' },
      { at: '2s', action: 'save-snapshot', target: 'm1' },
      { at: '3900ms', action: 'pause', target: 'm1', for: '200ms' },
    ]);
    expect(timeline).toContain('end of save-snapshot');
  });

  test('stays unfinished if m1 hangs, and then loses power for good', () => {
    const { value } = runPlan([
      { at: '1s', action: 'pause', target: 'm1' },
      { at: '2s', action: 'save-snapshot', target: 'm1' },
      { at: '3s', action: 'power-off', target: 'm1' },
    ]);
    expect([value('unfinished: faults[1] (save-snapshot at 2 s)'), value('operations_refused')]).toEqual([1, 0]);
  });

  test('connects again after 20 s if m1 hangs, and then loses power for a while, which resets no connection', () => {
    const faults = [
      { at: '1s', action: 'pause', target: 'm1' },
      { at: '2s', action: 'save-snapshot', target: 'm1' },
      { at: '3s', action: 'power-off', target: 'm1', for: '2s' },
    ];
    expect(runPlan(faults, { seconds: 30 }).secondsOf(/end of save-snapshot/)).toBeCloseTo(23, 0);
  });

  // test/tools/verify/etcdctl.test.ts shows that the real command waits too.
  test.each([
    ['has crashed', { action: 'crash' }],
    ['hangs', { action: 'pause' }],
    ['is cut off from all machines', { action: 'partition', from: 'all' }],
  ])('waits while m1 %s', (_, fault) => {
    for (const more of [stacked, zoned]) expect(endDuring([{ ...fault, target: 'm1' }], more)).toBeGreaterThan(6);
  });
});

describe('a plan that switches off two of three founders for good', () => {
  const members = ['m1', 'm2', 'm3', { name: 'm4', spare: true }, { name: 'm5', spare: true }];
  const join = (at: string, target: string) => ({ at, action: 'add-learner', target, promote: true });
  const crash = (at: string, target: string) => ({ at, action: 'crash', target });
  const remove = (at: string, target: string) => ({ at, action: 'change-members', change: 'remove', target });

  test.each([
    ['has grown to five members', [join('1s', 'm4'), join('7s', 'm5'), crash('9s', 'm2'), crash('9s', 'm3')]],
    ['has shrunk to one member', [remove('1s', 'm3'), crash('2s', 'm3'), remove('3s', 'm2'), crash('4s', 'm2')]],
  ])('runs without an outage if the cluster %s', (_, faults) => {
    const { value, notInjected } = runPlan(faults, { cluster: { members } });
    expect([value('no_writes'), notInjected]).toEqual([0, undefined]);
  });

  test.each([
    ['before any membership change', [crash('1s', 'm2'), crash('2s', 'm3'), join('3s', 'm4')]],
    [
      'beside a learner that is never promoted',
      [{ ...join('1s', 'm4'), promote: false }, crash('3s', 'm2'), crash('3s', 'm3')],
    ],
  ])('is refused if it does so %s', (_, faults) => {
    expect(() => runPlan(faults, { cluster: { members } })).toThrow('unreachable quorum');
  });
});

describe('a learner', () => {
  const cluster = { members: ['m1', 'm2', 'm3', { name: 'm4', spare: true }] };
  const withLearner = (step: object, promote = false) =>
    runPlan(
      [
        { at: '100ms', action: 'add-learner', target: 'm4', promote },
        { at: '2s', target: 'm4', ...step },
      ],
      { cluster, seconds: 3 },
    );

  test.each([{ action: 'defragment' }, { action: 'compact' }, { action: 'delete-keys' }, { action: 'disarm' }])(
    'refuses $action until it is promoted',
    (step) => {
      expect(withLearner(step).notInjected).toMatchObject([{ error: 'etcdserver: rpc not supported for learner' }]);
      expect(withLearner(step, true).notInjected).toBeUndefined();
    },
  );

  test('refuses to change the members, and is skipped by defragment-all', () => {
    expect(withLearner({ action: 'change-members', target: 'm3', through: 'm4' }).timeline).toContain(
      'not supported for learner',
    );
    expect(withLearner({ action: 'defragment-all' }).timeline).toContain('m4: etcdserver: rpc not supported');
  });

  test('cannot be added as a voter', () => {
    expect(withLearner({ action: 'change-members', change: 'add' }).timeline).toContain('Peer URLs already exists');
  });

  test('sends a backup', () => {
    expect(withLearner({ action: 'save-snapshot' }).timeline).toContain('end of save-snapshot m4');
  });
});

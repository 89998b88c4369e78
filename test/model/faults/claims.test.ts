/*
 * Shows each effect that the summary of a fault claims. The cluster has three members with the leader m1, and gets 50 puts per second.
 * A fault without an entry in `CLAIMS` fails the first test.
 */

import { pairs } from 'd3-array';
import { expect, test } from 'vitest';
import { faults } from '../../../src/model/faults/index.ts';
import { Observations } from '../../../src/model/observations.ts';
import { runScenario } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { OPTIONS, PUTS, resolved } from '../../run/scenarios.ts';

// biome-ignore lint/suspicious/noExplicitAny: the tests read the fields of many kinds of events
type Event = Record<string, any>;

/** @param set replaces parts of the scenario, as `--set` does */
function run(faults: string, set: Record<string, string> = {}) {
  const scenario = resolved(
    `{ name: claim, cluster: { members: 3, leader: m1, disk: { fsync: 1ms } }, allow-quorum-loss: true, faults: [${faults}],
       workload: { kind: open-loop, operations: put, rate: 50/s, arrivals: even, timeout: 1s }, stop: { after: 8s } }`,
    set,
  );
  const observations = new Observations();
  const all: Event[] = [];
  for (const topic of ['roles', 'faults', 'messages', 'disks', 'workload'] as const)
    observations.subscribe(topic, (event) => all.push({ ...event }));
  const { result, startUs } = runScenario(scenario, { ...OPTIONS, observations });
  const events = all
    .map((event): Event => ({ ...event, at: (event['atUs'] - startUs) / 1e6 }))
    .filter(({ at }) => at >= 0);
  const find = (kind: string, fields: Event = {}) =>
    events.filter(
      (event) => event['kind'] === kind && Object.entries(fields).every(([name, value]) => event[name] === value),
    );
  return {
    result,
    find,
    /** The seconds at which these events happened. */
    times: (kind: string, fields: Event = {}) => find(kind, fields).map(({ at }) => at as number),
    value: (metric: string) => result.metrics[metric]?.value as number,
    roles: () => result.members.map(({ role }) => role).join(' '),
    /** How many Raft messages from `from` reached `to` between 3 and 4 s. */
    delivered: (from: string, to: string) =>
      find('message-received', { from, member: to }).filter(({ at }) => at > 3 && at < 4).length,
  };
}

const AT_M2 = { 'client.endpoints': '[m2]' };
const AT_LEADER = { 'client.endpoints': '[m1]' };
const SPARE = { 'cluster.members': '[m1, m2, m3, { name: m4, spare: true }]', 'stop.after': '14s' };
const LARGE = { 'cluster.prefill': '{ size: 100MB, keys: 1000 }' };
const FULL = { 'cluster.prefill': '{ size: 20MB, keys: 100 }', 'cluster.raft.quota-backend-bytes': '10MB' };
const DELETE_ALL = '{ at: 1s, action: delete-keys, target: m1, prefix: prefilled/ }';
const COMPACT = '{ at: 2s, action: compact, target: m1 }';
const leases = (options: string) => ({
  workload: `{ kind: mixed, streams: { held: { operation: lease, to: m1, ${options} } } }`,
});
const near = (seconds: number, margin = 0.3) =>
  expect.toSatisfy((value: number) => Math.abs(value - seconds) <= margin);

/** A member that is down closes its connections, so round robin avoids it. It comes back with its log. */
function expectDownAndBack(action: string) {
  const { times, find, value } = run(`{ at: 2s, action: ${action}, target: m2, for: 2s }`);
  expect(times('crashed', { member: 'm2' })).toEqual([near(2)]);
  expect(find('started', { member: 'm2' })).toMatchObject([
    { at: near(4, 0.6), commitIndex: expect.toSatisfy((index: number) => index > 50) },
  ]);
  expect(value('errors')).toBeLessThanOrEqual(1);
}

/** The messages from m1 to m2 while a message fault acts on half of them, as a share of those without it. */
function deliveredShare(action: string) {
  const idle = { workload: '{ kind: idle }', 'stop.after': '60s' };
  const count = (faults: string) => run(faults, idle).find('message-received', { from: 'm2', member: 'm1' }).length;
  return count(`{ at: 0s, action: ${action}, target: m2, ratio: 0.5 }`) / count('');
}

const CLAIMS: Record<string, Record<string, () => void>> = {
  crash: { 'kills the member, which restarts from its disk': () => expectDownAndBack('crash') },
  'torn-write': {
    'is a crash that closes the connections': () => expectDownAndBack('torn-write'),
    'keeps only a part of a write in progress'() {
      const busy = { 'cluster.members': '1', 'cluster.disk': '{ fsync: 400ms }', 'stop.after': '30s' };
      const keys = (action: string) => run(`{ at: 2s, every: 3s, action: ${action}, target: m1, for: 100ms }`, busy);
      const indexAtEnd = (action: string) => keys(action).find('started').at(-1)!['commitIndex'];
      expect(indexAtEnd('torn-write')).toBeLessThan(indexAtEnd('crash'));
      // The run ends while the member still replays its log, which loses nothing.
      expect(keys('torn-write').value('acknowledged_writes_lost')).toBe(0);
    },
  },
  'failing-disk': { 'ends the process, which restarts from its disk': () => expectDownAndBack('failing-disk') },
  'cpu-limit': {
    'holds the member to its quota, and only while it lasts'() {
      const busy = { workload: '{ kind: closed-loop, operations: sget, clients: 3 }', 'cluster.cpu.speed': '0.02' };
      const limit = 'action: cpu-limit, target: m2, cores: 0.5';
      expect(run(`{ at: 0s, ${limit} }`, busy).value('cpu_m2')).toEqual(near(8 * 0.5, 0.1));
      expect(run('', busy).value('saturated_time')).toBe(0);
      expect(run(`{ at: 2s, ${limit}, for: 4s }`, busy).value('saturated_time')).toEqual(near(4, 1));
    },
    'has no effect at the size of the machine, which a warning says'() {
      const faults = '[{ at: 1s, action: cpu-limit, target: leader, cores: 2 }]';
      expect(parseScenario(PUTS, 'test.yaml', { set: [{ path: 'faults', value: faults }] })).toMatchObject({
        warnings: [{ path: 'faults[0].cores', message: expect.stringContaining('has no effect') }],
      });
    },
    'outlasts the process'() {
      const limit = '{ at: 0s, action: cpu-limit, target: m2, cores: 0.01 }';
      const { value } = run(`${limit}, { at: 1s, action: crash, target: m2, for: 1s }`);
      expect(value('cpu_m2')).toBeLessThan(8.1 * 0.01);
      expect(value('cpu_m3')).toBeGreaterThan(8.1 * 0.01);
    },
  },
  pause: {
    'leaves the connections open, so that requests wait until the member resumes'() {
      const { value, times } = run('{ at: 2s, action: pause, target: m2, for: 600ms }');
      expect([value('errors'), times('crashed'), value('put_latency_max')]).toEqual([0, [], near(580, 40)]);
    },
    'ends with a crash'() {
      const { times } = run('{ at: 2s, action: pause, target: m2 }, { at: 3s, action: crash, target: m2, for: 1s }');
      expect(times('fault-ended', { fault: 'pause' })).toEqual([3]);
    },
  },
  'power-off': {
    'closes no connection, so a third of the requests time out'() {
      expect(run('{ at: 2s, action: power-off, target: m2 }').value('errors')).toEqual(near((5 * 50) / 3, 3));
    },
    'takes the whole zone with `zone`'() {
      const zones = { 'cluster.members': '5', network: '{ zones: { spread: [a, b, c], rtt: 2ms } }' };
      expect(run('{ at: 2s, action: power-off, target: m2, zone: true }', zones).roles()).toBe(
        'leader down follower follower down',
      );
    },
    'takes the API server and the controllers of its machine'() {
      const stacked = {
        workload: '{ kind: kubernetes, nodes: 3 }',
        'cluster.topology': 'stacked',
        'cluster.members': '1',
      };
      const [off, down] = ['power-off', 'crash'].map(
        (action) => run(`{ at: 2s, action: ${action}, target: m1 }`, stacked).find('component-stopped').length,
      );
      expect([off, down]).toEqual([2, 0]);
    },
  },
  partition: {
    'cuts off the peers, but not the clients'() {
      const { delivered, value } = run('{ at: 2s, action: partition, target: m2 }', {
        ...AT_M2,
        'workload.operations': 'sget',
      });
      expect([delivered('m1', 'm2'), delivered('m2', 'm1'), value('errors')]).toEqual([0, 0, 0]);
    },
    'cuts off only the clients with `from: clients`'() {
      const { delivered, value } = run('{ at: 2s, action: partition, target: m2, from: clients }', AT_M2);
      expect([delivered('m1', 'm2'), value('errors')]).toEqual([10, near(250, 2)]);
    },
  },
  'cut-link': {
    'cuts one link and no other'() {
      const { delivered } = run('{ at: 2s, action: cut-link, target: m1, peer: m2 }', { workload: '{ kind: idle }' });
      expect([delivered('m1', 'm2'), delivered('m2', 'm1'), delivered('m1', 'm3'), delivered('m3', 'm1')]).toEqual([
        0,
        0,
        near(10, 2),
        near(10, 2),
      ]);
    },
  },
  'message-loss': {
    'drops that fraction of the messages': () => expect(deliveredShare('message-loss')).toEqual(near(0.5, 0.07)),
  },
  'message-duplication': {
    'sends that fraction twice': () => expect(deliveredShare('message-duplication')).toEqual(near(1.5, 0.07)),
  },
  'message-reordering': {
    'loses no message': () => expect(deliveredShare('message-reordering')).toEqual(near(1, 0.02)),
    'lets later messages overtake earlier ones'() {
      const overtaken = (faults: string) =>
        pairs(
          run(faults)
            .find('message-received', { from: 'm1', member: 'm2' })
            .map(({ message }) => message)
            .filter(({ type }) => type === 'MsgApp'),
        ).filter(([one, next]) => next.index < one.index).length;
      expect([
        overtaken(''),
        overtaken('{ at: 0s, action: message-reordering, target: m1, delay: 50ms }') > 10,
      ]).toEqual([0, true]);
    },
  },
  'slow-disk': {
    'multiplies each fsync by `factor`, and adds `extra`'() {
      const fsyncMs = (faults: string) => {
        const { atUs, begunUs } = run(faults)
          .find('disk-written', { member: 'm2' })
          .findLast(({ purpose }) => purpose !== 'backend')!;
        return (atUs - begunUs) / 1000;
      };
      expect(fsyncMs('{ at: 0s, action: slow-disk, target: m2, factor: 4, extra: 3ms }')).toEqual(
        near(4 * fsyncMs('') + 3, 0.1),
      );
    },
  },
  'clock-drift': {
    'changes the rate of the heartbeats'() {
      expect(
        run('{ at: 0s, action: clock-drift, target: m1, rate: 2 }', { workload: '{ kind: idle }' }).delivered(
          'm1',
          'm2',
        ),
      ).toEqual(near(20, 1));
    },
    'shortens the election timeout'() {
      const faults = '{ at: 0s, action: clock-drift, target: m2, rate: 4 }, { at: 2s, action: crash, target: m1 }';
      expect(run(faults).times('campaigned', { member: 'm2' })[0]).toBeLessThanOrEqual(2 + 2 / 4);
    },
    // Real etcd 3.6.18 lost all of these leases after 3.4 s, and ended the abandoned ones after 16.8 and 17.1 s.
    'on the leader, ends leases that are renewed in true time, and on a follower does not'() {
      const lost = (target: string) =>
        run(`{ at: 0s, action: clock-drift, target: ${target}, rate: 4 }`, leases('callers: 10, ttl: 12s')).value(
          'leases_lost_held',
        );
      expect([lost('m1') >= 10, lost('m2')]).toEqual([true, 0]);
    },
    'keeps abandoned leases for twice their TTL at half the speed'() {
      const abandoned = {
        ...leases('at: 1s, count: 5, rate: 5/s, ttl: 8s, lifetime: 0s'),
        stop: '{ after: 25s, when-done: false }',
      };
      const { value } = run('{ at: 0s, action: clock-drift, target: m1, rate: 0.5 }', abandoned);
      expect(value('lease_expiry_held_max')).toEqual(near(2 * 8, 0.6));
    },
  },
  'clock-jump': {
    'affects neither elections nor leases'() {
      const { value } = run('{ at: 1s, action: clock-jump, target: m1, by: 48h }', leases('callers: 10, ttl: 3s'));
      expect([value('leader_changes'), value('leases_lost_held')]).toEqual([0, 0]);
    },
    'keeps a peer from reconnecting, but only with TLS'() {
      const faults =
        '{ at: 1s, action: clock-jump, target: m1, by: 48h, direction: back }, { at: 2s, action: restart, target: m2 }';
      expect([{}, { 'cluster.tls': '"1.3"' }].map((set) => run(faults, set).value('operations_unfinished'))).toEqual([
        0, 1,
      ]);
    },
  },
  'egress-delay': {
    "replaces the scenario's delay, and does not add to it"() {
      const set = { 'cluster.members': '1', network: '{ members: { egress: { delay: 10ms } } }' };
      const median = (faults: string) => run(faults, set).value('put_latency_median');
      expect(
        ['30ms', '4ms'].map(
          (delay) => median(`{ at: 0s, action: egress-delay, target: m1, delay: ${delay} }`) - median(''),
        ),
      ).toEqual([near(20), near(-6)]);
    },
  },
  'packet-loss': {
    'delays the responses that TCP has to retransmit, and loses none'() {
      const { value } = run('{ at: 0s, action: packet-loss, target: m1, ratio: 5% }', {
        'cluster.members': '1',
        'workload.timeout': '5s',
      });
      expect([value('errors'), value('put_latency_max') > 10]).toEqual([0, true]);
    },
  },
  'move-leader': {
    'makes the target the leader': () =>
      expect(run('{ at: 2s, action: move-leader, target: m3 }').roles()).toBe('follower follower leader'),
    'does nothing if the target leads': () =>
      expect(run('{ at: 2s, action: move-leader, target: m1 }').times('became-leader')).toEqual([]),
  },
  defragment: {
    'serves no requests until it is done'() {
      const { times, value } = run('{ at: 2s, action: defragment, target: m2 }', {
        ...LARGE,
        ...AT_M2,
        'workload.timeout': '5s',
      });
      expect(value('put_latency_max') / 1000).toEqual(near(times('fault-ended')[0]! - 2, 0.05));
    },
    'shrinks only the database of that member'() {
      const { value } = run(`${DELETE_ALL}, ${COMPACT}, { at: 4s, action: defragment, target: m2 }`, LARGE);
      expect([value('database_m1') > 90e6, value('database_m2') < 10e6]).toEqual([true, true]);
    },
  },
  'defragment-all': {
    'takes as long as three members in a row'() {
      const took = (action: string) =>
        run(`{ at: 2s, action: ${action}, target: m2 }`, LARGE).times('fault-ended')[0]! - 2;
      expect(took('defragment-all') / took('defragment')).toEqual(near(3));
    },
  },
  'delete-keys': {
    'deletes only the keys with the prefix'() {
      const size = (prefix: string) =>
        run(
          `{ at: 1s, action: delete-keys, target: m1, prefix: ${prefix} }, ${COMPACT}, { at: 4s, action: defragment, target: m1 }`,
          LARGE,
        ).value('database_m1');
      expect([size('prefilled/') < 10e6, size('/other') > 90e6]).toEqual([true, true]);
    },
  },
  compact: {
    'frees the deleted keys on all members'() {
      const size = (compact: string) =>
        run(`${DELETE_ALL}, ${compact}{ at: 4s, action: defragment, target: m3 }`, LARGE).value('database_m3');
      expect([size('') > 90e6, size(`${COMPACT}, `) < 10e6]).toEqual([true, true]);
    },
  },
  'save-snapshot': {
    'takes as long as the whole file needs on the link, while the member serves'() {
      const { times, value } = run('{ at: 1s, action: save-snapshot, target: m2 }', {
        ...LARGE,
        network: '{ members: { line-rate: 400Mbit } }',
      });
      expect([times('fault-ended')[0]! - 1, value('errors')]).toEqual([near((100 * 8) / 400, 0.4), 0]);
    },
    // Real etcdctl 3.6.18 gave up after 16.0 s.
    'fails after 16 s if the member hangs during the transfer, but outlasts a shorter hang'() {
      const during = (length: string) =>
        run(`{ at: 1s, action: save-snapshot, target: m2 }, { at: 1.05s, action: pause, target: m2, for: ${length} }`, {
          ...LARGE,
          ...AT_LEADER,
          'stop.after': '35s',
        });
      expect(during('30s').times('operation-refused')).toEqual([near(17.05)]);
      expect(during('15s').times('fault-ended', { fault: 'save-snapshot' })).toEqual([near(16.5, 0.5)]);
    },
    'fails with its reason if the member dies during the transfer'() {
      const { result } = run(
        '{ at: 1s, action: save-snapshot, target: m2 }, { at: 1.05s, action: crash, target: m2, for: 1s }',
        LARGE,
      );
      expect(result.notInjected).toMatchObject([{ reason: 'refused', error: 'transport is closing' }]);
      expect(result.timeline.map(({ text }) => text)).toContain('save-snapshot m2 breaks off: transport is closing');
    },
  },
  disarm: {
    'lets writes in again only once the database fits its quota'() {
      const disarm = '{ at: 5s, action: disarm, target: m1 }';
      const errors = (faults: string) => run(faults, FULL).value('errors');
      expect(errors(`${DELETE_ALL}, ${COMPACT}, { at: 3s, action: defragment-all, target: m1 }, ${disarm}`)).toEqual(
        near(250, 5),
      );
      expect(errors(disarm)).toEqual(near(400, 5));
    },
  },
  stop: {
    'hands over the leadership, and starts again that long after the signal'() {
      const { times, value } = run('{ at: 2s, action: stop, target: m1, for: 4s }');
      expect([times('became-leader'), times('started', { member: 'm1' }), value('no_writes')]).toEqual([
        [near(2)],
        [near(6)],
        0,
      ]);
    },
  },
  restart: {
    'stops gracefully, and comes back'() {
      const { times, value, roles } = run('{ at: 2s, action: restart, target: m1 }');
      expect([times('started', { member: 'm1' }).length, value('no_writes'), roles().startsWith('follower')]).toEqual([
        1,
        0,
        true,
      ]);
    },
    'applies other flags'() {
      const restart = '{ at: 1s, action: restart, target: m1, quota-backend-bytes: 10MB }';
      expect(['', restart].map((faults) => run(faults, LARGE).times('database-full').length > 0)).toEqual([
        false,
        true,
      ]);
    },
    'ends a crash that has no `for`'() {
      expect(
        run('{ at: 1s, action: crash, target: m2 }, { at: 3s, action: restart, target: m2 }').times('started'),
      ).toEqual([near(3)]);
    },
  },
  'rolling-restart': {
    'restarts one member at a time, and upgrades the cluster'() {
      const { find } = run('{ at: 1s, action: rolling-restart, target: m2, pause: 1s, version: "3.6" }', {
        'cluster.version': '"3.5"',
        'stop.after': '20s',
      });
      const changes = [...find('crashed'), ...find('started')].sort((a, b) => a['at'] - b['at']);
      expect(changes.map(({ member }) => member).join(' ')).toBe('m2 m2 m3 m3 m1 m1');
      expect(find('cluster-upgraded')).toHaveLength(1);
    },
    'goes ahead while another member is down, which costs the quorum'() {
      const { value } = run('{ at: 1s, action: crash, target: m3 }, { at: 2s, action: rolling-restart, target: m2 }');
      expect(value('no_writes')).toBeGreaterThan(0.5);
    },
  },
  'replace-member': {
    'gives an empty member the whole database, and ends the faults of the old machine'() {
      const faults =
        '{ at: 1s, action: slow-disk, target: m3, extra: 1ms }, { at: 6s, action: replace-member, target: m3 }';
      const { find, times, value } = run(faults, { ...LARGE, 'stop.after': '20s' });
      expect(find('started', { member: 'm3' })).toMatchObject([{ commitIndex: 0 }]);
      expect([times('fault-ended', { fault: 'slow-disk' }).length, value('database_m3') > 90e6]).toEqual([1, true]);
    },
  },
  overload: {
    'has its clients read the large value at that member'() {
      const { result } = run('{ at: 0s, action: overload, target: m2, clients: 2, value-size: 100kB }', {
        ...AT_LEADER,
        'stop.after': '1s',
      });
      const { requests, clientSentBytes } = result.members[1]!;
      expect([clientSentBytes / requests['range']!, result.members[2]!.requests['range']]).toEqual([
        near(100e3, 5e3),
        undefined,
      ]);
    },
  },
  'change-members': {
    'removes a member, and adds it again after `for`'() {
      const removal = (more: string) =>
        run(`{ at: 6s, action: change-members, target: m3${more} }`, { 'stop.after': '20s' }).roles();
      expect([removal(''), removal(', for: 6s')]).toEqual(['leader follower down', 'leader follower follower']);
    },
  },
  'add-learner': {
    'adds a member that gets all data but has no vote'() {
      const faults = '{ at: 6s, action: add-learner, target: m4 }, { at: 9s, action: crash, target: m2 }';
      const { roles, value } = run(faults, { ...SPARE, ...LARGE });
      expect([roles(), value('database_m4') > 90e6]).toEqual(['leader down follower learner', true]);
    },
    'promotes it with `promote`'() {
      expect(run('{ at: 6s, action: add-learner, target: m4, promote: true }', SPARE).roles()).toBe(
        'leader follower follower follower',
      );
    },
  },
  'promote-learner': {
    'is refused until the learner has caught up'() {
      const role = (at: string) =>
        run(`{ at: 6s, action: add-learner, target: m4 }, { at: ${at}, action: promote-learner, target: m4 }`, {
          ...SPARE,
          ...LARGE,
        })
          .roles()
          .split(' ')[3];
      expect([role('6.1s'), role('12s')]).toEqual(['learner', 'follower']);
    },
  },
  'change-endpoints': {
    'moves the clients to the new endpoints'() {
      const { result } = run('{ at: 4s, action: change-endpoints, target: m1, endpoints: [m3] }', AT_M2);
      expect(result.members.map(({ requests }) => requests['put'] ?? 0)).toEqual([0, near(200, 2), near(200, 2)]);
    },
  },
  'restart-apiserver': {
    'restarts one API server, or all of them one at a time'() {
      const set = { 'cluster.apiservers': '2', workload: '{ kind: kubernetes, nodes: 0 }', 'stop.after': '12s' };
      const kills = (options: string) =>
        run(`{ at: 1s, action: restart-apiserver, kill: true, ${options} }`, set)
          .result.timeline.filter(({ text }) => text.endsWith('is killed'))
          .map(({ text, timeMs }) => [text, timeMs / 1000]);
      expect(kills('apiserver: 2')).toEqual([['apiserver2 is killed', 1]]);
      // A process starts after 1 s, and is ready about 2.5 s later.
      expect(kills('pause: 2s')).toEqual([
        ['apiserver1 is killed', 1],
        ['apiserver2 is killed', near(6.5, 1)],
      ]);
    },
  },
};

test('every fault has a claim that is tested', () => {
  expect(Object.keys(CLAIMS).sort()).toEqual(faults.map(({ name }) => name).sort());
});

for (const [fault, claims] of Object.entries(CLAIMS)) {
  for (const [claim, show] of Object.entries(claims)) test(`${fault} ${claim}`, show);
}

/* A verdict neither blames nor praises a step that only shifts the random numbers, or that changes one or two requests. */
// @module-tag long
import { expect, test } from 'vitest';
import { explainRun, parseScenario } from '../../../src/index.ts';

const PUTS = `
name: plan
cluster: { members: 3, leader: m1 }
allow-quorum-loss: true
network: { members: { egress: { delay: 2ms } } }
workload: { kind: open-loop, operations: put, rate: 30/s, timeout: 1s }
stop: { after: 20s }
`;
const THROUGH_M3 = { 'client.endpoints': '[m3]', 'stop.after': '15s' };
const MIXED = { workload: '{ kind: open-loop, operations: { put: 2, lget: 1 }, rate: 40/s, timeout: 2s }' };

function explained(faults: readonly string[], set: Readonly<Record<string, string>> = {}, replication = 0) {
  const scenario = parseScenario(PUTS, { set: { ...set, faults: `[${faults.map((each) => `{ ${each} }`).join()}]` } });
  const { verdict, causes } = explainRun(scenario, { cache: false, replication, budget: Number.POSITIVE_INFINITY });
  const effects = causes?.map(({ effect }) => effect).join(' ');
  return { text: `${verdict.answer} ${verdict.reason} ${verdict.cause}`, effects };
}

test.each([2, 3, 10, 11, 13, 18, 19, 104])(
  'a compaction beside packet loss gets no credit or blame, with seed %i',
  { tags: 'slow' },
  (seed) => {
    const faults = ['at: 2s, action: packet-loss, target: m1, ratio: 17%', 'at: 6s, action: compact, target: m2'];
    const { text, effects } = explained(faults, { seed: String(seed) });
    expect(effects).toBe('cause none');
    expect(text).toMatch(/The compaction \(.*?\) (made no significant difference|is harmless)/);
  },
);

test('a finished compaction is not blamed for a rare damage of packet loss', () => {
  const faults = ['at: 2s, action: compact, target: m3', 'at: 5s, action: packet-loss, target: m2, ratio: 17%'];
  const { effects } = explained(faults, { ...THROUGH_M3, 'cluster.leader': 'm2', seed: '16' });
  expect(effects).toBe('none cause');
});

test.each([1, 3, 5])(
  'a finished transfer that exposes the leader to packet loss is a joint cause, with seed %i',
  (seed) => {
    const faults = ['at: 2s, action: move-leader, target: m2', 'at: 5s, action: packet-loss, target: m2, ratio: 14%'];
    expect(explained(faults, { ...THROUGH_M3, seed: String(seed) }).effects).toBe('joint joint');
  },
);

test('a transfer to the member that then crashes is never acquitted of an outage that needs it', {
  tags: 'slow',
}, () => {
  const [transfer, crash] = ['at: 3s, action: move-leader, target: m2', 'at: 7s, action: crash, target: m2'];
  const anyLeader = { cluster: '{ members: 3 }', network: '{}', 'stop.after': '15s' };
  let needed = 0;
  for (let replication = 0; replication < 12; replication++) {
    if (explained([crash], anyLeader, replication).text.includes('outage')) continue;
    needed++;
    const { text } = explained([transfer, crash], anyLeader, replication);
    expect(text, `replication ${replication}`).toMatch(/together|transfer .* is not harmless/);
  }
  expect(needed).toBeGreaterThan(3);
});

test.each([8, 17, 33])("a transfer is not blamed for a follower's packet loss, in replication %i", (replication) => {
  const faults = ['at: 2s, action: move-leader, target: m2', 'at: 5s, action: packet-loss, target: m3, ratio: 17%'];
  expect(explained(faults, { ...THROUGH_M3, network: '{}' }, replication).text).not.toMatch(/together/);
});

test('packet loss that fails requests only while another member is stopped is a joint cause', () => {
  const faults = [
    'at: 3s, action: stop, target: m3, for: 18s',
    'at: 5s, action: packet-loss, target: m2, ratio: 20%, for: 12s',
  ];
  const { text, effects } = explained(faults, {
    network: '{}',
    'client.endpoints': '[m1]',
    'workload.rate': '20/s',
    'stop.after': '25s',
  });
  expect(effects).toBe('joint joint');
  expect(text).toMatch(/caused the outage .*, the failures .* together/);
});

test('a defragmentation that ended long before is no joint cause of the outage of the next one', {
  tags: 'slow',
}, () => {
  const { text } = explained(
    [
      'at: 5s, action: save-snapshot, target: m3',
      'at: 25s, action: compact, target: leader',
      'at: 30s, action: defragment, target: m2',
      'at: 55s, action: defragment, target: m3',
      'at: 80s, action: defragment, target: m1',
    ],
    {
      network: '{}',
      'cluster.prefill': '{ size: 1GB, keys: 100000 }',
      workload: '{ kind: kubernetes, nodes: 20 }',
      'stop.after': '110s',
    },
  );
  expect(text).toMatch(/m3's defragmentation \(55 to 60 s\) caused/);
  expect(text).not.toMatch(/together/);
});

test('a crash is not praised for one request, in a run in which nothing failed', { tags: 'slow' }, () => {
  const { text } = explained(
    [
      'at: 3s, action: crash, target: m3',
      'at: 10s, action: change-members, change: add, target: m4',
      'at: 16s, action: change-members, change: remove, target: m3',
      'at: 24s, action: add-learner, target: m4, promote: true',
    ],
    { ...MIXED, 'cluster.members': '[m1, m2, m3, { name: m4, spare: true }]', 'stop.after': '45s' },
  );
  expect(text).toContain('No request failed');
  expect(text).not.toMatch(/helps|not harmless|one request/);
});

test('a restart is not blamed for the random length of a later election', { tags: 'slow' }, () => {
  const { text, effects } = explained(
    [
      'at: 3s, action: restart, target: m3, version: "3.6"',
      'at: 12s, action: stop, target: m2',
      'at: 15s, action: crash, target: m1, for: 25s',
      'at: 22s, action: restart, target: m2, version: "3.6"',
    ],
    { ...MIXED, 'cluster.version': '"3.5"', 'stop.after': '50s' },
  );
  expect(effects).toBe('none joint joint none');
  expect(text).toMatch(/m2's restart \(22 to .*?\) helps/);
  expect(text).not.toMatch(/not harmless|not significantly/);
});

test('a step that never took effect is not blamed for what it would do alone', { tags: 'slow' }, () => {
  const { text } = explained(
    [
      'at: 3s, action: crash, target: m3',
      'at: 10s, action: stop, target: m2',
      'at: 14s, action: change-members, change: remove, target: m3, through: m1',
      'at: 25s, action: restart, target: m2',
    ],
    { ...MIXED, 'stop.after': '50s' },
  );
  expect(text).toContain('the removal of m3 never took effect');
  expect(text).not.toMatch(/not harmless/);
});

test.each(['[m1]', '[m2]'])('a transfer to a member that is cut off has failed, for clients of %s', (endpoints) => {
  const faults = ['at: 2s, action: partition, target: m3', 'at: 5s, action: move-leader, target: m3'];
  const { text } = explained(faults, { 'client.endpoints': endpoints, 'workload.timeout': '3s' });
  expect(text).toContain('the leadership transfer to m3 failed: "etcdserver: request timed out');
  expect(text).not.toContain('all along');
});

test('faults that lose the quorum together stay causes, even if one of them is as bad alone with some seed', () => {
  const faults = [
    'at: 3500ms, target: leader, for: 3s, action: pause',
    'at: 1800ms, target: m2, for: 3s, action: crash',
    'at: 3000ms, target: m3, for: 1s, action: crash',
  ];
  const { text, effects } = explained(faults, {
    network: '{}',
    'cluster.raft.heartbeat-interval': '200ms',
    'workload.rate': '15/s',
    'stop.after': '9s',
  });
  expect(text).toMatch(/m2's crash .* caused the outage together/);
  expect(effects).toMatch(/^cause joint/);
  // The two crashes alone give just under half of the outage, so m3's crash is only said to lengthen it.
  expect(text).toMatch(/m3's crash \(3 to 4 s\) is not harmless: .* writes stall for/);
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { imported, importing } from './imported.ts';

const [A, B, C] = ['a1a1', 'b2b2', 'c3c3'];

function line(sec: number, msg: string, fields: object = {}): string {
  const ts = new Date(Date.UTC(2026, 4, 1, 8) + sec * 1000).toISOString();
  return JSON.stringify({ level: 'warn', ts, caller: 'etcdserver/server.go:1', msg, ...fields });
}

const start = (sec: number, name: string, id: string, fields: object = {}) => [
  line(sec, 'starting an etcd server', {
    'etcd-version': '3.5.12',
    name,
    'heartbeat-interval': '100ms',
    'election-timeout': '1s',
    ...fields,
  }),
  line(sec, 'restarting local member', { 'local-member-id': id }),
];

const late = (sec: number, exceeded: string, to = B) =>
  line(sec, 'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk', {
    to,
    'heartbeat-interval': '100ms',
    'expected-duration': '200ms',
    'exceeded-duration': exceeded,
  });

/** The leader's disk stalls twice. The second stall causes a leader change. */
const STALLS = [
  line(10, 'slow fdatasync', { took: '1.05s' }),
  line(100, 'slow fdatasync', { took: '4.5s' }),
  late(100, '4.3s'),
  line(100.1, `raft.node: ${A} changed leader from ${A} to ${B} at term 3`),
];
const text = (lines: readonly string[]): string => `${lines.join('\n')}\n`;

describe('importing a log', () => {
  it.for<readonly [string, (json: string) => string]>([
    ['none', (json) => json],
    ['journald', (json) => `May 01 08:00:00 one etcd[7]: ${json}`],
    ['journalctl -o json', (json) => JSON.stringify({ _HOSTNAME: 'one', MESSAGE: json })],
    ['CRI', (json) => `2026-05-01T08:00:00.0Z stderr F ${json}`],
    [
      'CRI, in parts',
      (json) =>
        `2026-05-01T08:00:00.0Z stderr P ${json.slice(0, 30)}\n2026-05-01T08:00:00.0Z stderr F ${json.slice(30)}`,
    ],
    ['kubectl', (json) => `[pod/one/etcd] 2026-05-01T08:00:00.0Z ${json}`],
    ['Docker', (json) => JSON.stringify({ log: `${json}\n`, stream: 'stderr' })],
  ])('diagnoses a disk stall (log wrapper: %s)', async ([, prefixed]) => {
    const { printed } = await importing({ 'one.log': text(STALLS.map(prefixed)) }, '--explain');
    expect(printed).toContain('stalled twice, for up to 4.5 s, the longest from 08:01:35.5, while it was the leader.');
    expect(printed).toMatch(/one\.log:\d: slow fdatasync \(4\.5 s\).* cannot tell.* The leader changed once\./);
  });

  it.for([
    ['^C', ''],
    ['^C^C', ''],
    ['^\\', ''],
    ['> ^C', ''],
    ['^C', 'May 01 08:00:00 one etcd[7]: '],
    ['^Z', 'one | '],
  ])('ignores an echoed %s before a line with the prefix "%s"', async ([keys, prefix]) => {
    const earlier = [...start(0, 'x', A), ...STALLS].map((each) => prefix + each);
    const last = prefix + line(200, 'received signal; shutting down', { level: 'info', signal: 'interrupt' });
    const explained = async (lastLine: string) =>
      (await importing({ 'one.log': text([...earlier, lastLine]) }, '--explain')).printed;
    expect(await explained(keys + last)).toBe(await explained(last));
  });

  it('reads the members, release and patch from the start-up lines', () => {
    const cluster = ['x', 'y', 'z'].map((name, i) => `${name}=https://192.0.2.${i}:2380`).join(',');
    const { written, known } = imported({ 'etcd.log': text(start(0, 'y', A, { 'initial-cluster': cluster })) });
    expect(written.cluster).toMatchObject({ members: ['x', 'y', 'z'], version: '3.5', patch: 12 });
    expect(known('release')).toMatchObject({ basis: 'read', source: expect.stringContaining('assumed for x and z') });
  });

  it('uses the flags of the latest start, regardless of line order', () => {
    const lines = [...start(900, 'x', A, { 'election-timeout': '5s' }), ...start(0, 'x', A)];
    expect(imported({ 'etcd.log': text(lines) }).written.cluster.raft['election-timeout']).toBe('5s');
  });

  it('does not add a member if the log has no member ID', () => {
    const members = ['x', 'y', 'z'].map((name, i) => ({ ID: 20 + i, name, clientURLs: [`http://${name}:2379`] }));
    const files = { 'list.json': JSON.stringify({ members }), 'etcd.log': text(STALLS.slice(0, 1)) };
    expect(imported(files).said.replace(/\s+/g, ' ')).toMatch(/members: x, y, z .* nothing says which member wrote/);
    const named = imported({ 'list.json': files['list.json'], 'y.log': files['etcd.log'] });
    expect(named.written.faults).toMatchObject([{ action: 'slow-disk', target: 'y', extra: '1.05s' }]);
  });

  it('gives the twin a full database if the log has a NOSPACE alarm', async () => {
    const files = { 'x.log': text([line(5, 'alarm raised', { alarm: 'NOSPACE', 'local-member-id': A })]) };
    expect((await importing(files, '--explain')).printed).toContain('The alarm NOSPACE is active');
    expect(imported(files).known('database')).toMatchObject({ value: '2.2 GB', basis: 'derived' });
  });

  it('is inconclusive if the log shows only slow requests', async () => {
    const slow = line(5, 'apply request took too long', { took: '300ms', prefix: '' });
    const { printed } = await importing({ 'x.log': text([slow]) }, '--explain');
    expect(printed).toContain('Inconclusive: ');
  });
});

describe('the logs of several members', () => {
  const LOGS = {
    x: [
      ...start(0, 'x', A),
      line(2, `${A} became leader at term 2`),
      late(64, '3.85s'),
      line(64, `raft.node: ${A} changed leader from ${A} to ${B} at term 3`),
    ],
    y: [
      ...start(0, 'y', B),
      line(61.2, `raft.node: ${B} lost leader ${A} at term 2`),
      line(61.3, `${B} became leader at term 3`),
    ],
    z: [...start(0, 'z', C), line(61.3, `raft.node: ${C} elected leader ${B} at term 3`)],
  };
  const apart = Object.fromEntries(Object.entries(LOGS).map(([name, lines]) => [`${name}.log`, text(lines)]));

  it.for([apart, { 'all.log': text(Object.values(LOGS).flat()) }])(
    'are replayed with the same number of leader changes (case %#)',
    async (files) => {
      const { printed, folder } = await importing(files, '--explain', '--out', 'incident.yaml');
      expect(printed).toContain('Likely cause: x stalled for 4 s, from 08:01:00.0, while it was the leader.');
      expect(printed).toContain('In the replay, the leader changes once, as in the logs.');
      expect(printed).toContain('The twin is unchecked');
      expect(readFileSync(join(folder, 'incident.yaml'), 'utf8')).toMatch(/action: pause\s+target: x\s+for: 4s/);
    },
  );

  it('do not leak member names into an anonymous scenario', () => {
    expect(imported(apart, { isAnonymous: true }).text).not.toMatch(/\b[xyz]\b|a1a1/);
  });
});

it('import quotes a fatal message in the scenario, unless the import is anonymous', () => {
  const fatal = line(50, 'cannot listen on db.example.com', { level: 'fatal' });
  const logs = { 'x.log': text([...start(0, 'x', A), fatal, ...start(70, 'x', A)]) };
  expect(imported(logs).text).toContain('db.example.com');
  expect(imported(logs, { isAnonymous: true }).text).not.toContain('example.com');
});

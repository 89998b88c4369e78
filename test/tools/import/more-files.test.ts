/*
 * Tests that `import` never gets worse when it is given one more file of the same cluster.
 *
 * cases/grown/ has one folder per node of a real cluster of etcd 3.4.23, which was grown as kubeadm does it: cp1 started alone, and
 * cp2 and then cp3 joined as learners and were promoted. cp3 has longer timeouts. Scrapes and logs are abridged.
 * A *layout* adds the files that would configure those nodes under one kind of installation.
 */

import { readdirSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { UsageError } from '../../../src/cli/failure.ts';
import { SEEDS, Sometimes } from '../../seeds.ts';
import { imported } from './imported.ts';

type File = readonly [path: string, text: string];

const NODES = [
  { name: 'cp1', heartbeatMs: 100, electionMs: 1000 },
  { name: 'cp2', heartbeatMs: 100, electionMs: 1000 },
  { name: 'cp3', heartbeatMs: 500, electionMs: 5000 },
] as const;
type Node = (typeof NODES)[number];

const FOLDER = new URL('cases/grown/', import.meta.url);
const RECORDED: readonly File[] = NODES.flatMap(({ name }) =>
  readdirSync(new URL(name, FOLDER))
    .sort()
    .map((file): File => [`${name}/${file}`, readFileSync(new URL(`${name}/${file}`, FOLDER), 'utf8')]),
);

/** A node's flags. Its initial cluster has only the members that existed when it joined. */
function flagsOf({ name, heartbeatMs, electionMs }: Node): readonly (readonly [string, string | number])[] {
  const peers = NODES.filter((each) => each.name <= name).map(
    (each, i) => `${each.name}=http://127.0.0.1:2${i + 1}580`,
  );
  return Object.entries({
    name,
    'initial-cluster': peers.join(),
    'heartbeat-interval': heartbeatMs,
    'election-timeout': electionMs,
  });
}

const argumentsOf = (node: Node): readonly string[] => flagsOf(node).map(([flag, value]) => `--${flag}=${value}`);
const commandOf = (node: Node): string => `/usr/bin/etcd ${argumentsOf(node).join(' ')}`;
const variablesOf = (node: Node): string =>
  flagsOf(node)
    .map(([flag, value]) => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}=${value}\n`)
    .join('');
const unit = (...lines: readonly string[]): string => `[Service]\n${lines.join('\n')}\n`;
const talosFlags = ({ heartbeatMs, electionMs }: Node): string =>
  `cluster: { etcd: { extraArgs: { heartbeat-interval: "${heartbeatMs}", election-timeout: "${electionMs}" } } }\n`;

type Layout = (node: Node) => Readonly<Record<string, string>>;

/** The layouts whose files say which member they configure. */
const NAMED_LAYOUTS: Readonly<Record<string, Layout>> = {
  'units with environment files': (node) => ({
    'etcd.service': unit('EnvironmentFile=/etc/etcd.env', 'ExecStart=/usr/bin/etcd'),
    'etcd.env': variablesOf(node),
  }),
  'units that expand variables, in a copy of the file system': (node) => ({
    'lib/systemd/system/etcd.service': unit(
      'EnvironmentFile=/opt/etcd/cfg/vars',
      `ExecStart=/usr/bin/etcd --name=${node.name} --heartbeat-interval=${node.heartbeatMs} --election-timeout=$TIMEOUT`,
    ),
    'opt/etcd/cfg/vars': variablesOf(node).replace('ETCD_ELECTION_TIMEOUT', 'TIMEOUT'),
  }),
  'units with drop-ins': (node) => ({
    'etcd.service': unit('ExecStart=/usr/bin/etcd'),
    'etcd.service.d/override.conf': unit('ExecStart=', `ExecStart=${commandOf(node)}`),
  }),
  'environment files that override drop-ins': (node) => ({
    'etcd.service': unit('EnvironmentFile=/etc/etcd.env', 'ExecStart=/usr/bin/etcd'),
    'etcd.env': variablesOf(node),
    'etcd.service.d/override.conf': unit('Environment=ETCD_ELECTION_TIMEOUT=9000'),
  }),
  "Debian's files with a drop-in": (node) => ({
    'lib/systemd/system/etcd.service': unit(
      'EnvironmentFile=-/etc/default/etcd',
      'ExecStart=/usr/bin/etcd $DAEMON_ARGS',
    ),
    'etc/systemd/system/etcd.service.d/override.conf': unit('Environment=ETCD_ELECTION_TIMEOUT=9000'),
    'etc/default/etcd': variablesOf(node),
  }),
  'units below /usr/local': (node) => ({
    'usr/local/lib/systemd/system/etcd.service': unit(
      'EnvironmentFile=/etc/sysconfig/etcd',
      'ExecStart=/usr/bin/etcd --election-timeout=$TIMEOUT',
    ),
    'etc/sysconfig/etcd': variablesOf(node).replace('ETCD_ELECTION_TIMEOUT', 'TIMEOUT'),
  }),
  'units with configuration files': (node) => ({
    'etcd.service': unit('ExecStart=/usr/bin/etcd --config-file=/etc/etcd/etcd.yml'),
    'etcd.yml': flagsOf(node)
      .map(([flag, value]) => `${flag}: ${value}\n`)
      .join(''),
  }),
  'pod manifests and command lines': (node) => ({
    'etcd.yaml': JSON.stringify({ spec: { containers: [{ command: ['etcd', ...argumentsOf(node)] }] } }),
    'ps.txt': commandOf(node),
  }),
};

const LAYOUTS: Readonly<Record<string, Layout>> = {
  ...NAMED_LAYOUTS,
  K3s: ({ heartbeatMs, electionMs }) => ({
    'k3s.service': unit('ExecStart=/usr/local/bin/k3s server'),
    'config.yaml': 'etcd-arg: [heartbeat-interval=100, election-timeout=1000]\n',
    'config.yaml.d/etcd.yaml': `etcd-arg+: [heartbeat-interval=${heartbeatMs}, election-timeout=${electionMs}]\n`,
  }),
  Talos: (node) => ({
    'controlplane.yaml': `machine: { type: controlplane }\n${node.name === 'cp3' ? '' : talosFlags(node)}`,
    'patch.yaml': talosFlags(node),
  }),
};

const filesOf = (layout: Layout): readonly File[] =>
  NODES.flatMap((node) => Object.entries(layout(node)).map(([path, text]): File => [`${node.name}/${path}`, text]));

/** What the twin says about the number of members, or about a flag of one member. */
interface Statement {
  readonly isRight: boolean;
  readonly isAssumed: boolean;
  /** Whether a warning says that the sources disagree about it. */
  readonly isDisputed: boolean;
}

/** The statements by subject, such as `election-timeout of cp3`. There are none if the files name no member. */
function statementsFrom(files: readonly File[]): ReadonlyMap<string, Statement> {
  const statements = new Map<string, Statement>();
  let cluster: ReturnType<typeof imported>;
  try {
    cluster = imported(Object.fromEntries(files));
  } catch (error) {
    if (error instanceof UsageError && error.message.includes('do not name any etcd member')) return statements;
    throw error;
  }
  const { scenario, knowledge, known, warnings } = cluster;
  const isDisputed = (subject: string): boolean =>
    warnings.some((warning) => new RegExp(`sources disagree about [^:]*${subject}`).test(warning));

  const { members } = scenario.cluster;
  statements.set('members', {
    isRight: members.length === NODES.length,
    isAssumed: known('members').basis === 'assumed',
    isDisputed: isDisputed('the (?:membership|number of members)'),
  });
  for (const node of NODES) {
    const raft = members.find(({ name }) => name === node.name)?.raft;
    if (raft === undefined) continue;
    const isRightByFlag = {
      'heartbeat-interval': raft.heartbeatIntervalUs === 1000 * node.heartbeatMs,
      'election-timeout': raft.electionTimeoutUs === 1000 * node.electionMs,
    };
    for (const [flag, isRight] of Object.entries(isRightByFlag)) {
      const rows = knowledge.filter(({ setting }) => setting.startsWith(flag));
      const { basis, source } = rows.find(({ setting }) => setting.includes(node.name)) ?? rows[0]!;
      // For this member, a value from another node's file is an assumption.
      const isAssumed = basis !== 'read' || !source.startsWith(`${node.name}/`);
      statements.set(`${flag} of ${node.name}`, { isRight, isAssumed, isDisputed: isDisputed(flag) });
    }
  }
  return statements;
}

/** A recorded file. Of a log, this may be only the beginning. */
function versionsOf([path, text]: File): fc.Arbitrary<File> {
  if (!path.endsWith('.log')) return fc.constant([path, text]);
  const lines = text.split(/^/m);
  const lengths = fc.oneof(fc.integer({ min: 1, max: lines.length }), fc.constant(lines.length));
  return lengths.map((length) => [path, lines.slice(0, length).join('')]);
}

/** Adds the files one by one, and compares each twin with the previous one. @returns the subjects that were compared */
function checkAdditions(files: readonly File[]): readonly string[] {
  const compared: string[] = [];
  let before: ReadonlyMap<string, Statement> = new Map();
  for (const [i, [added]] of files.entries()) {
    // A folder is read in the order of its paths.
    const given = files.slice(0, i + 1).sort(([a], [b]) => (a < b ? -1 : 1));
    const names = given.map(([path, text]) => `${path} (${text.split('\n').length - 1} lines)`).join(', ');
    const after = statementsFrom(given);
    for (const [subject, { isRight, isAssumed }] of before) {
      const now = after.get(subject);
      if (!isRight || isAssumed || now === undefined) continue;
      compared.push(subject);
      expect(now.isRight || now.isDisputed, `${subject}, once ${added} is among ${names}`).toBe(true);
    }
    before = after;
  }
  return compared;
}

test('another file never turns a right member count or flag into a wrong one without a warning', {
  tags: 'slow',
}, async () => {
  const sometimes = new Sometimes('members', 'election-timeout of cp1', 'election-timeout of cp3');
  const drawn = fc
    .tuple(fc.tuple(...RECORDED.map(versionsOf)), fc.constantFrom(...Object.values(LAYOUTS).map(filesOf)))
    .chain((all) => fc.shuffledSubarray(all.flat(), { minLength: 2, maxLength: 7 }));
  const property = fc.property(drawn, (files) => {
    for (const subject of checkAdditions(files)) sometimes.saw(subject as 'members');
  });
  for (const seed of SEEDS) await fc.assert(property, { seed, numRuns: 50 });
  expect(sometimes.missing()).toEqual([]);
});

test.each(Object.entries(NAMED_LAYOUTS))('%s give every member its own flags, without a warning', (_, layout) => {
  const { scenario, warnings, said } = imported(Object.fromEntries(filesOf(layout)));
  const timeoutsMs = scenario.cluster.members.map(({ name, raft }) => [name, raft.electionTimeoutUs / 1000]);
  expect(timeoutsMs).toEqual(NODES.map(({ name, electionMs }) => [name, electionMs]));
  expect(warnings).toEqual([]);
  expect(said).not.toContain('not used: heartbeat-interval');
});

const recorded = (path: string): string => RECORDED.find((file) => file[0] === path)![1];
const [CP1, CP2, CP3] = NODES;

/** cp1's log until just before the cluster's nth change: cp2 is added and promoted, and then cp3. */
function logBeforeChange(n: number): string {
  const log = recorded('cp1/etcd.log');
  const changes = [...log.matchAll(/^.*switched to configuration voters=\((?:\d+ \d|.*learners).*$/gm)];
  return log.slice(0, changes[n - 1]!.index);
}

describe('the beginning of the log of a cluster that has grown since', () => {
  const OTHER_SOURCES = [
    ['a scrape', recorded('cp1/metrics.txt')],
    ['a scrape with a member down', recorded('cp1/metrics-cp3-down.txt')],
    ['a status with a member down', recorded('cp1/status-cp3-down.txt')],
    ["the last member's flags", variablesOf(CP3)],
  ];

  test.each(OTHER_SOURCES)('removes no member of %s', (_, other) => {
    const { members, known } = imported({ other, 'cp1.log': logBeforeChange(1) });
    expect(members).toHaveLength(3);
    expect(known('members').source).not.toContain('cp1.log');
  });

  test.each(OTHER_SOURCES)('gets a warning beside %s if it ends before a promotion', (_, other) => {
    expect(imported({ other, 'cp1.log': logBeforeChange(4) }).warnings).toContainEqual(
      expect.stringContaining('about the number of members: cp1.log has two voters, but other has three members'),
    );
  });

  test('adds no member that was replaced since', () => {
    const scrape = recorded('cp1/metrics.txt').replace('8ccb67cc36a87e40', '4444');
    const { members, said } = imported({ scrape, log: recorded('cp1/etcd.log') });
    expect(members.map(({ id }) => id)).toEqual(expect.arrayContaining(['4444']));
    expect(members).toHaveLength(3);
    expect(said).toContain('8ccb67cc36a87e40, which is assumed to be removed, since only an outdated log has it');
  });
});

test('a log still removes the peer of a scrape that is older than its configuration', () => {
  const scrape = recorded('cp1/metrics.txt').replace('8ccb67cc36a87e40', '4444').replaceAll('1.7988', '1.7987');
  const { members } = imported({ scrape, log: recorded('cp1/etcd.log') });
  expect(members.map(({ id }) => id)).toContain('8ccb67cc36a87e40');
  expect(members).toHaveLength(3);
});

test('a member that is down counts once, even if its earlier scrape is added', () => {
  const files = { status: recorded('cp1/status-cp3-down.txt'), scrape: recorded('cp3/metrics.txt') };
  expect(imported(files).members).toHaveLength(3);
});

test('a member of which only the heartbeat interval is known gets an election timeout that fits', () => {
  const { scenario, knowledge } = imported({
    members: recorded('cp1/members.txt'),
    'cp1/ps.txt': commandOf(CP1),
    'cp2/ps.txt': commandOf(CP2),
    'cp3/etcd.env': 'ETCD_NAME=cp3\nETCD_HEARTBEAT_INTERVAL=500\n',
  });
  expect(scenario.cluster.members.map(({ raft }) => raft.electionTimeoutUs / 1000)).toEqual([1000, 1000, 5000]);
  expect(knowledge).toContainEqual(expect.objectContaining({ setting: 'election-timeout, cp3', basis: 'assumed' }));
});

describe('a unit that is not in the folder of its environment files', () => {
  const UNIT = unit('EnvironmentFile=/etc/etcd.env', 'ExecStart=/usr/bin/etcd');

  test.each([
    ['is shared by the nodes below it', 'etcd.service', 'NODE/etcd.env', false],
    ['is combined with the file that is named after its node', 'NODE-etcd.service', 'NODE.env', false],
    ['reads none of the files of several members beside it, with a warning', 'etcd.service', 'NODE.env', true],
    ['is shared from a folder of units', 'units/etcd.service', 'NODE/etcd.env', false],
    ['reads no file in a neighbouring folder, with a warning', 'elsewhere/etcd.service', 'NODE/etcd.env', true],
  ])('%s', (_, unitPath, variablesPath, warns) => {
    const files = NODES.flatMap((node) => [
      [unitPath.replace('NODE', node.name), UNIT],
      [variablesPath.replace('NODE', node.name), variablesOf(node)],
    ]);
    const { scenario, warnings } = imported(Object.fromEntries(files));
    expect(scenario.cluster.members.map(({ raft }) => raft.electionTimeoutUs / 1000)).toEqual([1000, 1000, 5000]);
    expect(warnings).toEqual(warns ? [expect.stringContaining("keep each node's files in a folder of their own")] : []);
  });
});

test("one node's environment file does not discard the other nodes' drop-ins of a shared unit", () => {
  const dropIns = NODES.map((node) => [
    `${node.name}/etcd.service.d/override.conf`,
    unit(
      ...variablesOf(node)
        .trim()
        .split('\n')
        .map((line) => `Environment=${line}`),
    ),
  ]);
  const { scenario } = imported({
    'etcd.service': unit('EnvironmentFile=-/etc/default/etcd', 'ExecStart=/usr/bin/etcd'),
    'cp1/etcd.env': 'ETCD_QUOTA_BACKEND_BYTES=8589934592\n',
    ...Object.fromEntries(dropIns),
  });
  expect(scenario.cluster.members.map(({ raft }) => raft.electionTimeoutUs / 1000)).toEqual([1000, 1000, 5000]);
});

test('a Talos patch in a folder of patches overrides the machine file beside that folder', () => {
  const { scenario, warnings } = imported({
    members: recorded('cp1/members.txt'),
    'talos/controlplane.yaml': `machine: { type: controlplane }\n${talosFlags(CP1)}`,
    'talos/patches/etcd.yaml': talosFlags(CP3),
  });
  expect(scenario.cluster.members.map(({ raft }) => raft.electionTimeoutUs / 1000)).toEqual([5000, 5000, 5000]);
  expect(warnings).toEqual([]);
});

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { diagnose } from '../../../src/tools/import/explain/diagnosis.ts';
import { findingsText } from '../../../src/tools/import/explain/presentation.ts';
import { imported } from './imported.ts';

const caseText = (name: string): string => readFileSync(new URL(`cases/${name}`, import.meta.url), 'utf8');
const voterIds = (files: Record<string, string>) =>
  imported(files)
    .members.map(({ id }) => id)
    .sort();

describe('a real cluster in which cp4 replaced cp3', () => {
  const VOTERS = ['3dfeb43348e07e45', '6e9529fa0c41bd30', 'b97e23ffe7a8e7e'];
  const [scrape, list] = [caseText('replaced-member/cp1.txt'), caseText('replaced-member/member-list.txt')];
  /** Before 3.6, etcd does not export which peers are still members. */
  const oldScrape = scrape.replace(/^etcd_network_known_peers.*\n/gm, '');
  /** Later in this log, a learner is added but never started, and cp4 is killed. */
  const log = caseText('learner.log');

  test.each<[string, Record<string, string>]>([
    ['a scrape', { scrape }],
    ['a scrape of an older release and the member list', { oldScrape, list }],
    ['a log', { log }],
    [
      'a log and a member list from before the replacement',
      { log, list: list.replace(VOTERS[2]!, '62acae7720650cae') },
    ],
  ])('has three voters, according to %s', (_, files) => {
    expect(voterIds(files)).toEqual(VOTERS);
    expect(imported(files).warnings).toEqual([]);
  });

  test('a disconnected peer is assumed to be a voter if no source shows its removal', () => {
    const { members, warnings, known } = imported({ oldScrape });
    expect(members).toHaveLength(4);
    expect(known('members').basis).toBe('assumed');
    expect(warnings).toEqual([expect.stringMatching(/62acae7720650cae.* assumed to be voters/)]);
  });

  test('a member that is only down remains a voter, and the diagnosis names it', () => {
    const down = scrape.replace(/(active_peers.*b97e23ffe7a8e7e"\}) 1/, '$1 0');
    expect(voterIds({ down })).toEqual(VOTERS);
    expect(findingsText(imported({ down, list }))).toContain('no scraped member is connected to cp4');
  });

  test('a connected voter is running, even if an older list calls it unstarted', () => {
    const older = list.replace(new RegExp(`(${VOTERS[2]}), started, cp4`), '$1, unstarted, ');
    expect(diagnose(imported({ older })).state.spare).toBe(0);
    expect(diagnose(imported({ older, scrape })).state.spare).toBe(1);
  });

  test('a fourth peer that was never connected is assumed to be a learner', () => {
    const added = `${scrape}etcd_network_known_peers{Local="${VOTERS[0]}",Remote="4444"} 1\n`;
    expect(voterIds({ added })).toEqual(VOTERS);
    expect(imported({ added }).warnings).toContainEqual(expect.stringContaining('4444 is assumed to be a learner'));
  });

  test('keeps its quorum without the learner and one voter, and only that voter is replayed', () => {
    const cluster = imported({ log });
    const { state, findings } = diagnose(cluster);
    expect(state).toMatchObject({ quorum: 'held', leader: 'cp1', size: 3, spare: 0, formerMembers: ['cp3'] });
    expect(findings.map(({ member }) => member)).toEqual([VOTERS[2], ...state.learners]);
    expect(cluster.written.faults).toMatchObject([{ action: 'crash' }]);
  });

  test('an anonymous twin names neither the members nor the source that lists them', () => {
    expect(imported({ 'cp1.log': log }, { isAnonymous: true }).text).not.toMatch(/cp\d|b97e23/);
  });
});

type Line = readonly [atSec: number, message: string, fields?: object];

function logOf(id: string, lines: readonly Line[]): string {
  const textOf = ([atSec, message, fields]: Line): string => {
    const ts = new Date(Date.UTC(2026, 2, 2) + 1000 * atSec).toISOString();
    const msg = message.replace('OWN', id);
    return `${JSON.stringify({ level: 'info', ts, caller: 'etcdserver/server.go:1', msg, 'local-member-id': id, ...fields })}\n`;
  };
  return lines.map(textOf).join('');
}

const configured = (atSec: number, ...ids: string[]): Line => [
  atSec,
  `OWN switched to configuration voters=(${ids.map((id) => Number.parseInt(id, 16)).join(' ')})`,
];
const started = (atSec: number, name: string): Line => [atSec, 'starting an etcd server', { name }];
const serving = (atSec: number): Line => [atSec, 'ready to serve client requests'];

describe('logs in which dd replaced cc', () => {
  const BEFORE: readonly Line[] = [
    configured(0, 'aa', 'bb', 'cc'),
    [1, 'raft.node: OWN elected leader aa at term 2'],
    serving(1),
  ];
  const REPLACEMENT: readonly Line[] = [
    started(0, 'a'),
    ...BEFORE,
    configured(100, 'aa', 'bb'),
    [100, 'removed member', { 'removed-remote-peer-id': 'cc' }],
    configured(110, 'aa', 'bb', 'dd'),
  ];
  const a = logOf('aa', REPLACEMENT);

  test('the planned removal is neither a finding nor a fault', () => {
    const c = logOf('cc', [started(0, 'c'), ...BEFORE, [101, 'data-dir used by this member must be removed']]);
    const cluster = imported({ a, c });
    expect(diagnose(cluster)).toMatchObject({ findings: [], state: { quorum: 'held', size: 3 } });
    expect(cluster.replay).toBeUndefined();
  });

  test('a removed member that tries to return is the likely cause, but no voter', () => {
    const c = logOf('cc', [
      started(200, 'c'),
      configured(200, 'aa', 'bb', 'cc'),
      [205, 'data-dir used by this member must be removed'],
    ]);
    expect(voterIds({ a, c })).toEqual(['aa', 'bb', 'dd']);
    expect(findingsText(imported({ a, c }))).toContain(
      'Likely cause: c was removed from the cluster, and cannot rejoin',
    );
  });

  test('the successor keeps the name of the member that it replaced', () => {
    const [c, d] = [logOf('cc', [started(0, 'c'), ...BEFORE]), logOf('dd', [started(111, 'c'), serving(112)])];
    const cluster = imported({ a, c, d });
    expect(cluster.members.find(({ id }) => id === 'dd')?.name).toBe('c');
    expect(diagnose(cluster).state.formerMembers).toEqual(['the former c']);
  });

  test('a log that ends while it replays old configurations does not shrink the cluster', () => {
    expect(voterIds({ a: logOf('aa', [...REPLACEMENT, started(300, 'a'), configured(300, 'aa')]) })).toEqual([
      'aa',
      'bb',
      'dd',
    ]);
  });

  test.each(['restarting local member', 'restarting member aa in cluster 1f at commit index 17'])(
    'a restart is recognised by "%s" if the first line of the process is missing',
    (message) => {
      const log = logOf('aa', [...REPLACEMENT, [300, message], configured(300, 'aa')]);
      expect(voterIds({ log })).toEqual(['aa', 'bb', 'dd']);
    },
  );

  test('a member that restarts with an old configuration does not override a newer one', () => {
    const b = logOf('bb', [
      started(300, 'b'),
      configured(300, 'aa', 'bb'),
      [310, 'OWN is starting a new election at term 2'],
    ]);
    expect(voterIds({ a, b })).toEqual(['aa', 'bb', 'dd']);
  });
});

test.each(['ready to serve client requests', 'published local member to cluster through raft'])(
  'after "%s", a configuration counts even if the log ends with it',
  (message) => {
    const a = logOf('aa', [started(0, 'a'), configured(0, 'aa', 'bb'), [1, message], configured(9, 'aa', 'bb', 'cc')]);
    expect(voterIds({ a })).toEqual(['aa', 'bb', 'cc']);
    expect(imported({ a }).warnings.join()).not.toContain('assumed');
  },
);

describe('a member list', () => {
  const listOf = (...ids: string[]): string =>
    ids
      .map((id) => `${id}, started, node-${id}, https://${id}.example:2380, https://${id}.example:2379, false\n`)
      .join('');
  const list = listOf('aa', 'bb', 'cc');
  const FIVE = ['aa', 'bb', 'cc', 'dd', 'ee'];
  const logWithGrowthAt = (atSec: number): string =>
    logOf('aa', [configured(0, 'aa', 'bb', 'cc'), configured(atSec, ...FIVE), serving(atSec + 1)]);

  test('gives way to a log that shows members being added to it, with a warning', () => {
    const files = { list, log: logWithGrowthAt(600) };
    expect(voterIds(files)).toEqual(FIVE);
    expect(imported(files).warnings).toEqual([expect.stringContaining('the sources disagree about the membership')]);
  });

  test('overrules a log that only replays those additions, and the summary names the assumption', () => {
    const files = { list, log: logWithGrowthAt(0) };
    expect(voterIds(files)).toEqual(['aa', 'bb', 'cc']);
    expect(imported(files).said).toContain('dd, which is assumed to be removed, since list does not list it');
    expect(findingsText(imported(files))).toMatch(/assumed removed +dd and ee/);
  });

  test('that is out of date leaves no role in doubt once a current list is added', () => {
    const { warnings } = imported({ list, current: listOf(...FIVE), log: logWithGrowthAt(600) });
    expect(warnings).toEqual(['sources disagree about the number of members: list has 3, but current has 5']);
  });

  const scrapeOf = (id: string, more = ''): string =>
    `etcd_server_has_leader 1\netcd_server_id{server_id="${id}"} 1\n${more}`;
  const knownPeer = (id: string, value: number): string =>
    `etcd_network_known_peers{Local="aa",Remote="${id}"} ${value}\n`;
  const statusOf = (id: number, leader: number): string =>
    JSON.stringify([
      {
        Endpoint: `https://${id.toString(16)}.example:2379`,
        Status: { header: { cluster_id: 1, member_id: id, revision: 5 }, version: '3.5.30', dbSize: 20480, leader },
      },
    ]);

  test.each([
    ['its own scrape', scrapeOf('dd')],
    ['its own status', statusOf(0xdd, 0xaa)],
    ['a status that has it as the leader', statusOf(0xaa, 0xdd)],
    ["a member's scrape that has it as a peer", scrapeOf('aa', knownPeer('dd', 1))],
  ])('gains no voter from %s, and a warning names the member that is left out', (_, other) => {
    expect(voterIds({ list, other })).toEqual(['aa', 'bb', 'cc']);
    expect(imported({ list, other }).warnings).toEqual([
      expect.stringMatching(/dd.* is assumed to be removed, although the sources disagree about the membership/),
    ]);
  });

  test('that still has a removed member is out of date, and gains the successor', () => {
    const scrape = scrapeOf('aa', knownPeer('cc', 0) + knownPeer('dd', 1));
    expect(voterIds({ list, scrape })).toEqual(['aa', 'bb', 'dd']);
  });

  test('gets a warning if another list has other members', () => {
    const { warnings } = imported({ list, other: listOf('aa', 'bb', 'dd') });
    expect(warnings).toEqual([expect.stringContaining('node-cc and node-dd are assumed to be voters')]);
  });
});

test('a voter that has not started counts towards the quorum, but a learner does not', () => {
  const stateWith = (isLearner: boolean) => {
    const list = `${caseText('talos/members.txt')}4444, unstarted, , https://192.0.2.4:2380, , ${isLearner}\n`;
    return diagnose(imported({ list })).state;
  };
  expect(stateWith(false)).toMatchObject({ size: 4, spare: 0 });
  expect(stateWith(true)).toMatchObject({ size: 3, spare: 1 });
});

test('logs that are called leader.log and follower.log give a valid scenario', () => {
  const lines: readonly Line[] = [configured(0, 'aa', 'bb', 'cc'), serving(1)];
  const { scenario } = imported({ 'leader.log': logOf('aa', lines), 'follower.log': logOf('bb', lines) });
  expect(scenario.cluster.members.map(({ name }) => name).sort()).toEqual(['m-follower', 'm-leader', 'm1']);
});

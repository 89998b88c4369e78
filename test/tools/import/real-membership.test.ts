/*
 * Takes a real etcd cluster through membership changes and failures. After each step, what `import` concludes from the logs and the
 * scrapes is compared with the cluster's own member list, and with whether a put succeeds.
 */

import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { diagnose } from '../../../src/tools/import/explain/diagnosis.ts';
import { findingsText } from '../../../src/tools/import/explain/presentation.ts';
import { until } from '../../../src/tools/verify/real/clock.ts';
import { freePorts, signalAndWait } from '../../../src/tools/verify/real/processes.ts';
import { imported } from './imported.ts';
import { RealServers } from './real-servers.ts';

interface MemberList {
  readonly members: readonly { ID: string; name?: string; peerURLs: string[]; isLearner?: boolean }[];
}

const PATIENCE = { patienceMs: 120_000, everyMs: 500 };
const hex = (id: string): string => BigInt(id).toString(16);

/** Calls etcd's JSON gateway. @throws Error if the call fails */
async function call(url: string, path: string, body: object = {}): Promise<MemberList> {
  const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(30_000) };
  const response = await fetch(`${url}/v3/${path}`, request);
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as MemberList;
}

const put = (url: string): Promise<boolean> => call(url, 'kv/put', { key: btoa('key') }).then(Boolean, () => false);

/** Repeats a membership change until the member list shows it. etcd refuses changes until its members have been connected for 5 s. */
async function change(
  url: string,
  { action, ...body }: Record<string, unknown>,
  isDone: (list: MemberList) => boolean,
): Promise<MemberList> {
  const tryOnce = async (): Promise<boolean> => {
    await call(url, `cluster/member/${action}`, body).catch(() => {});
    return isDone(await call(url, 'cluster/member/list'));
  };
  await until(`member ${action} to succeed`, tryOnce, PATIENCE);
  return call(url, 'cluster/member/list');
}

/** Adds a learner through the member at `url`, without starting it. */
async function addLearner({ processes }: RealServers, url: string, name: string) {
  const [peerUrl, clientUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [string, string];
  const entryIn = ({ members }: MemberList) => members.find(({ peerURLs }) => peerURLs[0] === peerUrl);
  const list = await change(url, { action: 'add', peerURLs: [peerUrl], isLearner: true }, (each) =>
    Boolean(entryIn(each)),
  );
  const flags = [
    `--name=${name}`,
    `--data-dir=${join(processes.folder, name)}`,
    `--initial-cluster=${list.members.map((each) => `${each.name ?? name}=${each.peerURLs[0]}`)}`,
    '--initial-cluster-state=existing',
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    '--logger=zap',
  ];
  return { id: entryIn(list)!.ID, url: clientUrl, start: () => processes.start(name, ['etcd', ...flags]) };
}

/** Imports the logs, the scrapes of the running members, and those with the member list. @returns the state that all sources show */
async function checkImports({ processes }: RealServers, runningUrls: readonly string[], { acceptsWrites = true } = {}) {
  for (const url of runningUrls)
    await until(
      `a put to ${acceptsWrites ? 'succeed' : 'fail'}`,
      async () => (await put(url)) === acceptsWrites,
      PATIENCE,
    );
  const list = await call(runningUrls[0]!, 'cluster/member/list');
  const voterIds = list.members.flatMap(({ ID, isLearner }) => (isLearner ? [] : hex(ID))).sort();
  const scrapes: Record<string, string> = {};
  for (const [i, url] of runningUrls.entries())
    scrapes[`scrape${i}.txt`] = await (await fetch(`${url}/metrics`)).text();
  const logs = processes.logs();
  const all = { ...logs, ...scrapes, 'members.json': JSON.stringify(list) };

  for (const files of [
    { ...scrapes, 'members.json': all['members.json'] },
    logs,
    { 'm1.log': logs['m1.log']! },
    scrapes,
    all,
  ]) {
    const cluster = imported(files);
    const [ids, text] = [cluster.members.map(({ id }) => id!), findingsText(cluster)];
    // Scrapes cannot show the role of a peer that does not run. Any extra voter must then be named as an assumption.
    const assumptions = cluster.warnings.filter((each) => each.includes('assumed to be')).join();
    if (files !== scrapes) expect(assumptions).toBe('');
    expect(ids.filter((id) => voterIds.includes(id) || !assumptions.includes(id)).sort(), cluster.said).toEqual(
      voterIds,
    );
    expect(cluster.scenario.cluster.members).toHaveLength(ids.length);
    if (acceptsWrites) expect(text).not.toContain('There is no quorum');
    else expect(text).not.toContain('There is a quorum');
  }
  return diagnose(imported(all)).state;
}

test('import follows real etcd through a replacement, an unstarted learner and a lost quorum', {
  tags: ['etcd', 'slow'],
}, async () => {
  const servers = new RealServers();
  onTestFinished(() => servers.stop());
  const members = await servers.cluster(3);
  const [m1, m2, m3] = [members[0]!, members[1]!, members[2]!];
  /** Waits for a new line in which m1 reports that a peer refuses connections. */
  const untilMissed = async (id: string): Promise<void> => {
    const count = () => servers.processes.logs()['m1.log']!.split(new RegExp(`${hex(id)}.*connection refused`)).length;
    const before = count();
    await until('m1 to miss its peer', () => count() > before, PATIENCE);
  };

  // m4 replaces m3.
  const m4 = await addLearner(servers, m1.url, 'm4');
  const processOfM4 = m4.start();
  await change(m1.url, { action: 'promote', ID: m4.id }, (list) => list.members.every(({ isLearner }) => !isLearner));
  await change(m1.url, { action: 'remove', ID: m3.id }, (list) => list.members.length === 3);
  expect(await checkImports(servers, [m1.url, m2.url, m4.url])).toMatchObject({ size: 3, formerMembers: ['m3'] });

  // A learner is added, and never starts.
  const learner = await addLearner(servers, m1.url, 'm5');
  await untilMissed(learner.id);
  expect((await checkImports(servers, [m1.url, m2.url, m4.url])).learners).toHaveLength(1);

  // One voter stops.
  await signalAndWait(processOfM4, 'SIGKILL');
  await untilMissed(m4.id);
  expect((await checkImports(servers, [m1.url, m2.url])).absent.get('m4')).toBe('down');

  // A second voter stops, which ends the quorum.
  await m2.end('SIGTERM');
  expect(await checkImports(servers, [m1.url], { acceptsWrites: false })).toMatchObject({ size: 3, quorum: 'lost' });
});

// Adds members to a real cluster, for the trials of scripts/findings.ts.

import { join } from 'node:path';
import { freePorts, signalAndWait } from '../../src/tools/verify/real/processes.ts';
import { call } from './gateway.ts';

/** A busy machine may take this long for a call. */
export const CALL_MS = 20_000;
/** etcd adds a member only after 5 s of contact with the others. */
export const HEALTHY_MS = 5500;

/**
 * `etcdctl member add --learner`.
 *
 * @returns the new member's id and URL, and functions that start and kill its process
 */
export async function addLearner(cluster, leader, name = 'added') {
  const { processes, command } = cluster.parts;
  const [peerUrl, clientUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const { member, members } = await call(
    leader,
    'cluster/member/add',
    { peerURLs: [peerUrl], isLearner: true },
    CALL_MS,
  );
  const others = members.filter(({ ID }) => ID !== member.ID).map((each) => `${each.name}=${each.peerURLs[0]}`);
  const flags = [
    `--name=${name}`,
    `--data-dir=${join(processes.folder, name)}`,
    `--initial-cluster=${[...others, `${name}=${peerUrl}`].join()}`,
    '--initial-cluster-state=existing',
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
  ];
  let child;
  return {
    name,
    id: member.ID,
    url: clientUrl,
    start() {
      child = processes.start(name, [...command(name), ...flags]);
    },
    kill: () => signalAndWait(child, 'SIGKILL'),
  };
}

// Adds members to a real cluster, for the trials of scripts/findings.ts.

import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import type { RealCluster, RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import { freePorts, signalAndWait } from '../../src/tools/verify/real/processes.ts';
import { call, type Endpoint } from './gateway.ts';

/** A busy machine may take this long for a call. */
export const CALL_MS = 20_000;
/** etcd adds a member only after 5 s of contact with the others. */
export const HEALTHY_MS = 5500;

/** A member that the scenario's cluster does not have. */
export interface AddedMember extends Endpoint {
  readonly name: string;
  readonly id: string;
  start(): void;
  kill(): Promise<void>;
}

/** `etcdctl member add --learner`. The new member is not started. */
export async function addLearner(cluster: RealCluster, leader: RealMember, name = 'added'): Promise<AddedMember> {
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
  let child: ChildProcess;
  return {
    name,
    id: member.ID,
    url: clientUrl!,
    start() {
      child = processes.start(name, [...command(name), ...flags]);
    },
    kill: () => signalAndWait(child, 'SIGKILL'),
  };
}

/*
 * What an operator does to the databases of real etcd members during a trial: compactions, defragmentations, deletions,
 * alarms and backups. The real operator takes the same steps as the simulated one in model/faults/.
 *
 * As in the simulation, only a backup travels over the scenario's network. The other requests reach their member directly.
 */

import { prefixRangeEnd, type Request } from '../../../model/api/index.ts';
import { ALREADY_COMPACTED } from '../../../model/etcd/etcdctl.ts';
import { compact } from '../../../model/faults/compact.ts';
import type { Cut } from '../../../model/faults/cut-link.ts';
import { defragment } from '../../../model/faults/defragment.ts';
import { defragmentAll } from '../../../model/faults/defragment-all.ts';
import { deleteKeys } from '../../../model/faults/delete-keys.ts';
import { disarm } from '../../../model/faults/disarm.ts';
import { startingWith } from '../../../model/faults/operator.ts';
import { backupHost, saveSnapshot } from '../../../model/faults/save-snapshot.ts';
import { roughSize } from '../../../words/number.ts';
import type { RealMember } from './etcd-cluster.ts';
import { callOf, outcomeOf, receiveSnapshot, refusal } from './etcd-grpc.ts';
import {
  failureOf,
  isUndecided,
  never,
  OPERATION_TIMEOUT_US,
  type RealFault,
  type RealFaultEnv,
  realFault,
  waitFor,
} from './fault-env.ts';

/** The values of `AlarmRequest.action`. */
const ALARM_ACTIONS = { get: 0, deactivate: 2 } as const;

export const MAINTENANCE_OPERATIONS: readonly RealFault[] = [
  realFault(defragment, async (_, target) => {
    await target.ask('Defragment', {}, OPERATION_TIMEOUT_US);
  }),
  realFault(defragmentAll, defragmentEach),
  realFault(compact, async (env, target) => {
    const revision = Number((await target.ask('Status', {}, OPERATION_TIMEOUT_US)).header.revision);
    await requestThroughLog(env, {
      send: () => target.ask('Compact', { revision, physical: true }, OPERATION_TIMEOUT_US),
      async isAppliedAt(member) {
        const failure = await failureOf(member.ask('Range', { key: '~', revision: revision - 1, serializable: true }));
        return failure?.message === ALREADY_COMPACTED;
      },
    });
  }),
  realFault(deleteKeys, (env, target, { prefix }) => deletePrefix(env, target, prefix)),
  realFault(disarm, async (env, target) => {
    const { alarms } = await target.ask('Alarm', { action: ALARM_ACTIONS.get }, OPERATION_TIMEOUT_US);
    await requestThroughLog(env, {
      async send() {
        for (const alarm of alarms) {
          await target.ask('Alarm', { ...alarm, action: ALARM_ACTIONS.deactivate }, OPERATION_TIMEOUT_US);
        }
      },
      isAppliedAt: async (member) => (await member.ask('Status')).errors.length === 0,
    });
  }),
  realFault(saveSnapshot, backUp),
];

/** Like etcdctl, this goes on after a member that fails. The operation then stays unfinished. */
async function defragmentEach({ cluster, partRefused }: RealFaultEnv, first: RealMember): Promise<void> {
  let hasSkipped = false;
  for (const member of startingWith(first, cluster.members)) {
    if (member.standing === 'outside') continue;
    const failure = await failureOf(member.ask('Defragment', {}, OPERATION_TIMEOUT_US));
    if (failure !== undefined) partRefused(`defragment ${member.name}`, failure.message);
    hasSkipped ||= failure !== undefined;
  }
  if (hasSkipped) await never();
}

interface LoggedRequest {
  readonly send: () => Promise<unknown>;
  /** Whether the state of a running member shows the request's effect. */
  readonly isAppliedAt: (member: RealMember) => Promise<boolean>;
}

/** Sends a request that goes through the Raft log. After a timeout or a lost connection, it counts as refused until the leader's state shows its effect. */
async function requestThroughLog(
  { cluster, refused }: RealFaultEnv,
  { send, isAppliedAt }: LoggedRequest,
): Promise<void> {
  const failure = await failureOf(send());
  if (failure === undefined || failure.message === ALREADY_COMPACTED) return;
  if (!isUndecided(failure)) throw failure;
  refused(failure.message);
  await waitFor(() => cluster.leader !== undefined && isAppliedAt(cluster.leader));
}

/** The deletion goes into the clients' history. Without it, the linearizability checker would find that keys have vanished. */
async function deletePrefix(env: RealFaultEnv, target: RealMember, prefix: string): Promise<void> {
  const range = { key: prefix, rangeEnd: prefixRangeEnd(prefix) };
  const request: Request = { kind: 'delete-range', ...range };
  // Clients may write under the prefix again, so only the keys that were created before the request count.
  const firstKey = { ...range, limit: 1, keysOnly: true, serializable: true };
  const { header, kvs } = await target.ask('Range', firstKey, OPERATION_TIMEOUT_US);
  const oldKeys = { ...firstKey, maxCreateRevision: header.revision };
  await requestThroughLog(env, {
    async send() {
      const recordOutcome = env.workload.recordOperator?.(request);
      const { method, message } = callOf(request);
      const reply = target.ask(method, message, OPERATION_TIMEOUT_US);
      const failure = await failureOf(reply);
      recordOutcome?.(failure?.response ?? outcomeOf(request, await reply, env.cluster.names));
      await reply;
    },
    // If there was nothing to delete, the state proves nothing.
    isAppliedAt: async (member) => kvs.length > 0 && (await member.ask('Range', oldKeys)).kvs.length === 0,
  });
}

/** `etcdctl snapshot save`, on the host that the simulated operator would choose. The data is received and thrown away. */
async function backUp({ cluster, topology, cuts, note }: RealFaultEnv, target: RealMember): Promise<void> {
  const hosts = topology.network.hosts.map(({ name }) => name);
  const isOpen = ({ from, to, traffic }: Cut): boolean =>
    ![...cuts].some((cut) => cut.from === from && cut.to === to && (cut.traffic ?? traffic) === traffic);
  const host = backupHost(target.name, {
    clientHosts: hosts.slice(topology.members.length),
    members: cluster.members.map(({ name, isUp }) => ({ host: name, isUp })),
    canCall: (from, to) =>
      isOpen({ from, to, traffic: 'request' }) && isOpen({ from: to, to: from, traffic: 'response' }),
  });
  // The port of a member that is down might belong to another program, so nothing is dialled until the member is back.
  await waitFor(() => target.isUp);
  const address = cluster.parts.network.clientAddress(target.name, topology.callerHosts.indexOf(host));
  const { bytes, error } = await receiveSnapshot(address);
  if (bytes > 0) note(`${host} has received ${roughSize(bytes)} of ${target.name}'s database`);
  if (error !== undefined) throw refusal(error);
}

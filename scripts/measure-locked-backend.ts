// node scripts/measure-locked-backend.ts ETCD: sends each kind of call to a real member whose database is locked, and prints the rows of
// measurements/locked-backend.csv.
//
// A defragmentation holds the backend's locks until it has renamed the new file, and strace delays that rename. The WAL is not slowed
// down. Each call gets a defragmentation of its own. The script needs strace, and listens on 127.0.0.1 only.

import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../src/tools/verify/real/clock.ts';
import type { RealMember } from '../src/tools/verify/real/etcd-cluster.ts';
import { type Method, openConnection, openStream } from '../src/tools/verify/real/etcd-grpc.ts';
import { freePorts, signalAndWait } from '../src/tools/verify/real/processes.ts';
import { withCluster } from './with-cluster.ts';

const LOCKED_MS = 2000;
/** A call is sent this long after the defragmentation was requested. */
const SENT_AFTER_MS = 400;
const PUT = { key: 'key', value: 'value' };

type Call = () => Promise<unknown>;
/** Prepares a call while nothing is locked. */
type Preparation = (members: Readonly<Record<'locked' | 'other', RealMember>>) => Call | Promise<Call>;

const grant = async (member: RealMember): Promise<string> => (await member.ask('LeaseGrant', { ttlSec: 600 })).leaseId;
const unary =
  (method: Method, message: object): Preparation =>
  (members) =>
  () =>
    members.locked.ask(method, message);

/** Opens a stream, and returns a function that sends one message and waits for the next response. */
function streamTo(member: RealMember, method: 'Watch' | 'LeaseKeepAlive'): (message: object) => Promise<unknown> {
  const stream = openStream(openConnection(new URL(member.url).host), method, false).on('error', () => {});
  return (message) => {
    stream.write(message);
    return once(stream, 'data');
  };
}

async function renewalAt(member: RealMember): Promise<Call> {
  const [leaseId, send] = [await grant(member), streamTo(member, 'LeaseKeepAlive')];
  await send({ leaseId });
  return () => send({ leaseId });
}

async function onOpenWatch(member: RealMember, message: object): Promise<Call> {
  const send = streamTo(member, 'Watch');
  await send({ create: { key: 'idle', watchId: 1 } });
  return () => send(message);
}

const CALLS: Readonly<Record<string, Preparation>> = {
  get: unary('Range', { key: 'key' }),
  'serializable get': unary('Range', { key: 'key', serializable: true }),
  'read-only txn': unary('Txn', { success: [{ Range: { key: 'key', serializable: true } }] }),
  'get without a key': unary('Range', {}),
  put: unary('Put', PUT),
  'put without a key': unary('Put', {}),
  delete: unary('DeleteRange', { key: 'key' }),
  txn: unary('Txn', { success: [{ Put: PUT }] }),
  async compact({ locked }) {
    const { header } = await locked.ask('Put', PUT);
    return () => locked.ask('Compact', { revision: header.revision });
  },
  'lease grant': unary('LeaseGrant', { ttlSec: 600 }),
  async 'lease revoke'({ locked }) {
    const leaseId = await grant(locked);
    return () => locked.ask('LeaseRevoke', { leaseId });
  },
  'lease renewal': ({ locked }) => renewalAt(locked),
  async 'lease time to live'({ locked }) {
    const leaseId = await grant(locked);
    return () => locked.ask('LeaseTimeToLive', { leaseId });
  },
  status: unary('Status', {}),
  'watch creation': ({ locked }) => onOpenWatch(locked, { create: { key: 'other', watchId: 2 } }),
  'watch cancellation': ({ locked }) => onOpenWatch(locked, { cancel: { watchId: 1 } }),
  'watch progress request': ({ locked }) => onOpenWatch(locked, { progress: {} }),
  'metrics scrape': (members) => () => fetch(`${members.locked.url}/metrics`).then((response) => response.text()),
  backup: (members) => () =>
    fetch(`${members.locked.url}/v3/maintenance/snapshot`, { method: 'POST', body: '{}' }).then((all) => all.text()),
  'get at another member': (members) => () => members.other.ask('Range', { key: 'key' }),
  'put at another member': (members) => () => members.other.ask('Put', PUT),
  'lease renewal at another member': ({ other }) => renewalAt(other),
  async 'lease time to live at another member'({ other }) {
    const leaseId = await grant(other);
    return () => other.ask('LeaseTimeToLive', { leaseId });
  },
  async 'learner addition'({ locked }) {
    const peerUrls = [`http://127.0.0.1:${await freePorts(1)}`];
    return () => locked.ask('MemberAdd', { peerUrls, isLearner: true });
  },
  // This call comes last, since it changes the leader. A follower refuses it.
  'move leader': (members) => () => members.locked.ask('MoveLeader', { targetID: members.other.id }),
};

/** @returns `response` or the call's error, its latency, and for how long the member stayed locked after the call was sent */
async function measure(call: Call, locked: RealMember): Promise<(string | number)[]> {
  const defragmented = locked.ask('Defragment', {}, 30e6).then(() => performance.now());
  await sleep(SENT_AFTER_MS);
  const sentMs = performance.now();
  const outcome = await call().then(
    () => 'response',
    ({ message }: Error) => message,
  );
  const latencyMs = performance.now() - sentMs;
  return [outcome, Math.round(latencyMs), Math.round((await defragmented) - sentMs)];
}

const [etcd = 'etcd'] = process.argv.slice(2);
console.log('etcd,locked,call,outcome,latencyMs,lockedMs');
for (const role of ['follower', 'leader']) {
  await withCluster({ cluster: { members: 3, leader: 'm1' } }, [etcd], async (cluster) => {
    const { members, parts } = cluster;
    const [leader, follower, other] = [members[0]!, members[1]!, members[2]!];
    const locked = role === 'leader' ? leader : follower;
    const { version } = await locked.ask('Status');
    const delay = `inject=/^rename:delay_enter=${LOCKED_MS}ms`;
    const strace = parts.processes.start('strace', [
      'strace',
      '-fqq',
      '-e',
      'trace=/^rename',
      '-e',
      delay,
      '-p',
      `${locked.pid}`,
    ]);
    for (const [name, prepare] of Object.entries(CALLS)) {
      if (cluster.leader !== leader) {
        console.error(`the leader has changed before the call "${name}", and is moved back`);
        await until('a leader', () => cluster.leader !== undefined);
        await cluster.leader!.ask('MoveLeader', { targetID: leader.id });
      }
      const call = await prepare({ locked, other });
      await sleep(300);
      console.log([version, role, name, ...(await measure(call, locked))].join());
    }
    await signalAndWait(strace, 'SIGTERM');
  });
}
process.exit();

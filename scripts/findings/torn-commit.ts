// The trial "A torn write leaves a member with outdated voters" of scripts/findings.ts.
//
// The power loss is emulated: a member's files are restored to their state before a write, plus a prefix of the WAL that it really wrote.
// That prefix ends before the write's hard state. The control keeps that one record too.

import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../src/tools/verify/real/clock.ts';
import type { RealCluster, RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import type { TrialOutcome, TrialSetUp } from './finding.ts';
import { call, type Endpoint, type GatewayResponse } from './gateway.ts';
import { type AddedMember, addLearner, CALL_MS, HEALTHY_MS } from './learners.ts';

const KEY = btoa('key');
/** The types of WAL records. Source: etcd server/storage/wal/wal.go. */
const ENTRY = 2;
const HARD_STATE = 3;
/** Long enough for several elections. */
const ELECTIONS_MS = 12_000;

/** `start` and `end` are offsets in the file. */
type WalRecord = Readonly<Record<'type' | 'start' | 'end', number>>;

export async function electByOutdatedVoters({
  cluster,
  leader,
  follower: torn,
  followers,
  isControl,
}: TrialSetUp): Promise<TrialOutcome> {
  const other = followers[1]!;
  await Promise.all([put(leader, 'old'), sleep(HEALTHY_MS)]);

  // Three voters grow to five while one is down.
  const fourth = await startLearner(cluster, leader, 'm4');
  await read(torn);
  await sleep(1000);
  await torn.end('SIGKILL');
  await promote(leader, fourth);
  await sleep(HEALTHY_MS);
  const fifth = await startLearner(cluster, leader, 'm5');
  await promote(leader, fifth);
  await read(other);
  await other.end('SIGKILL');

  await catchUpAndLosePower(torn, { keepsHardState: isControl });

  // Three of the five commit a write. Then only the other two run, which are a majority of the original three.
  await put(leader, 'new');
  await sleep(1000);
  await Promise.all([leader.end('SIGKILL'), fourth.kill(), fifth.kill()]);
  for (const member of [torn, other]) member.start();
  await sleep(ELECTIONS_MS);
  for (const member of [leader, fourth, fifth]) member.start();

  const values = await Promise.all([leader, torn, other, fourth, fifth].map(read));
  const stale = values.filter((value) => value === 'old').length;
  const text = `linearizable reads give the new value at ${values.length - stale} members, and the old one at ${stale}`;
  return { text, isBug: stale > 0 };
}

async function catchUpAndLosePower(member: RealMember, { keepsHardState }: { keepsHardState: boolean }): Promise<void> {
  const { dataFolder } = member;
  const walFolder = join(dataFolder, 'member', 'wal');
  const walFile = join(walFolder, readdirSync(walFolder).find((name) => name.endsWith('.wal'))!);
  const earlierRecords = recordsOf(readFileSync(walFile)).length;
  cpSync(dataFolder, `${dataFolder}-before`, { recursive: true });

  member.start();
  await read(member);
  await member.end('SIGKILL');

  const wal = readFileSync(walFile);
  const written = recordsOf(wal).slice(earlierRecords);
  const hardState = written.find(({ type }, i) => type === HARD_STATE && written[i - 1]?.type === ENTRY);
  if (hardState === undefined) throw new Error(`${member.name} has written no entries with a hard state`);
  rmSync(dataFolder, { recursive: true });
  renameSync(`${dataFolder}-before`, dataFolder);
  writeFileSync(walFile, wal.subarray(0, keepsHardState ? hardState.end : hardState.start), { flag: 'r+' });
}

/** Each record has 8 bytes with its length and padding, and then a protobuf message whose first field is its type. */
function recordsOf(wal: Buffer): WalRecord[] {
  const records: WalRecord[] = [];
  for (let start = 0; start < wal.length && wal.readUInt32LE(start) > 0; start = records.at(-1)!.end) {
    const end = start + 8 + wal.readUInt32LE(start) + (wal[start + 7]! & 7);
    records.push({ type: wal[start + 9]!, start, end });
  }
  return records;
}

async function startLearner(cluster: RealCluster, leader: RealMember, name: string): Promise<AddedMember> {
  const learner = await addLearner(cluster, leader, name);
  learner.start();
  await until(`${name} to start`, () => call(learner, 'kv/range', { key: KEY, serializable: true }).then(Boolean));
  return learner;
}

async function promote(leader: RealMember, learner: AddedMember): Promise<void> {
  await until(`the promotion of ${learner.name}`, () =>
    call(leader, 'cluster/member/promote', { ID: learner.id }).then(Boolean),
  );
  await read(learner);
}

function put(member: RealMember, value: string): Promise<GatewayResponse> {
  return call(member, 'kv/put', { key: KEY, value: btoa(value) }, CALL_MS);
}

async function read(member: Endpoint & { readonly name: string }): Promise<string> {
  let response: GatewayResponse | undefined;
  await until(`a read at ${member.name}`, async () => {
    response = await call(member, 'kv/range', { key: KEY });
    return true;
  });
  return atob(response!.kvs![0]!.value);
}

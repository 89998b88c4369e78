// node scripts/measure-lease-expiry.ts ETCD SCENARIO...: runs scenarios/reproduce/SCENARIO.yaml on three real members, and prints
// one row of measurements/lease-expiry.csv for each.
//
// A scenario has two streams to the leader: `leases`, which nobody renews, and `writes`. strace delays each fdatasync by the scenario's
// fsync time, so set TMPDIR to a folder in memory. The script needs strace, and listens on 127.0.0.1 only.

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { max, median } from 'd3-array';
import { parse } from 'yaml';
import type { ErrorResponse } from '../src/model/api/index.ts';
import type { RealMember } from '../src/tools/verify/real/etcd-cluster.ts';
import { type Method, openConnection, openStream, type Reply, send } from '../src/tools/verify/real/etcd-grpc.ts';
import { withCluster } from './with-cluster.ts';

interface WrittenStream {
  readonly at?: string;
  readonly count?: number;
  readonly rate?: string;
  readonly for?: string;
  readonly ttl?: string;
}

/** The settings that the script reads from a scenario's file. */
interface ExpiryScenario {
  readonly cluster: { readonly disk: { readonly fsync: string } };
  readonly workload: { readonly streams: Readonly<Record<'leases' | 'writes', WrittenStream>> };
  readonly stop: { readonly after: string };
}

interface StreamClient {
  readonly connection: ReturnType<typeof openConnection>;
  /** The number of calls that failed. */
  errors: number;
  /** @returns undefined if the call fails */
  call(method: Method, message: object): Promise<Reply | undefined>;
}

const VALUE = 'v'.repeat(256);
/** The members' first leases and elections are over after this time. */
const SETTLING_MS = 2000;

const nowSec = () => performance.now() / 1000;
/** The scenarios give durations in seconds, and rates per second. */
const number = (text = '0') => Number.parseFloat(text);

/** Starts a stream's operations when they are due, without waiting for their results. */
async function runStream(
  { at, count, rate, for: length }: WrittenStream,
  { startSec, endSec }: Readonly<Record<'startSec' | 'endSec', number>>,
  operation: (index: number) => Promise<void>,
): Promise<void> {
  const fromSec = startSec + number(at);
  const untilSec = length === undefined ? endSec : fromSec + number(length);
  const dueSec = (i: number) => (rate === undefined ? fromSec : fromSec + i / number(rate));
  for (let i = 0; i < (count ?? Number.POSITIVE_INFINITY) && dueSec(i) < untilSec; i++) {
    if (dueSec(i) > nowSec()) await sleep(1000 * (dueSec(i) - nowSec()));
    void operation(i);
  }
}

function clientOf(member: RealMember): StreamClient {
  const connection = openConnection(new URL(member.url).host);
  const client: StreamClient = {
    connection,
    errors: 0,
    async call(method, message) {
      const reply = await new Promise<Reply | ErrorResponse>((done) =>
        send(connection, { method, message, timeoutUs: 3600e6 }, done),
      );
      if (!('kind' in reply)) return reply;
      client.errors++;
      return undefined;
    },
  };
  return client;
}

/** The count and the sum of the leader's backend commits. */
async function commitsOf(member: RealMember): Promise<{ count: number; seconds: number }> {
  const text = await (await fetch(`${member.url}/metrics`)).text();
  const value = (name: string) =>
    Number(new RegExp(`^etcd_disk_backend_commit_duration_seconds_${name} (.*)`, 'm').exec(text)![1]);
  return { count: value('count'), seconds: value('sum') };
}

async function measure(
  { workload: { streams }, stop }: ExpiryScenario,
  leader: RealMember,
): Promise<(string | number)[]> {
  const [holder, writer, watcher] = [clientOf(leader), clientOf(leader), clientOf(leader)];
  for (const client of [holder, writer]) await client.call('Status', {});
  const ttlSec = number(streams.leases.ttl);
  const grantedSec = new Map<string, number>();
  const latenesses: number[] = [];
  const latencies: number[] = [];

  // A lease has ended when its key is deleted.
  const watch = openStream(watcher.connection, 'Watch', false).on('error', () => {});
  watch.on('data', ({ events }: Reply) => {
    for (const { isDelete, kv } of events) if (isDelete) latenesses.push(nowSec() - grantedSec.get(kv.key)! - ttlSec);
  });
  watch.write({ create: { key: '/leases/', rangeEnd: '/leases0' } });
  await sleep(SETTLING_MS);

  const before = await commitsOf(leader);
  const run = { startSec: nowSec(), endSec: nowSec() + number(stop.after) };
  void runStream(streams.leases, run, async (i) => {
    const grant = await holder.call('LeaseGrant', { ttlSec });
    if (grant === undefined) return;
    grantedSec.set(`/leases/${i}`, nowSec());
    await holder.call('Put', { key: `/leases/${i}`, value: VALUE, lease: grant.leaseId });
  });
  void runStream(streams.writes, run, async (i) => {
    const sentSec = nowSec();
    if (await writer.call('Put', { key: `/writes/${i}`, value: VALUE })) latencies.push(nowSec() - sentSec);
  });
  await sleep(1000 * (run.endSec - nowSec()));

  const row = [max(latenesses)!.toFixed(2), (1000 * median(latencies)!).toFixed(1), holder.errors + writer.errors];
  const expired = latenesses.length;
  const after = await commitsOf(leader);
  const commits = after.count - before.count;
  for (const { connection } of [holder, writer, watcher]) connection.close();
  return [...row, expired, commits, ((1000 * (after.seconds - before.seconds)) / commits).toFixed(1)];
}

const [etcd = 'etcd', ...names] = process.argv.slice(2);
console.log('etcd,scenario,latenessSec,writeMedianMs,errors,expired,commits,commitMs');
for (const name of names) {
  const scenario: ExpiryScenario = parse(
    readFileSync(new URL(`../scenarios/reproduce/${name}.yaml`, import.meta.url), 'utf8'),
  );
  // With -D, etcd stays the child process, and strace ends with it.
  const delay = `inject=fdatasync:delay_enter=${scenario.cluster.disk.fsync}`;
  const command = ['strace', '-Dfqq', '--seccomp-bpf', '-o', '/dev/null', '-e', 'trace=fdatasync', '-e', delay, etcd];
  await withCluster({ cluster: { members: 3, leader: 'm1' } }, command, async ({ members }) => {
    const leader = members[0]!;
    const { version } = await leader.ask('Status');
    console.log([version, name, ...(await measure(scenario, leader))].join());
  });
}
process.exit();

// node scripts/measure-lease-expiry.ts ETCD SCENARIO...: runs scenarios/reproduce/SCENARIO.yaml on three real members, and prints
// one row of measurements/lease-expiry.csv for each.
//
// A scenario has two streams to the leader: `leases`, which nobody renews, and `writes`. strace delays each fdatasync by the scenario's
// fsync time, so set TMPDIR to a folder in memory. The script needs strace and a build, and listens on 127.0.0.1 only.

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { max, median } from 'd3-array';
import { parse } from 'yaml';
import { openConnection, openStream, send } from '../src/tools/verify/real/etcd-grpc.ts';
import { loopbackCluster } from '../src/tools/verify/real/loopback-cluster.ts';
import { Processes } from '../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../src/tools/verify/real/start-trial.ts';

const VALUE = 'v'.repeat(256);
/** The members' first leases and elections are over after this time. */
const SETTLING_MS = 2000;

const nowSec = () => performance.now() / 1000;
/** The scenarios give durations in seconds, and rates per second. */
const number = (text = '0') => Number.parseFloat(text);

/** Starts a stream's operations when they are due, without waiting for their results. */
async function runStream({ at, count, rate, for: length }, { startSec, endSec }, operation) {
  const fromSec = startSec + number(at);
  const untilSec = length === undefined ? endSec : fromSec + number(length);
  const dueSec = (i) => (rate === undefined ? fromSec : fromSec + i / number(rate));
  for (let i = 0; i < (count ?? Number.POSITIVE_INFINITY) && dueSec(i) < untilSec; i++) {
    if (dueSec(i) > nowSec()) await sleep(1000 * (dueSec(i) - nowSec()));
    void operation(i);
  }
}

/** A stream's client. Its calls return undefined if they fail, and `client.errors` counts those. */
function clientOf(member) {
  const connection = openConnection(new URL(member.url).host);
  const client = {
    connection,
    errors: 0,
    async call(method, message) {
      const reply = await new Promise((done) => send(connection, { method, message, timeoutUs: 3600e6 }, done));
      if (reply.kind !== 'error') return reply;
      client.errors++;
      return undefined;
    },
  };
  return client;
}

/** The count and the sum of the leader's backend commits. */
async function commitsOf(member) {
  const text = await (await fetch(`${member.url}/metrics`)).text();
  const value = (name) =>
    Number(new RegExp(`^etcd_disk_backend_commit_duration_seconds_${name} (.*)`, 'm').exec(text)[1]);
  return { count: value('count'), seconds: value('sum') };
}

async function measure({ workload: { streams }, stop }, leader) {
  const [holder, writer, watcher] = [clientOf(leader), clientOf(leader), clientOf(leader)];
  for (const client of [holder, writer]) await client.call('Status', {});
  const ttlSec = number(streams.leases.ttl);
  const grantedSec = new Map();
  const latenesses = [];
  const latencies = [];

  // A lease has ended when its key is deleted.
  const watch = openStream(watcher.connection, 'Watch', false).on('error', () => {});
  watch.on('data', ({ events }) => {
    for (const { isDelete, kv } of events) if (isDelete) latenesses.push(nowSec() - grantedSec.get(kv.key) - ttlSec);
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

  const row = [max(latenesses).toFixed(2), (1000 * median(latencies)).toFixed(1), holder.errors + writer.errors];
  const expired = latenesses.length;
  const after = await commitsOf(leader);
  const commits = after.count - before.count;
  for (const { connection } of [holder, writer, watcher]) connection.close();
  return [...row, expired, commits, ((1000 * (after.seconds - before.seconds)) / commits).toFixed(1)];
}

const [etcd, ...names] = process.argv.slice(2);
console.log('etcd,scenario,latenessSec,writeMedianMs,errors,expired,commits,commitMs');
for (const name of names) {
  const scenario = parse(readFileSync(new URL(`../scenarios/reproduce/${name}.yaml`, import.meta.url), 'utf8'));
  // With -D, etcd stays the child process, and strace ends with it.
  const delay = `inject=fdatasync:delay_enter=${scenario.cluster.disk.fsync}`;
  const command = ['strace', '-Dfqq', '--seccomp-bpf', '-o', '/dev/null', '-e', 'trace=fdatasync', '-e', delay, etcd];
  const processes = new Processes(temporaryFolder());
  process.once('SIGINT', () => processes.stop().then(() => process.exit(130)));
  try {
    const { members } = await loopbackCluster(processes, { cluster: { members: 3, leader: 'm1' } }, () => command);
    const { version } = await members[0].ask('Status');
    console.log([version, name, ...(await measure(scenario, members[0]))].join());
  } finally {
    await processes.stop();
  }
}
process.exit();

// Measures the peak memory of one real etcd member under large lists, on Linux, and prints CSV: measurements/memory/.
//
//   node scripts/measure-memory.ts ETCD KEYSxBYTES:READERS[/LIMIT],... ...
//   node scripts/measure-memory.ts etcd 20000x1000:1,4,16,16/500 150000x32:1,4
//
// It fills a new database on loopback. For each number of readers it restarts the member, and every reader lists all keys three
// times over a connection of its own, in pages if there is a limit. Run `npm run build` first.
import { readFileSync, statSync } from 'node:fs';
import { connect } from 'node:http2';
import { join, resolve } from 'node:path';
import { until } from '../src/tools/verify/real/clock.ts';
import { encoded } from '../src/tools/verify/real/etcd-grpc.ts';
import { loopbackCluster } from '../src/tools/verify/real/loopback-cluster.ts';
import { Processes } from '../src/tools/verify/real/processes.ts';
import { temporaryFolder } from '../src/tools/verify/real/start-trial.ts';

const LISTS = 3;
const PUTS_PER_TXN = 100;
/** With a snapshot after every entry, a member starts with no log in memory. */
const CLUSTER = {
  members: 1,
  raft: { 'snapshot-count': 1, 'heartbeat-interval': '20ms', 'election-timeout': '200ms' },
};
/** The maximum size of gRPC's flow-control window. */
const WINDOW_BYTES = 2 ** 24;

const [program, ...sets] = process.argv.slice(2);
if (sets.length === 0 || !sets.every((set) => /^\d+x\d+:\d+(\/\d+)?(,\d+(\/\d+)?)*$/.test(set))) {
  console.error(
    'usage: node scripts/measure-memory.ts ETCD KEYSxBYTES:READERS[/LIMIT],... (example: etcd 20000x1000:1,4)',
  );
  process.exit(2);
}
const etcd = program.includes('/') ? resolve(program) : program;

const keyOf = (i) => `/k/${String(i).padStart(7, '0')}`;

async function fill(member, keys, valueBytes) {
  const value = 'v'.repeat(valueBytes);
  const step = Math.min(PUTS_PER_TXN, Math.ceil(1e6 / valueBytes));
  let next = 0;
  const write = async () => {
    while (next < keys) {
      const length = Math.min(step, keys - next);
      const success = Array.from({ length }, () => ({ requestPut: { key: keyOf(next++), value } }));
      await member.ask('Txn', { success }, 60e6);
    }
  };
  await Promise.all(Array.from({ length: 8 }, write));
}

/** Uses plain HTTP/2, since a gRPC library would decode the response and be slower than the member. @returns the response size */
async function range(session, request) {
  const stream = session.request({
    ':method': 'POST',
    ':path': '/etcdserverpb.KV/Range',
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  const message = encoded('Range', request);
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  stream.end(Buffer.concat([prefix, message]));
  let bytes = 0;
  for await (const chunk of stream) bytes += chunk.length;
  if (bytes === 0) throw new Error('a list has failed');
  return bytes;
}

/** @returns the size of one list */
async function list(member, keys, limit) {
  const session = connect(member.url, { settings: { initialWindowSize: WINDOW_BYTES }, maxSessionMemory: 1000 });
  session.on('connect', () => session.setLocalWindowSize(WINDOW_BYTES));
  let bytes = 0;
  for (let i = 0; i < LISTS; i++) {
    for (let from = 0; from < keys; from += limit || keys) {
      bytes += await range(session, { key: keyOf(from), rangeEnd: '/k0', limit });
    }
  }
  session.close();
  return Math.round(bytes / LISTS);
}

function megabytes({ pid }, name) {
  const [, kib] = new RegExp(`${name}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  return ((kib * 1024) / 1e6).toFixed(1);
}

async function measure(member, { keys, valueBytes, readers, limit }) {
  await member.end('SIGTERM');
  member.start();
  await until('the member to serve', () => member.ask('Range', { key: keyOf(0) }));
  const rest = megabytes(member, 'VmRSS');
  const startMs = performance.now();
  const [listBytes] = await Promise.all(Array.from({ length: readers }, () => list(member, keys, limit)));
  const seconds = ((performance.now() - startMs) / 1000).toFixed(2);
  const { version } = await member.ask('Status');
  const file = (statSync(join(member.dataFolder, 'member/snap/db')).size / 1e6).toFixed(1);
  const memory = [file, rest, megabytes(member, 'VmHWM'), megabytes(member, 'RssFile')];
  return [version, keys, valueBytes, readers, limit, listBytes, ...memory, seconds];
}

console.log('etcd,keys,valueBytes,readers,limit,listBytes,fileMB,restMB,peakMB,fileResidentMB,seconds');
let processes;
process.on('SIGINT', () => processes.stop().then(() => process.exit(130)));
for (const set of sets) {
  const [keys, valueBytes] = set.split(/[x:]/, 2).map(Number);
  processes = new Processes(temporaryFolder());
  try {
    const [member] = (await loopbackCluster(processes, { cluster: CLUSTER }, () => [etcd])).members;
    await fill(member, keys, valueBytes);
    for (const load of set.split(':')[1].split(',')) {
      const [readers, limit = 0] = load.split('/').map(Number);
      console.log((await measure(member, { keys, valueBytes, readers, limit })).join());
    }
  } finally {
    await processes.stop();
  }
}
process.exit();

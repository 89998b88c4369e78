// Measures the peak memory of one real etcd member under large lists, on Linux, and prints CSV: measurements/memory/.
//
//   node scripts/measure-memory.ts ETCD KEYSxBYTES:READERS[/LIMIT],... ...
//   node scripts/measure-memory.ts etcd 20000x1000:1,4,16,16/500 150000x32:1,4
//
// It fills a new database on loopback. For each number of readers it restarts the member, and every reader lists all keys three
// times over a connection of its own, in pages if there is a limit.
import { readFileSync, statSync } from 'node:fs';
import { type ClientHttp2Session, connect } from 'node:http2';
import { join, resolve } from 'node:path';
import { until } from '../src/tools/verify/real/clock.ts';
import type { RealMember } from '../src/tools/verify/real/etcd-cluster.ts';
import { encoded } from '../src/tools/verify/real/etcd-grpc.ts';
import { withCluster } from './with-cluster.ts';

const LISTS = 3;
const PUTS_PER_TXN = 100;
/** With a snapshot after every entry, a member starts with no log in memory. */
const CLUSTER = {
  members: 1,
  raft: { 'snapshot-count': 1, 'heartbeat-interval': '20ms', 'election-timeout': '200ms' },
};
/** The maximum size of gRPC's flow-control window. */
const WINDOW_BYTES = 2 ** 24;

const [program = '', ...sets] = process.argv.slice(2);
if (sets.length === 0 || !sets.every((set) => /^\d+x\d+:\d+(\/\d+)?(,\d+(\/\d+)?)*$/.test(set))) {
  console.error(
    'usage: node scripts/measure-memory.ts ETCD KEYSxBYTES:READERS[/LIMIT],... (example: etcd 20000x1000:1,4)',
  );
  process.exit(2);
}
const etcd = program.includes('/') ? resolve(program) : program;

const keyOf = (i: number): string => `/k/${String(i).padStart(7, '0')}`;

interface Database {
  readonly keys: number;
  readonly valueBytes: number;
}

interface Load extends Database {
  readonly readers: number;
  /** The keys per page; 0 for no pagination. */
  readonly limit: number;
}

async function fill(member: RealMember, { keys, valueBytes }: Database): Promise<void> {
  const value = 'v'.repeat(valueBytes);
  const step = Math.min(PUTS_PER_TXN, Math.ceil(1e6 / valueBytes));
  let next = 0;
  const write = async () => {
    while (next < keys) {
      const length = Math.min(step, keys - next);
      const success = Array.from({ length }, () => ({ Put: { key: keyOf(next++), value } }));
      await member.ask('Txn', { success }, 60e6);
    }
  };
  await Promise.all(Array.from({ length: 8 }, write));
}

/** Uses plain HTTP/2, since a gRPC library would decode the response and be slower than the member. @returns the response size */
async function range(session: ClientHttp2Session, request: object): Promise<number> {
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
async function list(member: RealMember, { keys, limit }: Load): Promise<number> {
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

function megabytes({ pid }: RealMember, name: string): string {
  const [, kib] = new RegExp(`${name}:\\s*(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))!;
  return ((Number(kib) * 1024) / 1e6).toFixed(1);
}

async function measure(member: RealMember, load: Load): Promise<(string | number | undefined)[]> {
  const { keys, valueBytes, readers, limit } = load;
  await member.end('SIGTERM');
  member.start();
  await until('the member to serve', () => member.ask('Range', { key: keyOf(0) }).then(Boolean));
  const rest = megabytes(member, 'VmRSS');
  const startMs = performance.now();
  const [listBytes] = await Promise.all(Array.from({ length: readers }, () => list(member, load)));
  const seconds = ((performance.now() - startMs) / 1000).toFixed(2);
  const { version } = await member.ask('Status');
  const file = (statSync(join(member.dataFolder, 'member/snap/db')).size / 1e6).toFixed(1);
  const memory = [file, rest, megabytes(member, 'VmHWM'), megabytes(member, 'RssFile')];
  return [version, keys, valueBytes, readers, limit, listBytes, ...memory, seconds];
}

console.log('etcd,keys,valueBytes,readers,limit,listBytes,fileMB,restMB,peakMB,fileResidentMB,seconds');
for (const set of sets) {
  const [keys = 0, valueBytes = 0] = set.split(/[x:]/, 2).map(Number);
  await withCluster({ cluster: CLUSTER }, [etcd], async ({ members }) => {
    const member = members[0]!;
    await fill(member, { keys, valueBytes });
    for (const load of set.split(':')[1]!.split(',')) {
      const [readers = 0, limit = 0] = load.split('/').map(Number);
      console.log((await measure(member, { keys, valueBytes, readers, limit })).join());
    }
  });
}
process.exit();

// Records histories of three real etcd members on 127.0.0.1, for the tests of `etcdsim check --history`.
//
//   node scripts/record-histories.ts --etcd PROGRAM --out FOLDER [--count N] [--seed TEXT]
//
// Clients send the random calls of `check`, while the leader is killed or paused. Each cluster serves two histories, so the second
// begins with a store that is not empty. To check and corrupt them, set ETCDSIM_HISTORIES to the folder and run test/checking/history.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import type { RecordedWatch, WatchObservation } from '../src/checking/history/index.ts';
import type { RecordedOperation } from '../src/checking/index.ts';
import { type Stream, Streams } from '../src/engine/index.ts';
import { type ErrorResponse, isMutation, type Request, type TxnOperation } from '../src/model/api/index.ts';
import { type ApiCall, fillIn, type PlaceholderName, type WatchCall } from '../src/search/members/call.ts';
import { Grammar } from '../src/search/members/grammar.ts';
import type { RealCluster } from '../src/tools/verify/real/etcd-cluster.ts';
import {
  callOf,
  eventOf,
  openConnection,
  openStream,
  outcomeOf,
  type Reply,
  send,
} from '../src/tools/verify/real/etcd-grpc.ts';
import { withCluster } from './with-cluster.ts';

const CLIENTS = 6;
const TIMEOUT_MS = 400;
const MAX_PAUSE_MS = 120;
/** The length of each phase: before, during and after the fault. */
const PHASE_MS = 2200;
const TIMED_OUT: ErrorResponse = { kind: 'error', code: 'DeadlineExceeded', text: 'context deadline exceeded' };

type Connection = ReturnType<typeof openConnection>;
type HistoryLine = RecordedOperation | RecordedWatch;

const nowUs = () => Math.round(performance.now() * 1000);
let lastUnique = 0;

/** The clients of one history. */
class Recording {
  private readonly cluster: RealCluster;
  private readonly draws: Stream;
  private readonly connections: readonly Connection[];
  private readonly lines: HistoryLine[] = [];
  private readonly streams: ReturnType<typeof openStream>[] = [];
  private isOver = false;
  /** The values of the placeholders in calls. No call moves the leader, so none names a follower. */
  private readonly known = {
    current: 1,
    compacted: 1,
    deleted: 1,
    written: 1,
    lease: 0,
    olderLease: 0,
    leasedKey: 'k0',
    value: '',
    follower: '',
  };

  constructor(cluster: RealCluster, draws: Stream) {
    this.cluster = cluster;
    this.draws = draws;
    this.connections = cluster.members.map(({ url }) => openConnection(new URL(url).host));
  }

  async run(): Promise<HistoryLine[]> {
    const { cluster, draws } = this;
    const clients = Array.from({ length: CLIENTS }, (_, i) => this.runClient(`c${i + 1}`));
    await sleep(PHASE_MS);
    const target = cluster.leader ?? cluster.members[0]!;
    const endFault = draws.chance(0.5) ? target.takeDown('SIGKILL') : target.pause();
    await sleep(PHASE_MS);
    await endFault();
    await sleep(PHASE_MS);
    this.isOver = true;
    await Promise.all(clients);
    for (const stream of this.streams) stream.cancel();
    for (const connection of this.connections) connection.close();
    return this.lines;
  }

  private async runClient(client: string): Promise<void> {
    const { draws } = this;
    const grammar = new Grammar(draws, {
      delayMs: 0,
      fillsPages: false,
      streamsRanges: false,
      movesLeader: false,
      hasEveryKind: true,
    });
    // Values of one size keep their text in etcd, so that comparisons of values mean the same on both sides.
    grammar.valueBytes = () => 8;
    while (!this.isOver) {
      const call = fillIn(grammar.sequence().calls[0]!, (name) => this.lookUp(name));
      const connection = draws.pickFrom(this.connections);
      if (call.kind === 'watch-create') this.watch(client, connection, call);
      else if (isRequest(call)) await this.call(client, connection, comparable(call));
      else if (call.kind === 'watch-cancel') this.streams.shift()?.cancel();
      else this.streams.at(-1)?.write({ progress: {} });
      await sleep(draws.below(MAX_PAUSE_MS));
    }
  }

  private lookUp(name: PlaceholderName): number | string {
    if (name === 'newLease') return ++lastUnique;
    if (name === 'newValue') return `v${String(++lastUnique).padStart(7, '0')}`;
    return this.known[name === 'pendingLease' ? 'lease' : name];
  }

  private async call(client: string, connection: Connection, request: Request): Promise<void> {
    const invokedUs = nowUs();
    const reply = await (request.kind === 'lease-keep-alive'
      ? renew(connection, request)
      : new Promise<Reply | ErrorResponse>((done) =>
          send(connection, { ...callOf(request), timeoutUs: TIMEOUT_MS * 1000 }, done),
        ));
    const outcome = 'kind' in reply ? reply : outcomeOf(request, reply, this.cluster.names);
    this.lines.push({ client, request, invokedUs, returnedUs: nowUs(), outcome });
    if (outcome.kind === 'error') return;

    const { known } = this;
    const { revision } = outcome.header;
    known.current = Math.max(known.current, revision);
    if (request.kind === 'compact') known.compacted = request.revision;
    if (request.kind === 'delete-range') known.deleted = revision;
    if (request.kind === 'put') Object.assign(known, { written: revision, value: request.value.text });
    if (request.kind === 'lease-grant' && outcome.kind === 'lease')
      Object.assign(known, { olderLease: known.lease, lease: outcome.leaseId });
  }

  private watch(
    client: string,
    connection: Connection,
    { kind: _kind, requiresLeader = false, ...create }: WatchCall,
  ): void {
    const observations: WatchObservation[] = [];
    this.lines.push({ client, name: `w${++lastUnique}`, ...create, observations });
    const stream = openStream(connection, 'Watch', requiresLeader).on('error', () => {});
    this.streams.push(stream);
    stream.write({ create });
    stream.on('data', ({ header, created, canceled, compactRevision, events }: Reply) => {
      const seen = { atUs: nowUs(), revision: Number(header.revision) };
      if (canceled) observations.push({ kind: 'canceled', atUs: seen.atUs, compactRevision: Number(compactRevision) });
      else if (events.length > 0) observations.push({ kind: 'events', ...seen, events: events.map(eventOf) });
      else observations.push({ kind: created ? 'created' : 'progress', ...seen });
      if (canceled) stream.cancel();
    });
  }
}

function isRequest(call: ApiCall): call is Request {
  return !call.kind.startsWith('watch-');
}

/** Changes a request that would give a false alarm. */
function comparable(request: Request): Request {
  // This client would round an id that the server chooses.
  if (request.kind === 'lease-grant') return { ...request, leaseId: request.leaseId || ++lastUnique };
  if (request.kind !== 'txn' || !isMutation(request)) return request;
  // Before 3.7, members diverge if a read at a revision fails in a transaction that writes: etcd's issue 18667.
  return { ...request, success: request.success.map(withoutRevision), failure: request.failure.map(withoutRevision) };
}

function withoutRevision(operation: TxnOperation): TxnOperation {
  if (operation.kind !== 'range') return operation;
  const { revision: _, ...rest } = operation;
  return rest;
}

async function renew(connection: Connection, request: Request): Promise<Reply | ErrorResponse> {
  const stream = openStream(connection, 'LeaseKeepAlive', false);
  const reply = new Promise<Reply | ErrorResponse>((done) =>
    stream.on('data', done).on('error', () => done(TIMED_OUT)),
  );
  stream.write(request);
  return Promise.race([reply, sleep(TIMEOUT_MS, TIMED_OUT)]).finally(() => stream.cancel());
}

const { etcd, out, count, seed } = parseArgs({
  options: {
    etcd: { type: 'string' },
    out: { type: 'string' },
    count: { type: 'string', default: '2' },
    seed: { type: 'string', default: '1' },
  },
}).values;
if (etcd === undefined || out === undefined || !/^[1-9]\d*$/.test(count)) {
  console.error('usage: node scripts/record-histories.ts --etcd PROGRAM --out FOLDER [--count N] [--seed TEXT]');
  process.exit(2);
}
mkdirSync(out, { recursive: true });

for (let first = 1; first <= Number(count); first += 2) {
  await withCluster({ cluster: { members: 3 } }, [etcd], async (cluster) => {
    for (let number = first; number <= Math.min(first + 1, Number(count)); number++) {
      const lines = await new Recording(cluster, new Streams(seed).stream(`history ${number}`)).run();
      const path = join(out, `${seed}-${number}.jsonl.gz`);
      writeFileSync(path, gzipSync(lines.map((line) => `${JSON.stringify(line)}\n`).join('')));
      console.error(`${path}: ${lines.length} operations and watches`);
      // A write that timed out must not take effect in the next history.
      await sleep(PHASE_MS);
    }
  });
}
process.exit();

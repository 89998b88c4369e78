import { type ChannelOptions, Client, credentials, Metadata, status } from '@grpc/grpc-js';
import protobuf from 'protobufjs';
import type {
  ErrorResponse,
  KeyValue,
  Outcome,
  Request,
  StatusCode,
  TxnOperationResponse,
  Value,
  WatchEvent,
} from '../../../model/api/index.js';

/**
 * The fields of etcd's API that are used here, and a `padding` that etcd ignores. Source of their numbers: etcd,
 * api/etcdserverpb/rpc.proto and api/mvccpb/kv.proto.
 */
const { root } = protobuf.parse(`
  syntax = "proto3";
  message Header { uint64 cluster_id = 1; uint64 member_id = 2; int64 revision = 3; uint64 raft_term = 4; }
  message KeyValue {
    string key = 1; int64 create_revision = 2; int64 mod_revision = 3; int64 version = 4; string value = 5; int64 lease = 6;
  }
  message RangeRequest {
    string key = 1; string range_end = 2; int64 limit = 3; int64 revision = 4; bool serializable = 7; bool keys_only = 8;
    bool count_only = 9;
  }
  message RangeResponse { Header header = 1; repeated KeyValue kvs = 2; bool more = 3; int64 count = 4; }
  message PutRequest { string key = 1; string value = 2; int64 lease = 3; }
  message PutResponse { Header header = 1; }
  message DeleteRangeRequest { string key = 1; string range_end = 2; }
  message DeleteRangeResponse { Header header = 1; int64 deleted = 2; }
  message Compare { int32 target = 2; string key = 3; oneof operand { int64 version = 4; int64 mod = 6; } }
  message RequestOp { RangeRequest Range = 1; PutRequest Put = 2; DeleteRangeRequest DeleteRange = 3; }
  message ResponseOp { RangeResponse Range = 1; PutResponse Put = 2; DeleteRangeResponse DeleteRange = 3; }
  message TxnRequest { repeated Compare compare = 1; repeated RequestOp success = 2; repeated RequestOp failure = 3; }
  message TxnResponse { Header header = 1; bool succeeded = 2; repeated ResponseOp responses = 3; }
  message LeaseGrantRequest { int64 ttl_sec = 1; int64 lease_id = 2; }
  message LeaseGrantResponse { Header header = 1; int64 lease_id = 2; int64 ttl_sec = 3; }
  message LeaseKeepAliveRequest { int64 lease_id = 1; }
  message LeaseKeepAliveResponse { Header header = 1; int64 lease_id = 2; int64 ttl_sec = 3; }
  message WatchCreate {
    string key = 1; string range_end = 2; int64 start_revision = 3; bool progress_notify = 4; bool previous_kv = 6;
  }
  message WatchRequest { WatchCreate create = 1; }
  message Event { bool is_delete = 1; KeyValue kv = 2; }
  message WatchResponse {
    Header header = 1; bool created = 3; bool canceled = 4; int64 compact_revision = 5; repeated Event events = 11;
  }
  message CompactRequest { int64 revision = 1; bool physical = 2; }
  message CompactResponse { Header header = 1; }
  message StatusRequest { string padding = 100; }
  message StatusResponse {
    Header header = 1; string version = 2; int64 dbSize = 3; uint64 leader = 4; uint64 raftIndex = 5; uint64 raftTerm = 6;
    uint64 raftAppliedIndex = 7; repeated string errors = 8; int64 dbSizeInUse = 9; int64 dbSizeQuota = 12;
  }
  message MoveLeaderRequest { uint64 targetID = 1; }
  message MoveLeaderResponse { Header header = 1; }
  message DefragmentRequest {}
  message DefragmentResponse { Header header = 1; }
`);

const SERVICES = {
  Range: 'KV',
  Put: 'KV',
  DeleteRange: 'KV',
  Txn: 'KV',
  Compact: 'KV',
  LeaseGrant: 'Lease',
  LeaseKeepAlive: 'Lease',
  Watch: 'Watch',
  Status: 'Maintenance',
  MoveLeader: 'Maintenance',
  Defragment: 'Maintenance',
} as const;
type Method = keyof typeof SERVICES;

type StoredKey = Readonly<Record<'key' | 'createRevision' | 'modRevision' | 'version' | 'value' | 'lease', string>>;

/** A response, with the fields of its method. Numbers of 64 bits are decimal texts. */
export interface Reply {
  readonly header: Readonly<Record<'clusterId' | 'memberId' | 'revision' | 'raftTerm', string>>;
  readonly kvs: readonly StoredKey[];
  readonly more: boolean;
  readonly responses: readonly Readonly<Record<string, Reply>>[];
  readonly leaseId: string;
  readonly ttlSec: string;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compactRevision: string;
  readonly events: readonly { readonly isDelete: boolean; readonly kv: StoredKey }[];
  readonly count: string;
  readonly deleted: string;
  readonly succeeded: boolean;
  readonly version: string;
  readonly dbSize: string;
  readonly dbSizeInUse: string;
  readonly dbSizeQuota: string;
  readonly leader: string;
  readonly raftIndex: string;
  readonly raftTerm: string;
  readonly raftAppliedIndex: string;
  readonly errors: readonly string[];
}

/** A connection to one member. It does not retry, and uses no proxy. @param address `host:port`, without names */
export function openConnection(address: string, options: ChannelOptions = {}): Client {
  return new Client(`ipv4:${address}`, credentials.createInsecure(), {
    'grpc.enable_retries': 0,
    'grpc.enable_http_proxy': 0,
    'grpc.enable_channelz': 0,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.max_receive_message_length': -1,
    ...options,
  });
}

interface Call {
  readonly method: Method;
  readonly message: object;
  /** Infinity: none. */
  readonly timeoutUs: number;
}

export function encoded(method: Method, message: object): Buffer {
  const type = root.lookupType(`${method}Request`);
  return Buffer.from(type.encode(type.fromObject(message)).finish());
}

function codecOf(method: Method) {
  const response = root.lookupType(`${method}Response`);
  return [
    `/etcdserverpb.${SERVICES[method]}/${method}`,
    (value: object) => encoded(method, value),
    (bytes: Buffer) => response.toObject(response.decode(bytes), { longs: String, defaults: true }) as Reply,
  ] as const;
}

/** @param requiresLeader whether a member without a leader ends it */
export function openStream(connection: Client, method: 'Watch' | 'LeaseKeepAlive', requiresLeader: boolean) {
  const metadata = new Metadata();
  if (requiresLeader) metadata.set('hasleader', 'true');
  return connection.makeBidiStreamRequest(...codecOf(method), metadata);
}

/** Sends one unary call. @returns cancels it */
export function send(connection: Client, call: Call, done: (reply: Reply | ErrorResponse) => void): () => void {
  const { method, message, timeoutUs } = call;
  const sent = connection.makeUnaryRequest(
    ...codecOf(method),
    message,
    { deadline: Date.now() + Math.ceil(timeoutUs / 1000) },
    (error, reply) => done(error ? { kind: 'error', code: codeName(error.code), text: error.details } : reply!),
  );
  return () => sent.cancel();
}

/** `DEADLINE_EXCEEDED` as Go writes it: `DeadlineExceeded`. */
function codeName(code: status): StatusCode {
  if (code === status.CANCELLED) return 'Canceled';
  return status[code].toLowerCase().replace(/(?:^|_)(.)/g, (_, letter: string) => letter.toUpperCase()) as StatusCode;
}

/** Makes one call on a new connection, as etcdctl does. @throws Error if it fails */
export async function ask(address: string, call: Call): Promise<Reply> {
  const connection = openConnection(address);
  const reply = await new Promise<Reply | ErrorResponse>((done) => send(connection, call, done));
  connection.close();
  if ('kind' in reply) throw new Error(reply.text);
  return reply;
}

/** A simulated value is an identifying text and a size. This cuts the text to that size, so a very small value may not be unique. */
export function asStored({ text, sizeBytes }: Value): Value {
  return { text: text.slice(0, sizeBytes), sizeBytes };
}

const padded = ({ text, sizeBytes }: Value): string => text.padEnd(sizeBytes);
/** etcd's numbers for what the workloads compare, always for equality. */
const TARGETS: Readonly<Record<string, number>> = { version: 0, mod: 2 };

/** @param request one that a synthetic workload or a balancer sends */
export function callOf(request: Request): Omit<Call, 'timeoutUs'> {
  switch (request.kind) {
    case 'range':
      return { method: 'Range', message: request };
    case 'put':
      return { method: 'Put', message: { key: request.key, value: padded(request.value), lease: request.leaseId } };
    case 'delete-range':
      return { method: 'DeleteRange', message: request };
    case 'txn': {
      const compare = request.compares.map(({ key, target, operand }) => ({
        key,
        target: TARGETS[target],
        [target]: operand,
      }));
      const [success, failure] = [request.success, request.failure].map((branch) =>
        branch.map(callOf).map(({ method, message }) => ({ [method]: message })),
      );
      return { method: 'Txn', message: { compare, success, failure } };
    }
    case 'compact':
      return { method: 'Compact', message: request };
    case 'lease-grant':
      return { method: 'LeaseGrant', message: request };
    default:
      return { method: 'Status', message: {} };
  }
}

/** A response in the simulator's terms, which the checker of histories and the balancers read. @param names by member id */
export function outcomeOf(request: Request, reply: Reply, names: ReadonlyMap<string, string>): Outcome {
  const { memberId, revision, raftTerm } = reply.header;
  const header = { member: names.get(memberId) ?? memberId, revision: Number(revision), raftTerm: Number(raftTerm) };
  switch (request.kind) {
    case 'range':
      return { kind: 'range', header, kvs: reply.kvs.map(keyValueOf), count: Number(reply.count), more: reply.more };
    case 'put':
      return { kind: 'put', header };
    case 'delete-range':
      return { kind: 'delete-range', header, deleted: Number(reply.deleted), previous: [] };
    case 'txn': {
      const responses = (reply.succeeded ? request.success : request.failure).map((operation, i) => {
        const own = { ...reply.responses[i]![callOf(operation).method]!, header: reply.header };
        return outcomeOf(operation, own, names) as TxnOperationResponse;
      });
      return { kind: 'txn', header, succeeded: reply.succeeded, responses };
    }
    case 'compact':
      return { kind: 'compact', header };
    case 'lease-grant':
    case 'lease-keep-alive':
      return { kind: 'lease', header, leaseId: Number(reply.leaseId), ttlSec: Number(reply.ttlSec) };
    default: {
      const indexes = { raftIndex: Number(reply.raftIndex), raftAppliedIndex: Number(reply.raftAppliedIndex) };
      return { kind: 'status', header, leader: names.get(reply.leader), ...indexes };
    }
  }
}

export function eventOf({ isDelete, kv }: Reply['events'][number]): WatchEvent {
  return { type: isDelete ? 'delete' : 'put', kv: keyValueOf(kv) };
}

function keyValueOf({ key, value, createRevision, modRevision, version, lease }: StoredKey): KeyValue {
  return {
    key,
    value: { text: value.trimEnd(), sizeBytes: value.length },
    createRevision: Number(createRevision),
    modRevision: Number(modRevision),
    version: Number(version),
    leaseId: Number(lease),
  };
}

/*
 * A minimal gRPC client for real etcd, and the conversion between etcd's messages and the simulator's types.
 *
 * `callOf` turns a simulator `Request` into a gRPC call, and `outcomeOf` turns the `Reply` into a simulator `Outcome`. The
 * simulator stores a value as a short text and a size; on the wire, the text is padded with spaces to that size.
 */

import { type ChannelOptions, Client, credentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import protobuf from 'protobufjs';
import type {
  Compare,
  ErrorResponse,
  KeyValue,
  Outcome,
  Request,
  ResponseHeader,
  StatusCode,
  TxnOperationResponse,
  Value,
  WatchEvent,
} from '../../../model/api/index.ts';
import { KEEPALIVE_US } from '../../../model/etcd/etcdctl.ts';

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
    bool count_only = 9; int64 max_create_revision = 13;
  }
  message RangeResponse { Header header = 1; repeated KeyValue kvs = 2; bool more = 3; int64 count = 4; }
  message RangeStreamResponse { RangeResponse part = 1; }
  message PutRequest { string key = 1; string value = 2; int64 lease = 3; bool previous_kv = 4; }
  message PutResponse { Header header = 1; KeyValue previous = 2; }
  message DeleteRangeRequest { string key = 1; string range_end = 2; bool previous_kv = 3; }
  message DeleteRangeResponse { Header header = 1; int64 deleted = 2; repeated KeyValue kvs = 3; }
  message Compare {
    int32 result = 1; int32 target = 2; string key = 3;
    oneof operand { int64 version = 4; int64 create = 5; int64 mod = 6; string value = 7; int64 lease = 8; }
  }
  message RequestOp { RangeRequest Range = 1; PutRequest Put = 2; DeleteRangeRequest DeleteRange = 3; }
  message ResponseOp { RangeResponse Range = 1; PutResponse Put = 2; DeleteRangeResponse DeleteRange = 3; }
  message TxnRequest { repeated Compare compare = 1; repeated RequestOp success = 2; repeated RequestOp failure = 3; }
  message TxnResponse { Header header = 1; bool succeeded = 2; repeated ResponseOp responses = 3; }
  message LeaseGrantRequest { int64 ttl_sec = 1; int64 lease_id = 2; }
  message LeaseGrantResponse { Header header = 1; int64 lease_id = 2; int64 ttl_sec = 3; }
  message LeaseKeepAliveRequest { int64 lease_id = 1; }
  message LeaseKeepAliveResponse { Header header = 1; int64 lease_id = 2; int64 ttl_sec = 3; }
  message LeaseRevokeRequest { int64 lease_id = 1; }
  message LeaseRevokeResponse { Header header = 1; }
  message LeaseTimeToLiveRequest { int64 lease_id = 1; }
  message LeaseTimeToLiveResponse { Header header = 1; int64 lease_id = 2; int64 ttl_sec = 3; int64 granted_ttl_sec = 4; }
  message WatchCreate {
    string key = 1; string range_end = 2; int64 start_revision = 3; bool progress_notify = 4; bool previous_kv = 6;
    int64 watch_id = 7;
  }
  message WatchCancel { int64 watch_id = 1; }
  message WatchProgress {}
  message WatchRequest { WatchCreate create = 1; WatchCancel cancel = 2; WatchProgress progress = 3; }
  message Event { bool is_delete = 1; KeyValue kv = 2; KeyValue previous = 3; }
  message WatchResponse {
    Header header = 1; int64 watch_id = 2; bool created = 3; bool canceled = 4; int64 compact_revision = 5; string reason = 6;
    repeated Event events = 11;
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
  message Alarm { uint64 member_id = 1; int32 alarm = 2; }
  message AlarmRequest { int32 action = 1; uint64 member_id = 2; int32 alarm = 3; }
  message AlarmResponse { Header header = 1; repeated Alarm alarms = 2; }
  message Member { uint64 id = 1; repeated string peer_urls = 3; bool is_learner = 5; }
  message MemberListRequest {}
  message MemberListResponse { Header header = 1; repeated Member members = 2; }
  message MemberAddRequest { repeated string peer_urls = 1; bool is_learner = 2; }
  message MemberAddResponse { Header header = 1; Member member = 2; repeated Member members = 3; }
  message MemberRemoveRequest { uint64 id = 1; }
  message MemberRemoveResponse { Header header = 1; repeated Member members = 2; }
  message MemberPromoteRequest { uint64 id = 1; }
  message MemberPromoteResponse { Header header = 1; repeated Member members = 2; }
`);

const SERVICES = {
  Range: 'KV',
  Put: 'KV',
  DeleteRange: 'KV',
  Txn: 'KV',
  Compact: 'KV',
  LeaseGrant: 'Lease',
  LeaseKeepAlive: 'Lease',
  LeaseRevoke: 'Lease',
  LeaseTimeToLive: 'Lease',
  Watch: 'Watch',
  Status: 'Maintenance',
  MoveLeader: 'Maintenance',
  Defragment: 'Maintenance',
  Alarm: 'Maintenance',
  MemberList: 'Cluster',
  MemberAdd: 'Cluster',
  MemberRemove: 'Cluster',
  MemberPromote: 'Cluster',
} as const;
export type Method = keyof typeof SERVICES;

type StoredKey = Readonly<Record<'key' | 'createRevision' | 'modRevision' | 'version' | 'value' | 'lease', string>>;

export interface ListedMember {
  readonly id: string;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
}

/** The fields of all responses in one type; a response has only those of its method. 64-bit numbers are decimal strings. */
export interface Reply {
  readonly header: Readonly<Record<'clusterId' | 'memberId' | 'revision' | 'raftTerm', string>>;
  readonly kvs: readonly StoredKey[];
  readonly more: boolean;
  readonly responses: readonly Readonly<Record<string, Reply>>[];
  readonly leaseId: string;
  readonly ttlSec: string;
  readonly grantedTtlSec: string;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compactRevision: string;
  readonly watchId: string;
  readonly reason: string;
  readonly events: readonly {
    readonly isDelete: boolean;
    readonly kv: StoredKey;
    readonly previous?: StoredKey | null;
  }[];
  readonly previous?: StoredKey | null;
  readonly alarms: readonly { readonly memberId: string; readonly alarm: number }[];
  readonly member: ListedMember;
  readonly members: readonly ListedMember[];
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

/** A connection to one member. It does not retry, and uses no proxy. @param address an IPv4 address and a port */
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

/** Opens a bidirectional stream. @param requiresLeader whether a member that has no leader closes the stream */
export function openStream(connection: Client, method: 'Watch' | 'LeaseKeepAlive', requiresLeader: boolean) {
  const metadata = new Metadata();
  if (requiresLeader) metadata.set('hasleader', 'true');
  return connection.makeBidiStreamRequest(...codecOf(method), metadata);
}

/** Sends one unary call. @returns a function that cancels it */
export function send(connection: Client, call: Call, done: (reply: Reply | ErrorResponse) => void): () => void {
  const { method, message, timeoutUs } = call;
  const sent = connection.makeUnaryRequest(
    ...codecOf(method),
    message,
    { deadline: Date.now() + Math.ceil(timeoutUs / 1000) },
    (error, reply) => done(error ? errorOf(error) : reply!),
  );
  return () => sent.cancel();
}

/** Reads a range through RangeStream (etcd 3.7), and joins the parts. The last part has the header and the count. */
export async function streamRange(connection: Client, { message, timeoutUs }: Call): Promise<Reply | ErrorResponse> {
  const response = root.lookupType('RangeStreamResponse');
  const parts = connection.makeServerStreamRequest(
    '/etcdserverpb.KV/RangeStream',
    (value: object) => encoded('Range', value),
    (bytes) => response.toObject(response.decode(bytes), { longs: String, defaults: true })['part'] as Reply,
    message,
    { deadline: Date.now() + Math.ceil(timeoutUs / 1000) },
  );
  try {
    const replies: Reply[] = await parts.toArray();
    return { ...replies.at(-1)!, kvs: replies.flatMap(({ kvs }) => kvs) };
  } catch (error) {
    return errorOf(error as ServiceError);
  }
}

export function errorOf({ code, details }: ServiceError): ErrorResponse {
  return { kind: 'error', code: codeName(code), text: details };
}

/** `DEADLINE_EXCEEDED` as Go writes it: `DeadlineExceeded`. */
function codeName(code: status): StatusCode {
  if (code === status.CANCELLED) return 'Canceled';
  return status[code].toLowerCase().replace(/(?:^|_)(.)/g, (_, letter: string) => letter.toUpperCase()) as StatusCode;
}

/** A call to a real member has failed. The message is etcd's or gRPC's own. */
export class CallFailed extends Error {
  override readonly name = 'CallFailed';
  readonly response: ErrorResponse;

  constructor(response: ErrorResponse) {
    super(response.text);
    this.response = response;
  }
}

/** A refusal that the operator finds without an answer from etcd, such as that there is no leader to ask. */
export function refusal(text: string): CallFailed {
  return new CallFailed({ kind: 'error', code: 'FailedPrecondition', text });
}

/** Makes one call on a new connection, as etcdctl does. @throws CallFailed */
export async function ask(address: string, call: Call): Promise<Reply> {
  const connection = openConnection(address);
  const reply = await new Promise<Reply | ErrorResponse>((done) => send(connection, call, done));
  connection.close();
  if ('kind' in reply) throw new CallFailed(reply);
  return reply;
}

/** grpc-js would keep only 64 KiB in flight. Go's client raises its window to this size. Source: grpc-go, bdp_estimator.go (bdpLimit). */
const SNAPSHOT_WINDOW_BYTES = 16 * 2 ** 20;

/** Receives a member's whole database, as `etcdctl snapshot save` does, but only counts the bytes. Like that command, it waits for a connection without a time limit, but gives up a member that stops answering pings. */
export async function receiveSnapshot(address: string): Promise<{ readonly bytes: number; readonly error?: string }> {
  const connection = openConnection(address, {
    'grpc-node.flow_control_window': SNAPSHOT_WINDOW_BYTES,
    'grpc.keepalive_time_ms': KEEPALIVE_US.idle / 1000,
    'grpc.keepalive_timeout_ms': KEEPALIVE_US.timeout / 1000,
  });
  let bytes = 0;
  try {
    const path = '/etcdserverpb.Maintenance/Snapshot';
    const sizes = connection.makeServerStreamRequest(
      path,
      (empty: Buffer) => empty,
      ({ length }) => length,
      Buffer.alloc(0),
      new Metadata({ waitForReady: true }),
    );
    for await (const size of sizes) bytes += size;
    return { bytes };
  } catch (error) {
    const { details, message } = error as Partial<ServiceError> & Error;
    return { bytes, error: details ?? message };
  } finally {
    connection.close();
  }
}

/** A simulated value is an identifying text and a size. This cuts the text to that size, so a very small value may not be unique. */
export function asStored({ text, sizeBytes }: Value): Value {
  return { text: text.slice(0, sizeBytes), sizeBytes };
}

const padded = ({ text, sizeBytes }: Value): string => text.padEnd(sizeBytes);
/** etcd's numbers for what a transaction compares, and how. */
const TARGETS: Readonly<Record<Compare['target'], number>> = { version: 0, create: 1, mod: 2, value: 3, lease: 4 };
const RESULTS: Readonly<Record<Compare['result'], number>> = { '=': 0, '>': 1, '<': 2, '!=': 3 };

/** @param request neither a keep-alive, which needs a stream, nor `move-leader`, which needs a member's id */
export function callOf(request: Request): Omit<Call, 'timeoutUs'> {
  switch (request.kind) {
    case 'range':
      return { method: 'Range', message: request };
    case 'put':
      return { method: 'Put', message: { ...request, value: padded(request.value), lease: request.leaseId } };
    case 'delete-range':
      return { method: 'DeleteRange', message: request };
    case 'txn': {
      const compare = request.compares.map(({ key, target, result, operand }) => ({
        key,
        result: RESULTS[result],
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
    case 'lease-revoke':
      return { method: 'LeaseRevoke', message: request };
    case 'lease-time-to-live':
      return { method: 'LeaseTimeToLive', message: request };
    default:
      return { method: 'Status', message: {} };
  }
}

/** A response in the simulator's terms, which the checker of histories and the balancers read. @param names by member id */
export function outcomeOf(request: Request, reply: Reply, names: ReadonlyMap<string, string>): Outcome {
  const header = headerOf(reply, names);
  switch (request.kind) {
    case 'range':
      return { kind: 'range', header, kvs: reply.kvs.map(keyValueOf), count: Number(reply.count), more: reply.more };
    case 'put':
      return reply.previous ? { kind: 'put', header, previous: keyValueOf(reply.previous) } : { kind: 'put', header };
    case 'delete-range': {
      // Replies also come from the Go client in driver/, which does not pass on the deleted keys.
      const { kvs = [] } = reply;
      return { kind: 'delete-range', header, deleted: Number(reply.deleted), previous: kvs.map(keyValueOf) };
    }
    case 'txn': {
      const responses = (reply.succeeded ? request.success : request.failure).map((operation, i) => {
        const own = reply.responses[i]![callOf(operation).method]!;
        // etcd fills in only the revision of an inner header.
        const innerHeader = { ...reply.header, revision: own.header?.revision ?? '0' };
        return outcomeOf(operation, { ...own, header: innerHeader }, names) as TxnOperationResponse;
      });
      return { kind: 'txn', header, succeeded: reply.succeeded, responses };
    }
    case 'compact':
    case 'move-leader':
      return { kind: request.kind, header };
    case 'lease-revoke':
      return { kind: 'lease', header, leaseId: request.leaseId, ttlSec: 0 };
    case 'lease-grant':
    case 'lease-time-to-live':
    case 'lease-keep-alive':
      return { kind: 'lease', header, leaseId: Number(reply.leaseId), ttlSec: Number(reply.ttlSec) };
    default: {
      const indexes = { raftIndex: Number(reply.raftIndex), raftAppliedIndex: Number(reply.raftAppliedIndex) };
      return { kind: 'status', header, leader: names.get(reply.leader), ...indexes };
    }
  }
}

/** Some responses, such as that of MoveLeader, have no header. They get one with zeros. */
export function headerOf(reply: Reply, names: ReadonlyMap<string, string>): ResponseHeader {
  const { memberId = '0', revision = '0', raftTerm = '0' } = reply.header ?? {};
  return { member: names.get(memberId) ?? memberId, revision: Number(revision), raftTerm: Number(raftTerm) };
}

export function eventOf({ isDelete, kv, previous }: Reply['events'][number]): WatchEvent {
  const event = { type: isDelete ? 'delete' : 'put', kv: keyValueOf(kv) } as const;
  return previous ? { ...event, previous: keyValueOf(previous) } : event;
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

/* Records Kubernetes' writes by watching one etcd member directly, so that the record depends on no API server. */

import protobuf from 'protobufjs';
import { nowUs } from '../../src/tools/verify/real/clock.ts';
import type { RealMember } from '../../src/tools/verify/real/etcd-cluster.ts';
import { encoded, openConnection } from '../../src/tools/verify/real/etcd-grpc.ts';
import type { ObjectFacts, Write } from './metrics.ts';

/** Only the fields that the metrics need. Source of their numbers: etcd's rpc.proto, and the generated.proto files of k8s.io/api. */
const { root } = protobuf.parse(`
  syntax = "proto3";
  message KeyValue { string key = 1; int32 version = 4; bytes value = 5; }
  message WatchResponse { message Event { KeyValue kv = 2; } repeated Event events = 11; }
  message Envelope { bytes object = 2; }
  message Condition { string type = 1; string status = 2; }
  message Pod {
    message Spec { string node = 10; }
    message Status { string phase = 1; repeated Condition conditions = 2; }
    Spec spec = 2; Status status = 3;
  }
  message Node {
    message Spec { repeated bytes taints = 5; }
    message Status { repeated Condition conditions = 4; }
    Spec spec = 2; Status status = 3;
  }
  message Deployment {
    message Status { int32 observed = 1; int32 replicas = 2; int32 updated = 3; int32 ready = 7; }
    Status status = 3;
  }
`);

/** The fields of all of these messages in one type. */
interface Message {
  readonly events: readonly {
    readonly kv: { readonly key: string; readonly version: number; readonly value: Buffer };
  }[];
  readonly object: Buffer;
  readonly spec: { readonly node: string; readonly taints: readonly Buffer[] };
  readonly status: NonNullable<ObjectFacts['status']> & {
    readonly phase: string;
    readonly conditions: readonly { readonly type: string; readonly status: string }[];
  };
}

/** A stored object begins with `k8s\0`. */
const MAGIC_BYTES = 4;

export function watchWrites(member: RealMember, onWrite: (write: Write) => void): void {
  const stream = openConnection(new URL(member.url).host).makeBidiStreamRequest(
    '/etcdserverpb.Watch/Watch',
    (request: object) => encoded('Watch', request),
    (bytes) => decode('WatchResponse', bytes),
  );
  stream.write({ create: { key: '/registry/', rangeEnd: '/registry0' } });
  stream.on('data', ({ events }: Message) => {
    for (const { key, version, value } of events.map(({ kv }) => kv))
      onWrite({ atUs: nowUs(), key, version, ...(version > 0 && factsOf(key, value)) });
  });
}

function factsOf(key: string, value: Buffer): ObjectFacts {
  const decodeAs = (type: string): Message => decode(type, decode('Envelope', value.subarray(MAGIC_BYTES)).object);
  if (key.startsWith('/registry/pods/')) {
    const { spec, status } = decodeAs('Pod');
    return { node: spec.node, isRunning: status.phase === 'Running', isReady: isReady(status) };
  }
  if (key.startsWith('/registry/minions/')) {
    const { spec, status } = decodeAs('Node');
    return { isReady: isReady(status), isTainted: spec.taints.length > 0 };
  }
  return key.startsWith('/registry/deployments/') ? { status: decodeAs('Deployment').status } : {};
}

function isReady({ conditions }: Message['status']): boolean {
  return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

function decode(name: string, bytes: Buffer): Message {
  const type = root.lookupType(name);
  return type.toObject(type.decode(bytes), { defaults: true }) as Message;
}

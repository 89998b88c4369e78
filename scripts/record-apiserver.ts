// node scripts/record-apiserver.ts KUBE-APISERVER ETCD > requests.csv
//
// Records the reads and writes that a real API server sends to etcd during its first start, and then during a restart. The files in
// src/model/workload/apiserver/recorded/ are written from such a table.
//
// A relay between the API server and one member on 127.0.0.1 records each request. etcd's own log would drop some of them.

import { once } from 'node:events';
import {
  type ClientHttp2Session,
  connect,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import { basename, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stringify } from 'csv-stringify/sync';
import protobuf from 'protobufjs';
import { ControlPlane } from '../src/tools/verify/real/control-plane.ts';
import { withCluster } from './with-cluster.ts';

/** The relay holds each call for this long, so that the times show which requests wait for each other. */
const DELAY_MS = 40;
/** The API server creates its own Service only when it is ready. */
const AFTER_READY_MS = 1500;
const GRPC_PREFIX_BYTES = 5;

/** Source of the field numbers: etcd, api/etcdserverpb/rpc.proto. */
const { root } = protobuf.parse(`
  syntax = "proto3";
  message Range { string key = 1; bytes range_end = 2; bool count_only = 9; }
  message Put { string key = 1; bytes value = 2; }
  message Operation { Put put = 2; }
  message Compare { string key = 3; int64 mod_revision = 6; }
  message Txn { Compare compare = 1; Operation success = 2; }
`);

/** The fields of both requests in one type; a request has only those of its method. */
interface DecodedRequest {
  readonly key: string;
  readonly rangeEnd: Uint8Array;
  readonly countOnly: boolean;
  readonly compare: { readonly key: string; readonly modRevision: number };
  readonly success: { readonly put: { readonly value: Uint8Array } | null };
}

interface DescribedRequest {
  readonly verb: string;
  readonly key: string;
  readonly bytes?: number;
}

function decoded(name: 'Range' | 'Txn', message: Buffer): DecodedRequest {
  const type = root.lookupType(name);
  return type.toObject(type.decode(message), { longs: Number, defaults: true }) as DecodedRequest;
}

function describe(method: string, message: Buffer): DescribedRequest {
  if (method === 'Txn') {
    const { compare, success } = decoded('Txn', message);
    if (!success.put) return { verb: 'delete', key: compare.key };
    const verb = compare.modRevision === 0 ? 'create' : 'update';
    return { verb, key: compare.key, bytes: success.put.value.length };
  }
  const { key, rangeEnd, countOnly } = decoded('Range', message);
  if (countOnly) return { verb: 'count', key };
  return { verb: rangeEnd.length > 0 ? 'list' : 'get', key };
}

/** Passes one gRPC call on to the member, and its response back. */
function forward(call: ServerHttp2Stream, headers: IncomingHttpHeaders, member: ClientHttp2Session): void {
  if (call.destroyed) return;
  const upstream = member.request(headers).on('error', () => call.destroy());
  let trailers = {};
  upstream.on('trailers', (received) => {
    trailers = received;
  });
  upstream.on('response', (response) => {
    if (call.destroyed) return;
    // An error has no body, and its status is among the headers.
    const isError = 'grpc-status' in response;
    call.respond(response, { endStream: isError, waitForTrailers: !isError });
    if (!isError) upstream.pipe(call);
  });
  call.on('wantTrailers', () => call.sendTrailers(trailers)).on('close', () => upstream.destroy());
  call.pipe(upstream);
}

/** @param note gets each request, with the number of its connection @returns the relay's URL */
async function startRelay(
  memberUrl: string,
  note: (request: DescribedRequest & { readonly connection: number }) => void,
): Promise<string> {
  let connections = 0;
  const server = createServer().on('session', (session) => {
    const connection = ++connections;
    const member = connect(memberUrl).on('error', () => session.destroy());
    session.on('stream', async (call, headers) => {
      call.on('error', () => {});
      await sleep(DELAY_MS);
      forward(call, headers, member);
      const method = basename(headers[':path']!);
      if (!['Range', 'RangeStream', 'Txn'].includes(method)) return;
      const parts: Buffer[] = [];
      call.on('data', (part: Buffer) => parts.push(part));
      call.on('end', () => note({ connection, ...describe(method, Buffer.concat(parts).subarray(GRPC_PREFIX_BYTES)) }));
    });
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const [apiserver, etcd] = process.argv.slice(2).map((path) => resolve(path));
if (apiserver === undefined || etcd === undefined) {
  console.error('usage: node scripts/record-apiserver.ts KUBE-APISERVER ETCD, with the paths of both programs');
  process.exit(2);
}

await withCluster({ cluster: { members: 1 } }, [etcd], async ({ members, parts: { processes } }) => {
  const rows: unknown[][] = [['start', 'ms', 'connection', 'verb', 'key', 'bytes']];
  let start: { readonly name: string; readonly atMs: number };
  const url = await startRelay(members[0]!.url, ({ connection, verb, key, bytes }) =>
    rows.push([start.name, Date.now() - start.atMs, connection, verb, key.replace('/registry/', ''), bytes]),
  );
  // Only the API server is started.
  const programs = {
    'kube-apiserver': apiserver,
    'kube-controller-manager': '',
    'kube-scheduler': '',
    openssl: 'openssl',
  };
  const plane = await ControlPlane.prepare({ processes, programs, etcdServers: [[url]] });

  for (const name of ['first', 'restart']) {
    start = { name, atMs: Date.now() };
    await plane.startApiserver(0);
    console.error(`${name}: ready after ${Date.now() - start.atMs} ms`);
    await sleep(AFTER_READY_MS);
    await plane.killApiserver(0);
  }
  process.stdout.write(stringify(rows));
});

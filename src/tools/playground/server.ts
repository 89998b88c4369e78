/* The HTTP server of `etcdsim playground --serve`. The playground is the simulator as one self-contained HTML page. */

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo, isIPv6 } from 'node:net';
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { gzipSync } from 'node:zlib';
import { UsageError } from '../../cli/failure.ts';

export interface Listening {
  /** An IP address. */
  readonly host: string;
  /** 0 selects any free port. */
  readonly port: number;
}

export interface PageServer {
  /** The URLs of the page. Those that other computers can reach come first. */
  readonly addresses: readonly string[];
  /** Whether only this computer can reach it. */
  readonly isLocal: boolean;
  close(): Promise<void>;
}

/**
 * Serves one page from memory. No request makes it read a file.
 *
 * @throws UsageError if the address cannot be used
 */
export async function servePage(page: string, listening: Listening): Promise<PageServer> {
  const server = createServer(answerWith(page));
  server.listen(listening);
  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
    throw listeningProblem(error, listening);
  });
  const { address: host, port } = server.address() as AddressInfo;
  return {
    addresses: addressesOf({ host, port }, () => Object.values(networkInterfaces()).flatMap((each) => each ?? [])),
    isLocal: host === '::1' || /^(::ffff:)?127\./.test(host),
    async close() {
      server.close();
      // Browsers keep their connections open.
      server.closeAllConnections();
      await once(server, 'close');
    },
  };
}

const PATHS: ReadonlySet<string> = new Set(['/', '/index.html']);

function answerWith(page: string): RequestListener {
  const plain = Buffer.from(page);
  // In a classroom, everybody loads the page at once, often over one access point.
  const gzipped = gzipSync(plain);
  const etag = `W/"${createHash('sha256').update(plain).digest('base64url')}"`;
  return ({ method, url = '', headers }, response) => {
    const textHeaders = { 'content-type': 'text/plain; charset=utf-8' };
    const cacheHeaders = { etag, 'cache-control': 'no-cache', vary: 'accept-encoding' };
    if (method !== 'GET' && method !== 'HEAD') {
      response.writeHead(405, { ...textHeaders, allow: 'GET, HEAD' }).end('The playground is read-only.\n');
    } else if (!PATHS.has(url.replace(/\?.*/, ''))) {
      response.writeHead(404, textHeaders).end('Not found. The playground is at /.\n');
    } else if (headers['if-none-match'] === etag) response.writeHead(304, cacheHeaders).end();
    else {
      const acceptsGzip = /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/.test(String(headers['accept-encoding']));
      const body = acceptsGzip ? gzipped : plain;
      const contentHeaders = { 'content-type': 'text/html; charset=utf-8', 'content-length': body.length };
      response
        .writeHead(200, { ...cacheHeaders, ...contentHeaders, ...(acceptsGzip && { 'content-encoding': 'gzip' }) })
        .end(body);
    }
  };
}

type Interface = Pick<NetworkInterfaceInfo, 'address' | 'family' | 'internal'>;

/** The URLs to type into a browser. A wildcard host such as `0.0.0.0` is expanded to the addresses of all interfaces. */
export function addressesOf({ host, port }: Listening, interfaces: () => readonly Interface[]): readonly string[] {
  const url = (address: string): string => `http://${isIPv6(address) ? `[${address}]` : address}:${port}/`;
  if (host !== '0.0.0.0' && host !== '::') return [url(host)];
  // Browsers do not open the link-local addresses of IPv6.
  const usable = interfaces().filter(
    ({ family, address }) => family === 'IPv4' || (host === '::' && !address.startsWith('fe80:')),
  );
  return usable.sort((a, b) => Number(a.internal) - Number(b.internal)).map(({ address }) => url(address));
}

export function listeningProblem({ code, message }: NodeJS.ErrnoException, { host, port }: Listening): UsageError {
  switch (code) {
    case 'EADDRINUSE':
      return new UsageError(
        `--port ${port}: expected a free port, but another program uses this one`,
        'the playground may be served already; --port 0 picks any free port',
      );
    case 'EACCES':
      return new UsageError(`--port ${port}: you are not allowed to use this port`, 'choose one from 1024 up');
    case 'EADDRNOTAVAIL':
    case 'EAFNOSUPPORT':
    case 'EINVAL':
      return new UsageError(
        `--host ${host}: expected an address of this computer`,
        '--host 0.0.0.0 listens on all of them',
      );
    default:
      return new UsageError(`--serve: cannot listen on ${host}, port ${port}: ${message}`);
  }
}

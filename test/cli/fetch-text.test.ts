import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { fetchText } from '../../src/cli/fetch-text.js';

async function letEventLoopTurn(turns: number): Promise<void> {
  for (let i = 0; i < turns; i++) await nextTurn();
}

/** Starts a server that sends a compressed body in two parts, as etcd does. @returns its URL */
async function serve(text: string, onSent = () => {}): Promise<string> {
  const body = gzipSync(text);
  const server = createServer(async (_, response) => {
    response.writeHead(200, { 'content-encoding': 'gzip' }).write(body.subarray(0, 20));
    await letEventLoopTurn(50);
    response.end(body.subarray(20), onSent);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/metrics`;
}

it('fetchText reads a compressed body', async () => {
  const url = await serve('etcd_server_has_leader 1\n');
  const { response, text } = await fetchText(url, { signal: new AbortController().signal });
  expect([response.status, text]).toEqual([200, 'etcd_server_has_leader 1\n']);
});

it('fetchText rejects if the signal aborts while the received body is being decoded', async () => {
  const deadline = new AbortController();
  const abortSoon = () => letEventLoopTurn(10).then(() => deadline.abort(new Error('too late')));
  // Decoding this body takes hundreds of turns of the event loop.
  const url = await serve('x'.repeat(10e6), abortSoon);
  await expect(fetchText(url, { signal: deadline.signal })).rejects.toThrow('too late');
});

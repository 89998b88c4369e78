import { once } from 'node:events';
import { describe, expect, onTestFinished, test } from 'vitest';
import { addressesOf, listeningProblem, servePage } from '../../../src/tools/playground/server.ts';
import { invoke, start } from '../../cli/invoke.ts';
import { IS_POSIX } from '../../platform.ts';

const PAGE = `<title>ä</title>${'text '.repeat(1000)}`;

async function served(): Promise<string> {
  const server = await servePage(PAGE, { host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  return server.addresses[0]!;
}

describe('the playground server', () => {
  test('serves the page with or without compression, and returns 304 for a matching ETag', async () => {
    const address = await served();
    const packed = await fetch(`${address}?from=wiki`);
    expect(Number(packed.headers.get('content-length'))).toBeLessThan(200);
    expect(await packed.text()).toBe(PAGE);
    const plain = await fetch(`${address}index.html`, { headers: { 'accept-encoding': 'gzip;q=0' } });
    expect([plain.headers.get('content-encoding'), await plain.text()]).toEqual([null, PAGE]);
    const again = await fetch(address, { headers: { 'if-none-match': packed.headers.get('etag')! } });
    expect(again.status).toBe(304);
  });

  test('rejects other paths and methods', async () => {
    const address = await served();
    expect((await fetch(`${address}package.json`)).status).toBe(404);
    expect((await fetch(address, { method: 'POST' })).status).toBe(405);
  });

  test('lists externally reachable addresses first', () => {
    const interfaces = () =>
      [
        { address: '127.0.0.1', family: 'IPv4', internal: true },
        { address: '192.0.2.7', family: 'IPv4', internal: false },
        { address: 'fe80::1', family: 'IPv6', internal: false },
        { address: '2001:db8::7', family: 'IPv6', internal: false },
      ] as const;
    const of = (host: string) => addressesOf({ host, port: 80 }, interfaces);
    expect(of('0.0.0.0')).toEqual(['http://192.0.2.7:80/', 'http://127.0.0.1:80/']);
    expect(of('::')).toEqual(['http://192.0.2.7:80/', 'http://[2001:db8::7]:80/', 'http://127.0.0.1:80/']);
    expect(of('::1')).toEqual(['http://[::1]:80/']);
  });

  test.each([
    ['EADDRNOTAVAIL', /^--host 192\.0\.2\.7: expected an address of this computer/],
    ['EACCES', /^--port 80: you are not allowed/],
  ])('explains the error %s', (code, message) => {
    const error = Object.assign(new Error(code), { code });
    expect(listeningProblem(error, { host: '192.0.2.7', port: 80 }).message).toMatch(message);
  });
});

describe('playground --serve', () => {
  test.runIf(IS_POSIX)('serves the page on loopback until Ctrl-C', { tags: 'long' }, async () => {
    const { child, ended } = start(['playground', '--serve', '--port', '0']);
    onTestFinished(() => void child.kill('SIGKILL'));
    const address = String(await once(child.stdout, 'data')).trim();
    expect(address).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/);
    expect(await (await fetch(address)).text()).toContain('<title>etcdsim</title>');
    child.kill('SIGINT');
    expect(await ended).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('Only this computer') });
  });

  test('fails with a hint if the port is in use', async () => {
    const { port } = new URL(await served());
    const { exitCode, stdout, stderr } = await invoke('playground', '--serve', '--port', port);
    expect([exitCode, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(new RegExp(`^error: --port ${port}: expected a free port.*\\nhint: .*--port 0`));
  });

  test.each([
    ['--port 80', '--port needs --serve'],
    ['--host 127.0.0.1', '--host needs --serve'],
    ['--serve --port 65536', 'from 1 to 65535'],
    ['--serve --host 127.0.0', 'Expected an IP address'],
    ['--serve --out page.html', 'cannot be used with'],
  ])('refuses %s', async (options, words) => {
    const outcome = await invoke('playground', ...options.split(' '));
    expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(words) });
  });
});

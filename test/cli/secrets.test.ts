import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { hideSecrets } from '../../src/cli/secrets.ts';
import { withoutSecrets } from '../../src/words/address.ts';
import { page } from '../tools/import/pages.ts';
import { contentOf, emptyFolder, inFolder, invoke } from './invoke.ts';

const SECRET = /B0B|S3CRET|T0KEN|FR4G/i;

/** A server on loopback. @returns its host and port, and the login and URL of each request */
async function mockServer(): Promise<{ readonly host: string; readonly seen: readonly string[] }> {
  const seen: string[] = [];
  const server = createServer(({ url = '', headers: { authorization = '' } }, response) => {
    const login = Buffer.from(authorization.slice('Basic '.length), 'base64').toString();
    seen.push(`${login} ${url}`);
    if (url.startsWith('/metrics')) response.end(page({ member: url.includes('second') ? 'b' : 'a', fsyncs: 100 }));
    else if (url.startsWith('/empty')) response.end('{"status":"success","data":{"resultType":"vector","result":[]}}');
    else if (url.startsWith('/moved')) response.writeHead(302, { location: `http://${login}@[${url}` }).end();
    else if (url.startsWith('/echo')) response.writeHead(403, `No ${login}`).end(`denied: ${url} ${authorization}`);
    else response.end('<!doctype html><title>Log in</title>');
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, seen };
}

const ONCE = ['--for', '0s', '--no-run'];

describe('secrets in a URL', () => {
  it('do not appear in import errors, even if the server echoes them', async () => {
    const { host } = await mockServer();
    const places = ['login', 'empty', 'echo', 'moved'].map((path) => `${host}/${path}`);
    for (const place of [...places, '127.0.0.1:99999/x', '[x']) {
      const url = `http://B0B:S3CRET@${place}?token=T0KEN#FR4G`;
      for (const given of [[url], ['--prometheus', url], [`--prometheus=${url}`]]) {
        const { exitCode, stdout, stderr } = await invoke('import', ...given, ...ONCE);
        expect(exitCode, stderr).toBe(2);
        expect(stdout + stderr).not.toMatch(SECRET);
        expect(stderr).not.toContain(btoa('B0B:S3CRET'));
        expect(stderr).toContain(place);
      }
    }
  });

  it.each([
    ['50%off', '50%off'],
    ['a%40b%', 'a@b%'],
    ['%C3%A4%zz', 'ä%zz'],
    ...['a@b', 'a#b', 'a/b', 'a?b', '12/b', '12#b', 'a@b/c', 'a:b c'].map((password) => [password, password]),
  ])('are sent to the server but not printed, with the password %s', async (typed, sent) => {
    const { host, seen } = await mockServer();
    const urls = ['first', 'second'].map((which) => `http://B0B:${typed}@${host}/metrics?token=T0KEN-${which}`);
    const { exitCode, stdout, stderr } = await invoke('import', ...urls, ...ONCE);
    expect(exitCode, stderr).toBe(0);
    expect([...seen].sort()).toEqual(['first', 'second'].map((which) => `B0B:${sent} /metrics?token=T0KEN-${which}`));
    expect(stdout + stderr).not.toMatch(SECRET);
    expect(stdout + stderr).not.toContain(typed);
  });

  it('are not sent anywhere if it is unclear where the password ends', async () => {
    const { host, seen } = await mockServer();
    const { exitCode, stderr } = await invoke('import', `http://B0B:a/b@S3CRET/c@${host}/metrics`, ...ONCE);
    expect({ exitCode, seen }).toEqual({ exitCode: 2, seen: [] });
    expect(stderr).toContain('%2F');
    expect(stderr).not.toMatch(SECRET);
  });

  it('do not appear in error messages, whichever argument contains the URL', async () => {
    const tails = ['B0B:S3CRET@example.invalid/a.yaml?token=T0KEN#FR4G', "B0B:a/'S3CRET b@example.invalid:1/a"];
    const urls = [...tails.map((tail) => `ftp://${tail}`), tails[0]!, 'example.invalid:1/metrics?T0KEN'];
    const commands = ['run', 'sweep', 'merge', 'compare', 'drill', 'advise', 'replay', 'lint', 'import', 'list'];
    const flags = ['--format', '--jobs', '--set', '--vary', '--report', '--balancer', '--expect', '--until'];
    for (const url of urls) {
      const lines = [
        [url],
        ...commands.map((command) => [command, url]),
        ...flags.map((flag) => ['sweep', 'hello', flag, url]),
        ['run', 'hello', `--unknown=${url}`],
      ];
      for (const line of lines) {
        const { exitCode, stdout, stderr } = await inFolder(emptyFolder(), () => invoke(...line));
        expect(exitCode, line.join(' ')).toBe(2);
        expect(stdout + stderr).not.toMatch(SECRET);
      }
    }
  });

  it('do not appear in the files that run writes', async () => {
    const out = emptyFolder();
    const url = 'https://B0B:S3CRET@example.invalid/a?token=T0KEN';
    const args = [
      'run',
      'hello',
      '--set',
      `description=see ${url} or B0B:S3CRET@192.0.2.1`,
      '--out',
      out,
      '--report',
      join(out, 'a.html'),
    ];
    const argv = vi.spyOn(process, 'argv', 'get').mockReturnValue(['node', 'etcdsim', ...args]);
    onTestFinished(() => argv.mockRestore());
    expect((await invoke(...args)).exitCode).toBe(0);
    const files = contentOf(out);
    expect(files['machine.json']).toContain('https://***@example.invalid/a?***');
    expect(Object.keys(files).filter((name) => /S3CRET|T0KEN/.test(files[name]!))).toEqual([]);
  });

  it('are not printed if the URL comes from an input file', async () => {
    const url = `https://B0B:S3CRET${'x'.repeat(100)}@example.invalid:2379/?token=T0KEN`;
    const status = { header: { member_id: 161 }, version: '3.5.9', dbSize: 20_480, leader: 161, raftTerm: 2 };
    const files = {
      lint: `name: a\nworkload: { kind: trace-replay, file: "${url}" }\nstop: { after: "${url}" }\n`,
      import: JSON.stringify([{ Endpoint: url, Status: status }]),
    };
    for (const [command, text] of Object.entries(files)) {
      const path = join(emptyFolder(), 'file');
      writeFileSync(path, text);
      const { stdout, stderr } = await invoke(command, path, ...(command === 'import' ? ['--no-run'] : []));
      expect(stdout + stderr).toContain('example');
      expect(stdout + stderr).not.toMatch(SECRET);
    }
  });
});

it('redaction leaves arguments and text without secrets unchanged', () => {
  const args = [
    ...['http://[::1]:2381/metrics', 'http://10.0.0.1:2381/a@b', 'https://example.com/@team/metrics', 'a?b.yaml'],
    ...['D:\\data\\me@example.com\\out', 'C:/me@example.com/out', 'faults=[{at: 1s}]', 'errors: a@b', 'out/#1'],
    'm1=http://a:2380,m2=http://b:2380',
  ];
  expect(hideSecrets(args).args).toEqual(args);
  const text = `${args.join(', ')} (http://[::1]) [http://a:1]. http://a:1: is not a valid URL`;
  expect(withoutSecrets(text)).toBe(text);
});

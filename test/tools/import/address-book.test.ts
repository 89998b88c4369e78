import { describe, expect, it } from 'vitest';
import { stateOf } from '../../../src/tools/import/explain/state.ts';
import { findingsIn } from '../../../src/tools/import/imported.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { imported } from './imported.ts';

const LOOPBACK = 'https://127.0.0.1:2379';
const SERVICE = 'https://etcd.store.svc:2379';
const own = (n: number): string => `https://192.0.2.${n}:2379`;
const numbers = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

const list = (count: number, urlsOf = own): string =>
  numbers(count)
    .map((n) => `a${n}, started, cp${n}, https://192.0.2.${n}:2380, ${urlsOf(n)}, false\n`)
    .join('');
const status = (n: number, url: string): string => `${url}, a${n}, 3.5.21, 40 MB, ${n === 1}, false, 4, 90, 90, \n`;
const healthy = (url: string): string => `${url} is healthy: successfully committed proposal: took = 7ms\n`;
const noStatus = (url: string): string => `Failed to get the status of endpoint ${url} (context deadline exceeded)\n`;
const unhealthy = (url: string): string =>
  `${url} is unhealthy: failed to commit proposal: context deadline exceeded\n`;
const up = (n: number, url = LOOPBACK): string => status(n, url) + healthy(url);
const down = (url = LOOPBACK): string => noStatus(url) + unhealthy(url);

function diagnosed(files: Record<string, string>) {
  const state = stateOf(findingsIn(Object.entries(files).flatMap(([name, text]) => readText(text, name)!)));
  return { ...state, absent: [...state.absent.keys()].sort() };
}

describe('etcdctl output from several machines with the same loopback endpoint', () => {
  it.for([own, () => LOOPBACK])(
    'marks only failed members as down, even if some files are missing (case %#)',
    (urlsOf) => {
      // Each of the four followers is up, is down, or has no file.
      for (let draw = 0; draw < 3 ** 4; draw++) {
        const fate = (n: number) => (n === 1 ? 'up' : ['up', 'down', 'no file'][Math.floor(draw / 3 ** (n - 2)) % 3]);
        const withFile = numbers(5).filter((n) => fate(n) !== 'no file');
        const files = withFile.map((n) => [`file${n}`, fate(n) === 'up' ? list(5, urlsOf) + up(n) : down()]);
        const failed = withFile.filter((n) => fate(n) === 'down');
        expect(diagnosed(Object.fromEntries(files))).toMatchObject({
          absent: failed.map((n) => (withFile.length === 5 ? `cp${n}` : `the unidentified member of file${n}`)),
          size: 5,
          spare: 2 - failed.length,
          leader: 'cp1',
        });
      }
    },
  );

  it.for([
    ['a single file', { all: list(3) + up(1) + up(2) + down() }, ['cp3']],
    ['one file per command', { a: list(3) + up(1), b: up(2), c: noStatus(LOOPBACK), d: unhealthy(LOOPBACK) }, ['cp3']],
    [
      'a status and a failed health check',
      { a: list(3) + up(1), b: status(2, LOOPBACK) + unhealthy(LOOPBACK) },
      ['cp2'],
    ],
    ['no member list', { a: up(1), b: up(2), c: down() }, ['the unidentified member of c']],
  ] as const)('reveals the failed member, given %s', ([, files, absent]) => {
    expect(diagnosed(files)).toMatchObject({ absent, size: 3 });
  });

  it('does not imply shared cores if the peer URLs differ', () => {
    expect(imported({ list: list(3, () => LOOPBACK) }).text).not.toContain('shared-cores');
  });
});

describe('an address that all members advertise', () => {
  const members = list(3, (n) => `${own(n)},${SERVICE}`);
  const statuses = numbers(3)
    .map((n) => up(n, own(n)))
    .join('');

  it('does not mark any member as down when it fails', () => {
    expect(diagnosed({ all: members + statuses + down(SERVICE) })).toMatchObject({ absent: [], size: 3, spare: 1 });
  });

  it('is not counted as an extra member', () => {
    const all = statuses + status(3, SERVICE) + status(1, SERVICE);
    expect(diagnosed({ all })).toMatchObject({ size: 3, leader: '192.0.2.1' });
  });

  const ALL = ['cp1', 'cp2', 'cp3'];
  const TWO = ['cp1', 'cp2'];
  const flags = (host: number, ...urls: string[]): string =>
    `kube-apiserver --advertise-address=192.0.2.${host} --etcd-servers=${urls}\n`;
  const json = JSON.stringify({ apiServerArguments: { 'etcd-servers': [own(1), own(2)] } });

  it.for([
    [flags(1, LOOPBACK), 'stacked', undefined, 'round-robin'],
    [flags(1, own(1), own(2), own(3)), 'stacked', ALL, 'round-robin'],
    [flags(1, own(1), own(2), own(3), 'https://localhost:2379'), 'stacked', ALL, 'round-robin'],
    [flags(50, own(1), own(2)), 'external', TWO, 'round-robin'],
    [flags(50, SERVICE), 'external', ALL, 'service'],
    [flags(50, 'https://127.0.0.1:23790'), 'external', ALL, 'service'],
    [flags(50, 'unix:///run/leader-proxy/etcd.sock'), 'external', ALL, 'follow-leader'],
    [flags(2, 'unix:///run/leader-proxy/etcd.sock'), 'stacked', ALL, 'follow-leader'],
    [json, 'external', TWO, 'round-robin'],
    [JSON.stringify({ data: { 'config.json': json } }), 'external', TWO, 'round-robin'],
    [`apiServerArguments:\n  etcd-servers:\n  - ${own(1)}\n  - ${own(2)}\n`, 'external', TWO, 'round-robin'],
    [
      `kind: ClusterConfiguration\netcd: { external: { endpoints: ["${own(1)}", "${own(2)}"] } }`,
      'external',
      TWO,
      'round-robin',
    ],
  ] as const)(
    "does not override the topology and endpoints in the API server's configuration: %s",
    ([file, ...expected]) => {
      const { cluster, client } = imported({ members, file }).scenario;
      expect([cluster.topology, client.endpoints, client.balancer.name]).toEqual(expected);
    },
  );
});

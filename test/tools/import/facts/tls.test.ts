import { expect, test } from 'vitest';
import { imported } from '../imported.ts';

const command = (flags: string): string => `etcd --name a --heartbeat-interval 100 ${flags}`;
const peers = (scheme: string, host = '192.0.2.1'): string =>
  `--initial-cluster a=${scheme}://${host}:2380,b=${scheme}://${host}:2381,c=${scheme}://${host}:2382`;

test.each([
  ['both sides', `${peers('https')} --listen-client-urls https://0.0.0.0:2379`, '1.3', ['1.3 derived', '1.3 derived']],
  [
    'URLs with a variable',
    `${peers('https', 'store.$NAMESPACE')} --cert-file a.pem`,
    '1.3',
    ['1.3 derived', '1.3 derived'],
  ],
  [
    'clients only',
    `${peers('http')} --listen-client-urls http://127.0.0.1:2379,https://192.0.2.1:2379`,
    { clients: '1.3', members: 'off' },
    ['1.3 derived', 'off derived'],
  ],
  [
    'peers only, since a certificate has no effect on http',
    `${peers('https')} --advertise-client-urls http://192.0.2.1:2379 --cert-file a.pem`,
    { clients: 'off', members: '1.3' },
    ['off derived', '1.3 derived'],
  ],
  [
    'clients whose URL is a variable, beside a local one with http',
    `${peers('https')} --listen-client-urls http://127.0.0.1:2379,$CLIENT_URL --cert-file a.pem`,
    '1.3',
    ['1.3 derived', '1.3 derived'],
  ],
  [
    'neither side, since a variable in a name hides no scheme',
    `${peers('http').replace('a=', '$NAME=')} --peer-cert-file a.pem --listen-client-urls http://0.0.0.0:2379`,
    undefined,
    ['off derived', 'off derived'],
  ],
  ['peers, and assumes it for clients', peers('https'), '1.3', ['1.3 assumed', '1.3 derived']],
  [
    'neither side',
    `${peers('http')} --listen-client-urls http://0.0.0.0:2379`,
    undefined,
    ['off derived', 'off derived'],
  ],
  ['neither side if no source shows it', '--initial-cluster a=$A,b=$B,c=$C', undefined, ['off assumed']],
])('import keeps TLS for %s', (_, flags, written, rows) => {
  const twin = imported({ 'start.sh': command(flags) });
  expect(twin.written.cluster.tls).toEqual(written);
  const ofTls = twin.knowledge.filter(({ setting }) => setting.startsWith('TLS'));
  expect(ofTls.map(({ value, basis }) => `${value} ${basis}`)).toEqual(rows);
  expect(twin.said).not.toContain('not simulated');
});

test("import keeps the clients' TLS from a file of variables", () => {
  const env =
    'ETCD_NAME=a\nETCD_INITIAL_CLUSTER=a=http://192.0.2.1:2380\nETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.1:2379\n';
  expect(imported({ 'etcd.env': env }).scenario.cluster.members[0]!.tls).toEqual({ clients: 1, members: 0 });
});

import { describe, expect, it } from 'vitest';
import { setupsOf } from '../../../src/tools/import/settings/setups.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { imported, importing } from './imported.ts';
import { page } from './pages.ts';

const PAGE = { 'a.txt': page({ member: 'a', fsyncs: 5000 }) };
const LIST = {
  'list.json': JSON.stringify({
    members: [1, 2, 3].map((i) => ({ ID: 160 + i, name: `m${i}`, clientURLs: [`https://[2001:db8::${i}]:2379`] })),
  }),
};
const pod = (image: string, ...command: readonly string[]): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'Pod', spec: { containers: [{ name: 'c', image, command }] } });

function status(columns: string, ...rows: readonly string[]): string {
  const lines = rows.map((row, i) => `| http://192.0.2.${i}:2379 | a${i} | ${row} |\n`);
  return `| ENDPOINT | ID | VERSION | DB SIZE | ${columns} |\n${lines.join('')}`;
}

describe("import's settings report", () => {
  it('lists every setting that affects results, on the terminal and in the file', () => {
    const { knowledge, said, text } = imported(LIST);
    const assumed = knowledge.filter(({ basis }) => basis === 'assumed').map(({ setting }) => setting);
    expect(assumed.join(', ')).toBe(
      'release, patch, topology, RTT, RTT to clients, mean fsync, heartbeat-interval, election-timeout, pre-vote, quota, TLS, peers, database, load',
    );
    for (const where of [said, text])
      expect(where).toMatch(/members +m1, m2, m3 +read +list\.json\n.*release +3\.6 +assumed/);
  });

  it('uses the defaults of the detected release', () => {
    const { known } = imported({ ...LIST, 'etcd.yaml': pod('etcd:3.4.13-0', 'etcd', '--name=m1') });
    expect([known('patch'), known('pre-vote')]).toMatchObject([
      { value: '13', basis: 'read' },
      { value: 'false', basis: 'derived' },
    ]);
    const withFlag = imported({ ...LIST, 'etcd.yaml': pod('etcd:3.4.13-0', 'etcd', '--pre-vote=true') });
    expect(withFlag.known('pre-vote')).toMatchObject({ value: 'true', basis: 'read' });
  });

  it.for([
    [
      'the release',
      { 'etcd.yaml': pod('etcd:3.6.1', 'etcd', '--name=a') },
      'a.txt has 3.5.30, but etcd.yaml has 3.6.1',
    ],
    ['the quota', { 'etcd.env': 'ETCD_QUOTA_BACKEND_BYTES=8000000000\n' }, 'a.txt has 2.1 GB, but etcd.env has 8 GB'],
    [
      'election-timeout',
      { 'old.env': 'ETCD_ELECTION_TIMEOUT=2000\n', 'etcd.yaml': pod('etcd', 'etcd', '--election-timeout=3000') },
      'etcd.yaml has 3s, but old.env has 2s',
    ],
  ] as const)('warns if sources disagree about %s', ([about, files, said]) => {
    expect(imported({ ...PAGE, ...files }).warnings).toEqual([`sources disagree about ${about} of a: ${said}`]);
  });

  it.for([
    ['stacked', 'read', pod('kube-apiserver', 'kube-apiserver', '--etcd-servers=https://127.0.0.1:2379')],
    ['external', 'assumed', 'kube-apiserver --etcd-servers=https://e1:2379,https://e2:2379\n'],
    ['stacked', 'derived', pod('etcd', 'etcd', '--cert-file=/etc/kubernetes/pki/etcd/server.crt')],
    ['stacked', 'derived', 'kind: ClusterConfiguration\n'],
    ['external', 'derived', 'kind: ClusterConfiguration\netcd: { external: { endpoints: [x] } }\n'],
  ])('lists the topology %s as %s', ([value, basis, text]) => {
    expect(imported({ ...LIST, file: text! }).known('topology')).toMatchObject({ value, basis });
  });
});

describe("an API server's --etcd-servers", () => {
  const url = (n: number) => `https://[2001:db8::${n}]:2379`;
  const withFlags = (...flags: string[]) =>
    imported({ ...LIST, file: pod('kube-apiserver', 'kube-apiserver', ...flags) });

  it.for([
    [[2], ['m2']],
    [
      [3, 1],
      ['m3', 'm1'],
    ],
  ])("sets the client's endpoints to the members %j", ([numbers, names]) => {
    const { scenario, known } = withFlags(`--etcd-servers=${(numbers as number[]).map(url)}`);
    expect(scenario.client.endpoints).toEqual(names);
    expect(known('endpoints').basis).toBe('read');
  });

  it("implies a stacked topology if its only endpoint is the API server's own address", () => {
    const { known } = withFlags('--advertise-address=2001:db8::2', `--etcd-servers=${url(2)}`);
    expect(known('topology').value).toBe('stacked');
  });

  it('is assumed to reach all members if its address matches none of them', () => {
    const { known } = withFlags('--etcd-servers=https://etcd.kube-system.svc:2379');
    expect(known('endpoints')).toMatchObject({ value: 'm1, m2, m3', basis: 'assumed' });
  });
});

describe('import warns about conflicting sources', () => {
  it('if a voter in the member list reports that it is a learner', async () => {
    const list = `| ID | STATUS | NAME | PEER ADDRS | CLIENT ADDRS | IS LEARNER |
| a0 | started | m1 | http://192.0.2.0:2380 | http://192.0.2.0:2379 | false |
| a1 | started | m2 | http://192.0.2.1:2380 | http://192.0.2.1:2379 | false |
`;
    const statuses = status('IS LEADER | IS LEARNER', '3.5.9 | 3 MB | true | false', '3.5.9 | 3 MB | false | true');
    const { printed } = await importing({ list, statuses }, '--explain');
    expect(printed).toContain('calls m2 a voter, but m2 calls itself a learner');
    expect(printed).not.toContain('no problem');
  });

  it('if they come from different distributions, such as K3s and kubeadm', async () => {
    const files = {
      'k3s.service': '[Service]\nExecStart=/usr/local/bin/k3s server --cluster-init\n',
      'kubeadm.yaml': 'kind: ClusterConfiguration\netcd: { local: { extraArgs: { election-timeout: "2500" } } }\n',
    };
    const { printed } = await importing({ ...LIST, ...files }, '--no-run');
    expect(printed).toMatch(/the distribution.*K3s or RKE2.*kubeadm/);
    // K3s does not take its flags from kubeadm's file.
    const inputs = Object.entries(files).flatMap(([source, text]) => readText(text, source)!);
    const setups = setupsOf(inputs.filter((input) => input.kind === 'settings'));
    expect(setups.map(({ flags }) => flags.get('election-timeout')?.value)).toEqual([undefined, '2500']);
  });
});

describe('importing an endpoint status', () => {
  it('detects TLS from https endpoints', () => {
    const table = status('ERRORS', '3.5.9 | 3 MB | ', '3.5.9 | 3 MB | ');
    expect(imported({ s: table.replaceAll('http:', 'https:') }).known('TLS').value).toBe('1.3');
    expect(imported({ s: table }).known('TLS').value).toBe('off');
  });

  it('reads the quota on 3.6, and otherwise assumes a quota that fits the database', () => {
    expect(imported({ s: status('QUOTA', '3.6.5 | 3.1 GB | 6.4 GB') }).known('quota')).toMatchObject({
      value: '6.4 GB',
      basis: 'read',
    });
    expect(imported({ s: status('ERRORS', '3.5.9 | 3.1 GB | ') }).known('quota')).toMatchObject({
      value: '8.6 GB',
      basis: 'assumed',
    });
  });

  it('counts a member that did not respond', () => {
    const failed = 'Failed to get the status of endpoint http://192.0.2.9:2379 (context deadline exceeded)\n';
    const { members, warnings } = imported({ s: failed + status('ERRORS', '3.5.9 | 1 MB | ', '3.5.9 | 1 MB | ') });
    expect([members.length, warnings]).toEqual([3, [expect.stringContaining('192.0.2.9:2379 did not respond')]]);
  });
});

describe('--explain without a time span', () => {
  const fsync = 'etcd_disk_wal_fsync_duration_seconds';
  const histogram = `${fsync}_bucket{le="0.032"} 0\n${fsync}_bucket{le="1.024"} 990\n${fsync}_bucket{le="+Inf"} 1000\n${fsync}_sum 60\n${fsync}_count 1000\n`;
  const lat_ns = { min: 1e6, max: 9e8, mean: 3e7, percentile: { '50.000000': 2e7, '99.000000': 2e8 } };

  it.for([
    [status('ERRORS', '3.5.9 | 2.1 GB | memberID:1 alarm:NOSPACE'), /the database is full.* alarm disarm/],
    [histogram, /too slow: an fsync takes 60 ms on average.* 10 of 1,000 fsyncs took over 1 s/],
    [
      JSON.stringify({ 'fio version': 'fio-3.16', jobs: [{ sync: { lat_ns } }] }, null, 1),
      /too slow.* p99 is up to 200 ms/,
    ],
  ] as const)('diagnoses a problem from a single source (case %#)', async ([text, words]) => {
    expect((await importing({ 'some.txt': text }, '--explain')).printed).toMatch(words);
  });
});

describe('a file that only resembles a supported format', () => {
  it.for([
    ['auth: { token: { enabled: true } }\nreplicaCount: 3\n', 'the values of a Helm chart'],
    ['apiVersion: etcd.aenix.io/v1alpha1\nkind: EtcdCluster\nspec: { replicas: 3 }\n', 'resource of an operator'],
    ['from,to,Gbit/s\nm1,m2,25\n', '"Gbit/s", does not name a unit of time'],
    ['from;to;loss_percent\nm1;m2;2\n', 'does not name a unit of time'],
    ['MB/s,m1,m2\nm1,,900\nm2,900,\n', 'does not name a unit of time'],
    ['PASS: Throughput is 150 writes/s\nPASS\n', 'check perf'],
    ['"Time","m1"\n2026-01-01 00:00:00,3\n', 'Grafana'],
  ])('is ignored with a reason: %s', ([text, why]) => {
    expect(readText(text!, 'f')).toEqual([{ kind: 'unused', source: 'f', why: expect.stringContaining(why!) }]);
  });

  it.for([
    'server: { port: 80 }\ntoken: abc\n',
    'data-dir: /var/lib/consul\n',
    'ms,request,member\n1,put,m1\n2,put,m2\n3,get,m1\n',
  ])('is treated as unknown: %s', (text) => {
    expect(readText(text, 'f')).toBeUndefined();
  });
});

describe('importing a scrape', () => {
  const family = (name: string, value: string) => `# HELP ${name} Text.\n# TYPE ${name} gauge\n${name} ${value}\n`;
  const whole = [
    family('etcd_cluster_version', '1'),
    page({ member: 'a', fsyncs: 500 }).replace(/^process.*\n/m, ''),
    family('etcd_mvcc_db_total_size_in_bytes', '1.2345678e+08'),
    family('process_start_time_seconds', '1.7e+09'),
  ].join('');

  it('detects truncation at any position', { tags: 'long' }, () => {
    for (let length = whole.indexOf('\n'); length < whole.length - 1; length++) {
      let said: string;
      try {
        said = imported({ 'a.txt': whole.slice(0, length) }).warnings.join();
      } catch (error) {
        said = String(error);
      }
      expect(said, whole.slice(0, length).slice(-60)).toContain('cut off');
    }
  });

  it('drops a last value that may be truncated if there are no HELP or TYPE lines', () => {
    const { known, warnings } = imported({ 'a.txt': 'etcd_server_has_leader 1\netcd_server_quota_backend_bytes 8.58' });
    expect([known('quota').basis, warnings]).toEqual(['assumed', [expect.stringContaining('is cut off')]]);
  });

  it('finds a single member even if samples precede the first HELP line', () => {
    const lines = PAGE['a.txt'].trim().split('\n');
    expect(imported({ 'a.txt': `${[...lines.slice(-6), ...lines.slice(0, -6)].join('\n')}\n` }).members).toHaveLength(
      1,
    );
  });

  it('passes on the warnings in a Prometheus response', () => {
    const answer = {
      data: { result: [{ metric: { __name__: 'etcd_server_has_leader', instance: 'a:1' }, value: [1, '1'] }] },
    };
    expect(imported({ p: JSON.stringify({ ...answer, warnings: ['partial'] }) }).warnings).toEqual([
      'p: Prometheus warns: partial',
    ]);
  });
});

describe('RTTs of 10 and 80 ms are read from', () => {
  const both = (text: (i: number, ms: number) => string): string => text(2, 10) + text(3, 80);
  const tail = (i: number, ms: number) =>
    `--- m${i} ping statistics ---\nrtt min/avg/max/mdev = 1.0/${ms}.0/99.0/0.1 ms\n`;

  it.for([
    ['two ping summaries', both(tail)],
    [
      'two interleaved pings',
      both((i) => `PING m${i} (192.0.2.${i}) 56(84) bytes of data.\n`) +
        both((i, ms) => `64 bytes from m${i} (192.0.2.${i}): icmp_seq=1 ttl=64 time=${ms}.0 ms\n`),
    ],
    [
      'IPv6 pings on Linux',
      both(
        (i, ms) =>
          `PING 2001:db8::${i}(2001:db8::${i}) 56 data bytes\n64 bytes from 2001:db8::${i}: icmp_seq=1 ttl=64 time=${ms} ms\n`,
      ),
    ],
    [
      'IPv6 pings on BSD',
      both(
        (i, ms) =>
          `PING6(56=40+8+8 bytes) 2001:db8::1 --> 2001:db8::${i}\n16 bytes from 2001:db8::${i}, icmp_seq=0 hlim=64 time=${ms} ms\n`,
      ),
    ],
    [
      'IPv6 pings on Windows',
      both((i, ms) => `Pinging 2001:db8::${i} with 32 bytes of data:\nReply from 2001:db8::${i}: time=${ms}ms\n`),
    ],
    ['mtr with decimal commas', both((i, ms) => `HOST: m1 Loss% Snt Avg\n  1.|-- m${i} 0,0% 10 ${ms - 1},96\n`)],
  ])('%s', ([, text]) => {
    const { knowledge } = imported({ ...LIST, 'm1.txt': text! });
    expect(knowledge.filter(({ setting, basis }) => setting.startsWith('RTT') && basis === 'read')).toMatchObject([
      { setting: 'RTT, m1 to m2', value: '10 ms' },
      { setting: 'RTT, m1 to m3', value: '80 ms' },
    ]);
  });
});

import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { page } from './pages.ts';

const LIST = JSON.stringify({
  members: [1, 2, 3].map((i) => ({ ID: 160 + i, name: `m${i}`, clientURLs: [`https://192.0.2.${i}:2379`] })),
});

/** Imports files together with a list of the members m1, m2 and m3. Returns the link delays and how each file was used. */
function importedWith(files: Readonly<Record<string, string>>) {
  const parsedInputs = Object.entries({ 'list.json': LIST, ...files }).flatMap(([source, text]) => {
    const read = readText(text, source);
    if (read === undefined) throw new Error(`${source} is of no known format`);
    return read;
  });
  const { text, accounts } = importCluster(parsedInputs);
  const links = [...text.matchAll(/from: (\w+), to: (\w+), delay: (\w+(?:\.\w+)?)/g)].map((link) =>
    link.slice(1).join(' '),
  );
  return {
    links: links.filter((_, i) => i % 2 === 0),
    accounts: accounts.slice(1).map(({ source: _, ...told }) => told),
  };
}

const LINUX = `PING m2 (192.0.2.2) 56(84) bytes of data.
64 bytes from m2 (192.0.2.2): icmp_seq=1 ttl=64 time=35.1 ms
64 bytes from m2 (192.0.2.2): icmp_seq=2 ttl=64 time=10.0 ms
64 bytes from m2 (192.0.2.2): icmp_seq=3 ttl=64 time=10.0 ms

--- m2 ping statistics ---
3 packets transmitted, 3 received, 0% packet loss, time 2003ms
rtt min/avg/max/mdev = 10.000/18.366/35.100/11.800 ms
`;
const QUIET = `--- 192.0.2.2 ping statistics ---
10 packets transmitted, 10 packets received, 0.0% packet loss
round-trip min/avg/max/stddev = 9.012/10.000/11.203/0.512 ms
`;
const GERMAN = `
Ping wird ausgeführt für m2 [192.0.2.2] mit 32 Bytes Daten:
Antwort von 192.0.2.2: Bytes=32 Zeit=10ms TTL=64
Antwort von 192.0.2.2: Bytes=32 Zeit=10ms TTL=64

Ping-Statistik für 192.0.2.2:
    Pakete: Gesendet = 2, Empfangen = 2, Verloren = 0
    (0% Verlust),
Ca. Zeitangaben in Millisek.:
    Minimum = 10ms, Maximum = 10ms, Mittelwert = 10ms
`;
const ENGLISH = `Pinging 192.0.2.2 with 32 bytes of data:
Reply from 192.0.2.2: bytes=32 time=10ms TTL=64

Ping statistics for 192.0.2.2:
    Packets: Sent = 1, Received = 1, Lost = 0 (0% loss),
`;
const MTR = `Start: 2026-01-01T00:00:00+0000
HOST: m1                          Loss%   Snt   Last   Avg  Best  Wrst StDev
  1.|-- 192.0.2.254                0.0%    10    0.3   0.3   0.2   0.5   0.1
  2.|-- ???                       100.0    10    0.0   0.0   0.0   0.0   0.0
  3.|-- m2 (192.0.2.2)             0.0%    10   10.1  10.0   9.9  11.0   0.2
`;
const MTR_JSON = JSON.stringify({
  report: {
    mtr: { src: 'm1', dst: 'm2', tests: 10 },
    hubs: [
      { count: 1, host: '192.0.2.254', 'Loss%': 0, Snt: 10, Avg: 0.3 },
      { count: 2, host: '192.0.2.2', 'Loss%': 0, Snt: 10, Avg: 10 },
    ],
  },
});
const MTR_CSV = `Mtr_Version,Start_Time,Status,Host,Hop,Ip,Loss%,Snt, ,Last,Avg,Best,Wrst,StDev,
MTR.0.95,1700000000,OK,m2,1,192.0.2.254,0.00,10,0,0.31,0.30,0.21,0.52,0.10,
MTR.0.95,1700000000,OK,m2,2,192.0.2.2,0.00,10,0,10.12,10.00,9.90,11.01,0.20,
`;

describe('an RTT of 10 ms from m1 to m2', () => {
  test.each([
    ['ping on Linux', 'm1.txt', LINUX],
    ['a ping summary on macOS', 'ping-m1-m2.txt', QUIET],
    ['ping on a German Windows', 'm1-to-m2.txt', GERMAN],
    ['ping on an English Windows', 'from m1.txt', ENGLISH],
    ['ping after a shell prompt', 'x.txt', `root@m1:~# ping -c 3 m2\n${LINUX}root@m1:~# `],
    ['fping', 'm1.log', 'm2 : xmt/rcv/%loss = 10/10/0%, min/avg/max = 9.90/10.0/10.1\n'],
    ['mtr', 'x.txt', MTR],
    ['mtr --json', 'x.json', MTR_JSON],
    ['mtr --csv', 'm1.csv', MTR_CSV],
  ])('is read from %s', (_, source, text) => {
    const { links, accounts } = importedWith({ [source]: text });
    expect(links).toEqual(['m1 m2 5ms']);
    expect(accounts).toEqual([{ told: ['10 ms from m1 to m2 and back'], unused: [] }]);
  });

  test('is attributed to m1 if the same file also has a ping to m3', () => {
    const both = `${LINUX}\n${LINUX.replaceAll('m2', 'm3').replaceAll('2.2', '2.3').replaceAll('10.0 ', '20.0 ')}`;
    expect(importedWith({ 'ping.txt': both }).links).toEqual(['m1 m2 5ms', 'm1 m3 10ms']);
  });
});

test.each([
  [
    'ping.txt',
    LINUX,
    /^ping to m2, since its sender is unknown; name the file after the member that pings, such as m1.txt/,
  ],
  [
    'm1.txt',
    LINUX.replaceAll('m2', 'gateway').replaceAll('192.0.2.2', '192.0.2.254'),
    /^ping to gateway, since no member has that name/,
  ],
  [
    'm1.txt',
    'PING m2 (192.0.2.2) 56(84) bytes of data.\n\n--- m2 ping statistics ---\n3 packets transmitted, 0 received, 100% packet loss, time 2003ms\n',
    /^m1 to m2, since there was no reply/,
  ],
  [
    'm1.txt',
    LINUX.replace('3 received, 0%', '2 received, 33%'),
    /^the loss of 33 % from m1 to m2; if that is usual, add it/,
  ],
])('import explains why it ignores ping data in %s (case %#)', (source, text, why) => {
  expect(importedWith({ [source]: text }).accounts[0]?.unused).toEqual([expect.stringMatching(why)]);
});

const SYNC = {
  min: 500_000,
  max: 16_000_000,
  mean: 1_300_000,
  N: 10_000,
  percentile: { '50.000000': 800_000, '99.000000': 9_000_000 },
};
const FIO_JSON = `m1: (g=0): rw=write, bs=(R) 2300B-2300B, ioengine=sync, iodepth=1
fio-3.36
Starting 1 process
${JSON.stringify({ 'fio version': 'fio-3.36', jobs: [{ jobname: 'm1', sync: { lat_ns: SYNC } }] }, undefined, 2).replace('"fio version":', '"fio version" :')}
`;
const FIO_TEXT = `m1: (groupid=0, jobs=1): err= 0: pid=12: Thu Jan  1 00:00:00 2026
  write: IOPS=700, BW=1572KiB/s (1610kB/s)(22.0MiB/14320msec); 0 zone resets
    clat percentiles (usec):
     |  1.00th=[    4], 50.00th=[   10], 99.00th=[ 1352]
  fsync/fdatasync/sync_file_range:
    sync (usec): min=500, max=16.0k, avg=1300.08, stdev=1084.70
    sync percentiles (usec):
     | 50.00th=[  800],
     | 99.00th=[ 9000]
  cpu          : usr=0.05%, sys=0.32%, ctx=24729, majf=0, minf=15
     issued rwts: total=0,10000,0,10000 short=10000,0,0,0 dropped=0,0,0,0
`;

test.each([
  ['JSON', FIO_JSON],
  ['text', FIO_TEXT],
])("fio's %s output sets the disk of a member that has no metrics", (_, text) => {
  const parsedInputs = [...readText(LIST, 'list.json')!, ...readText(text, 'fio.txt')!];
  const { text: scenario, accounts } = importCluster(parsedInputs);
  const { disk } = parse(scenario).cluster;
  expect(disk.fsync.histogram).toEqual([
    { le: '300us', count: 0 },
    { le: '600us', count: 5000 },
    { le: '8800us', count: 9900 },
    { le: '15800us', count: 10_000 },
  ]);
  expect(accounts[1]).toEqual({ source: 'fio.txt', told: ['the disk of m1'], unused: [] });
});

test('fio output is ignored if it lacks fdatasync, or if fsync metrics are available', () => {
  const [without] = readText(FIO_TEXT.replace(/ {2}fsync.*(?= {2}cpu)/s, ''), 'fio.txt')!;
  expect(without).toMatchObject({ kind: 'unused', why: expect.stringContaining('--fdatasync=1') });
  const own = page({ member: 'a', fsyncs: 500 });
  const { accounts } = importCluster([...readText(own, 'm1.txt')!, ...readText(FIO_TEXT, 'fio.txt')!]);
  expect(accounts[1]?.unused).toEqual(["the disk test of m1, since metrics show how etcd's own fsyncs did"]);
});

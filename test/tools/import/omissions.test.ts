/* Every source either affects the scenario or causes a warning. */

import { expect, test } from 'vitest';
import { meanUs } from '../../../src/engine/index.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { imported } from './imported.ts';

const command = (...names: readonly string[]): string =>
  `etcd --name ${names[0]} --initial-cluster ${names.map((name, i) => `${name}=http://192.0.2.${i + 1}:2380`)}`;
const ETCD = command('cp1.example.org', 'cp2.example.org', 'cp10.example.org');

const fio = (ms: number, job = 'test'): string => `${job}: (groupid=0, jobs=1): err= 0: pid=1
  fsync/fdatasync/sync_file_range:
    sync (usec): min=${ms * 1000}, max=${ms * 1000 + 200}, avg=${ms * 1000 + 100}.00, stdev=30.00
    sync percentiles (usec):
     | 50.00th=[${ms * 1000 + 100}]
  cpu          : usr=0.10%, sys=1.00%
`;

function disksFrom(files: Record<string, string>, isAnonymous = false) {
  const { scenario, warnings } = imported({ 'etcd.txt': ETCD, ...files }, { isAnonymous });
  const ms = Object.fromEntries(
    scenario.cluster.members.map(({ name, disk }) => [name.split('.')[0], Math.round(meanUs(disk.fsync) / 1000)]),
  );
  return { ms, warnings };
}

test.each([
  ['*.txt', 'test'],
  ['fio_*-after.log', 'test'],
  ['*.example.org.txt', 'test'],
  ['*/fio.txt', 'test'],
  ['*.txt', 'cp1'],
])('`import` assigns each fio result to the right member (file pattern `%s`, job name `%s`)', (pattern, job) => {
  const ms = { cp1: 2, cp2: 3, cp10: 40 };
  const files = Object.fromEntries(
    Object.entries(ms).map(([name, each]) => [pattern.replace('*', name), fio(each, job)]),
  );
  expect(disksFrom(files)).toEqual({ ms, warnings: [] });
  expect(new Set(Object.values(disksFrom(files, true).ms))).toEqual(new Set([2, 3, 40]));
});

test('a fio result is not assigned to the only scraped member just because they share a folder', () => {
  const members = ['a', 'b', 'c'].map((name, i) => ({ ID: i + 1, name, peerURLs: [`http://192.0.2.${i + 1}:2380`] }));
  const { ms } = disksFrom({
    'etcd.txt': JSON.stringify({ header: {}, members }),
    'dump/a.prom': 'etcd_server_has_leader 1\netcd_server_id{server_id="1"} 1\n',
    'dump/fio-a.txt': fio(2),
    'dump/fio.txt': fio(40),
  });
  expect(ms).toEqual({ a: 2, b: 40, c: 40 });
});

test('`import` uses the slowest of several fio results, and warns about the others', () => {
  const { ms, warnings } = disksFrom({ 'a.txt': fio(2), 'b.txt': fio(40), 'cp1-a.txt': fio(3), 'cp1-b.txt': fio(5) });
  expect(ms).toEqual({ cp1: 5, cp2: 40, cp10: 40 });
  expect(warnings.map((each) => each.split(':')[0])).toEqual(['a.txt', 'cp1-a.txt']);
});

test.each([
  ['--unsafe-no-fsync --wal-dir /wal --experimental-compaction-batch-limit=10', 3],
  ['--unsafe-no-fsync=false --data-dir /data --compaction-batch-limit=1000', 0],
])('importing %s gives %i warnings about flags that are not simulated', (flags, count) => {
  const { warnings } = imported({ 'etcd.txt': `${ETCD} ${flags}` });
  expect(warnings.filter((each) => each.includes('is not simulated'))).toHaveLength(count);
});

test.each([
  'from,to,rtt ms\nWashington DC,São Paulo,"1,200.25"',
  'washington-dc;saopaulo;1.200,25',
  'washington-dc;saopaulo;1 200,25 ms',
  'RTT in ms,Washington DC,Sao Paulo\nWashington DC,,"1,200.25"\nSao Paulo,"1,200.25",\nMeasured by hand,last week',
  '| | **Washington DC** | **Sao Paulo** |\n|---|---|---|\n| **Washington DC** | - | 1,200.25 |\n| **Sao Paulo** | **1,200.25** | - |',
])('`import` reads place names and thousands separators in the RTT table %j', (table) => {
  const { scenario, warnings } = imported({ 'etcd.txt': command('washington-dc', 'saopaulo'), 'rtt.csv': table });
  expect(readText(table, 'rtt.csv')![0]).toMatchObject({ us: 1_200_250 });
  expect(scenario.network.config.links['washington-dc->saopaulo']!.delayUs / 1e6).toBeCloseTo(0.6, 2);
  expect(warnings).toEqual([]);
});

test.each([
  'member,site,m1,m2,m3\nm1,New York,-,10,25\nm2,San Jose,10,-,30\nm3,Hong Kong,25,30,-',
  'link,from,to,rtt\nBerlin to Paris,m1,m2,10\nBerlin to Rome,m1,m3,25\nParis to Rome,m2,m3,30',
  'from,to,link,rtt\nm1,m2,Berlin to Paris,10\nm1,m3,Berlin to Rome,25\nm2,m3,Paris to Rome,30',
])('labels are not mistaken for members in the RTT table %j', (table) => {
  expect(readText(table, 'rtt.csv')).toContainEqual(expect.objectContaining({ from: 'm2', to: 'm3', us: 30_000 }));
});

test('an RTT table is rejected if a comma could be a thousands or a decimal separator', () => {
  expect(() => readText('a;b;1,200\na;c;10.5', 'rtt.csv')).toThrow('expected one decimal sign');
});

test("an RTT table's first row is not mistaken for a title if it has an invalid name", () => {
  expect(() => readText('from,to,rtt\n<b>a</b>,b,20\na,c,10\nb,c,10', 'rtt.csv')).toThrow(
    'rtt.csv:2: expected two members',
  );
});

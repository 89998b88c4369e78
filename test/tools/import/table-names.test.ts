import { expect, test } from 'vitest';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { page } from './pages.ts';

const members = ['a', 'b'].flatMap((member) => readText(page({ member, fsyncs: 500 }), `metrics/m${member}-end.txt`)!);
const withTable = (text: string) => importCluster([...members, ...readText(text, 'rtt.csv')!]);

test.each([
  ['names', 'ma-end,mb-end,50ms'],
  ['name prefixes', 'ma,mb,50ms'],
  ['host names', 'MA-end.example.org,mb-end.example.org,50ms'],
])('an RTT table can identify members by %s', (_, text) => {
  const { text: scenario, warnings } = withTable(text);
  expect(scenario).toContain('{ from: ma-end, to: mb-end, delay: 25ms }');
  expect(warnings).toEqual([]);
});

test('an RTT table that names no member is rejected', () => {
  expect(() => withTable('etcd-1,etcd-2,50ms')).toThrow('rtt.csv names etcd-1, etcd-2; the members are ma-end, mb-end');
  expect(() => withTable('192.0.2.1,192.0.2.2,50ms')).toThrow('rtt.csv names 192.0.2.1, 192.0.2.2');
});

test('unknown names in an RTT table are ignored with a warning', () => {
  const { text, warnings } = withTable('ma,mb,50ms\nma,client,5ms');
  expect(text).toContain('delay: 25ms');
  expect(warnings).toEqual(['left out client of rtt.csv; the members are ma-end, mb-end']);
});

test('the request rate is marked as assumed if a scrape has no time information', () => {
  const untimed = page({ member: 'a', puts: 500 }).replace(/^(process_start|go_memstats_last).*\n/gm, '');
  const { text } = importCluster(readText(untimed, 'm1.txt')!);
  expect(text).toContain('rate: 10/s # assumed: no source says how long requests were counted');
});

import { expect, test } from 'vitest';
import { readExposition } from '../../../src/tools/import/exposition.ts';
import { scrapeFormat } from '../../../src/tools/import/formats/scrape.ts';
import type { MemberScrape } from '../../../src/tools/import/parsed-input.ts';

test.each([
  ['x_total 5', 5],
  ['x_total 5 1700000000000', 5],
  ['x_total{a="}{ # \\" 7"} 5', 5],
  ['x_total{a="b"} 5 # {trace_id="c"} 0.067', 5],
  ['x_total{a="b"} 5 1700000000.5 # {trace_id="c"} 0.067 1700000000.1', 5],
  ['x_total{a="b"', undefined],
])('readExposition reads the line %s as %s', (line, value) => {
  expect(readExposition(line).value('x_total')).toBe(value);
});

test.each([
  '  0     0    0     0    0     0      0      0 --:--:-- --:--:-- --:--:--     0',
  '100  171k    0  171k    0     0  20.9M      0 --:--:-- --:--:-- --:--:-- 1205k',
  '\r  0     0    0     0    0     0      0      0 --:--:-- --:--:-- --:--:--     0\r100 65536 0 65536 0 0 64000 0 --:--:--  0:00:01 --:--:-- 64000',
])("a pasted scrape keeps the line that follows curl's progress meter %j", (meter) => {
  const name = 'etcd_disk_wal_fsync_duration_seconds_bucket';
  const buckets = `${name}{le="0.001"} 700\n${name}{le="+Inf"} 900\n`;
  const pasted = `  % Total    % Received % Xferd  Average Speed   Time    Time     Time  Current\n${meter}${buckets}`;
  const [scrape] = scrapeFormat.read(pasted, 'm1.txt') as readonly MemberScrape[];
  expect(scrape!.samples.value(name, { le: '0.001' })).toBe(700);
});

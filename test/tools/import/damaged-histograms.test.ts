/* Scrapes whose lines were repeated, edited or filtered give the clean file's scenario, or a message that names the cause. */

import { expect, test } from 'vitest';
import { signsWithoutTime } from '../../../src/tools/import/explain/signs.ts';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { intervalsIn } from '../../../src/tools/import/recorded.ts';
import { FSYNC } from '../../../src/tools/import/samples.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { page } from './pages.ts';

const imported = (...texts: readonly string[]) =>
  importCluster(texts.flatMap((text) => readText(text, 'm1.txt') ?? []));

const CLEAN = page({ member: 'a', fsyncs: 500, puts: 900 });

const WITHOUT_HEADINGS = CLEAN.replace(/^#.*\n/gm, '');

test.each([
  ['a scrape', CLEAN],
  ['a scrape without headings', WITHOUT_HEADINGS],
  ['a scrape of /federate', WITHOUT_HEADINGS.replace(/^(\w+)(?:\{(.*)\})? /gm, '$1{instance="m1:2381",$2} ')],
])('lines of %s that were copied twice count once', (_, clean) => {
  const lines = clean.trimEnd().split('\n');
  const { text } = imported(clean);
  expect(text).toContain('500 fsyncs, 1.5 ms on average');
  for (const count of [1, 5]) {
    for (const i of lines.keys()) {
      const copied = lines.toSpliced(i, 0, ...lines.slice(i, i + count));
      expect(imported(`${copied.join('\n')}\n`).text, lines[i]).toBe(text);
    }
  }
});

test('a scrape with some of its own lines appended gives the same scenario', () => {
  expect(imported(`${CLEAN}$ grep sum m1.txt\n${FSYNC}_sum 0.75\n`).text).toBe(imported(CLEAN).text);
});

test('a scrape with two values of a series is refused', () => {
  expect(() => imported(`${CLEAN}${FSYNC}_count 900\n`)).toThrow(`m1.txt: one scrape has two values of ${FSYNC}_count`);
});

test('a damaged histogram that no disk is derived from does no harm', () => {
  const name = 'etcd_debugging_disk_backend_commit_spill_duration_seconds_bucket';
  expect(imported(`${CLEAN}${name}{le="0.001"} 9\n${name}{le="+Inf"} 8\n`).text).toBe(imported(CLEAN).text);
});

test.each(['0.002', '+Inf'])('a pair of scrapes is refused if the earlier lacks the bucket %s', (bound) => {
  const earlier = CLEAN.replace(`${FSYNC}_bucket{le="${bound}"} 500\n`, '');
  expect(() => imported(earlier, page({ member: 'a', fsyncs: 900 }))).toThrow(`the histogram ${FSYNC} is damaged`);
});

test.each([
  ['a count that falls', '{le="0.004"} 500', '{le="0.004"} 50'],
  ['a negative count', '{le="0.001"} 0', '{le="0.001"} -1'],
  ['a bound that is no number', 'le="0.002"', 'le="x"'],
  ['a negative bound', 'le="0.001"', 'le="-1"'],
])('a histogram with %s is refused', (_, clean, edited) => {
  expect(() => imported(CLEAN.replace(clean, edited))).toThrow(`m1.txt: the histogram ${FSYNC} is damaged`);
});

const BOUNDS = ['0.001', '0.002', '+Inf'];

/** A scrape that was filtered, so that it lacks the start time of its process. */
const filtered = (counts: readonly number[]): string =>
  [
    'etcd_server_id{server_id="a1"} 1',
    ...counts.map((count, i) => `${FSYNC}_bucket{le="${BOUNDS[i]}"} ${count}`),
    '',
  ].join('\n');

test.each([
  ['all buckets have grown', [400, 900, 1000], [100, 500, 500]],
  ['a bucket has lost values, as after a restart', [900, 950, 1000], [900, 950, 1000]],
])('of two filtered scrapes in which %s, the right fsyncs count', (_, later, counted) => {
  const [member] = imported(filtered(later), filtered([300, 400, 500])).members;
  expect(member!.gained.histogram(FSYNC).map(({ cumulativeCount }) => cumulativeCount)).toEqual(counted);
});

test("a history skips a restart after which the fsyncs' count is already higher than before", () => {
  const series = (name: string, labels: object, counts: readonly number[]) => ({
    metric: { __name__: `${FSYNC}_${name}`, ...labels },
    values: counts.map((count, i) => [60 * i, count] as const),
  });
  const intervals = intervalsIn([
    series('bucket', { le: '0.001' }, [400, 100, 150]),
    series('bucket', { le: '+Inf' }, [500, 600, 700]),
    series('count', {}, [500, 600, 700]),
  ]);
  expect(intervals.map(({ gained }) => gained.value(`${FSYNC}_bucket`, { le: '0.001' }))).toEqual([50]);
});

test('a histogram of which only +Inf is left says as little about the disk as none', () => {
  const onlyInfinite = imported(CLEAN.replace(/^.*le="0.*\n/gm, ''));
  expect(onlyInfinite.knowledge).toEqual(imported(CLEAN.replace(/^.*le=.*\n/gm, '')).knowledge);
  expect(
    signsWithoutTime(
      imported(`etcd_server_id{server_id="a1"} 1\netcd_server_has_leader 1\n${FSYNC}_bucket{le="+Inf"} 500\n`).members,
      [],
    ),
  ).toEqual([]);
  expect(onlyInfinite.knowledge).not.toEqual(imported(CLEAN).knowledge);
});

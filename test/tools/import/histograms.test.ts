/* Imports of fsync histograms alone, without the member's id: their unbounded bucket, and whose they are. */

import { describe, expect, test } from 'vitest';
import { meanUs, Streams, sampler } from '../../../src/engine/index.ts';
import { imported, importing } from './imported.ts';

const FSYNC = 'etcd_disk_wal_fsync_duration_seconds';

/** etcd's buckets, from 1 ms to 8.192 s and +Inf. `counts` are cumulative; the last one is repeated up to the end. */
function histogram(counts: readonly number[], { sumSec = 0, labels = '' } = {}): string {
  const lines = Array.from({ length: 15 }, (_, i) => {
    return `${FSYNC}_bucket{${labels}le="${i === 14 ? '+Inf' : 2 ** i / 1000}"} ${counts[i] ?? counts.at(-1)}\n`;
  });
  return lines.join('') + (sumSec ? `${FSYNC}_sum ${sumSec}\n${FSYNC}_count ${counts.at(-1)}\n` : '');
}

const meansMs = ({ scenario }: ReturnType<typeof imported>) =>
  Object.fromEntries(
    scenario.cluster.members.map(({ name, disk }) => [name, (meanUs(disk.fsync) + disk.syncUs) / 1000]),
  );

describe('a healthy disk with one fsync of 4 to 8 s, and four of over 8 s', () => {
  const counts = [0, 1200, 5000, 5900, 5990, ...Array(8).fill(6000), 6001, 6005];

  test.each([71.2, 500])('has the measured mean if the fsyncs took %d s in all', (sumSec) => {
    const { m1 } = meansMs(imported({ 'm1.txt': histogram(counts, { sumSec }) }));
    expect(m1! / ((1000 * sumSec) / 6005)).toBeCloseTo(1, 1);
  });

  test.each([71.2, 0])('never stalls for ten minutes, with the sum %d', (sumSec) => {
    const { fsync } = imported({ 'm1.txt': histogram(counts, { sumSec }) }).scenario.cluster.members[0]!.disk;
    const next = sampler(fsync, new Streams('1').stream('fsync'));
    const stalls = Array.from({ length: 300_000 }, next).filter((us) => us > 8.19e6);
    expect(stalls.length).toBeGreaterThan(150);
    expect(Math.max(...stalls)).toBeLessThan(600e6);
  });
});

const NAMES = ['kv-0', 'kv-1', 'kv-2'];
const listOf = (names: readonly string[]) =>
  names
    .map(
      (name, i) =>
        `a1b2c3d4e5f6071${i}, started, ${name}, http://192.0.2.${i + 1}:2380, http://192.0.2.${i + 1}:2379, false\n`,
    )
    .join('');
const ROSTERS = {
  'a member list': { 'members.txt': listOf(NAMES) },
  '--initial-cluster': {
    'start.sh': `etcd --initial-cluster ${NAMES.map((name, i) => `${name}=http://192.0.2.${i + 1}:2380`)}\n`,
  },
};
/** All fsyncs of disk i take between 2^i and 2^(i + 1) ms. */
const disk = (i: number, labels = '') => histogram([...Array(i + 1).fill(0), 1000], { labels });
const bucketsOf = (cluster: ReturnType<typeof imported>) =>
  Object.entries(meansMs(cluster)).map(([name, ms]) => `${name} ${Math.floor(Math.log2(ms))}`);

describe.each(Object.entries(ROSTERS))('beside %s', (_, roster) => {
  test.each(['kv-#.txt', 'fsync-kv-#.prom', 'dump/kv-#/metrics.txt', '192.0.2.+.txt'])(
    'histograms named %s belong to the three members',
    (pattern) => {
      const files = [0, 1, 2].map((i) => [pattern.replace('#', `${i}`).replace('+', `${i + 1}`), disk(i)]);
      const cluster = imported({ ...roster, ...Object.fromEntries(files) });
      expect(bucketsOf(cluster)).toEqual(['kv-0 0', 'kv-1 1', 'kv-2 2']);
      expect(cluster.accounts.flatMap(({ unused }) => unused)).toEqual([]);
    },
  );

  test('a histogram that names no member gives its disk to the members without one', () => {
    const cluster = imported({ ...roster, 'kv-1.txt': disk(1), 'fsync.txt': disk(4) });
    expect(bucketsOf(cluster)).toEqual(['kv-0 4', 'kv-1 1', 'kv-2 4']);
    expect(cluster.said.replace(/\s+/g, ' ')).toMatch(
      /fsync\.txt the disk of members without metrics not used: .*kv-0\.txt/,
    );
  });

  test('of several such histograms the slowest counts, and a warning names the others', () => {
    const cluster = imported({ ...roster, 'a.txt': disk(1), 'b.txt': disk(3), 'c.txt': disk(2) });
    expect(bucketsOf(cluster)).toEqual(['kv-0 3', 'kv-1 3', 'kv-2 3']);
    expect(cluster.warnings.map((warning) => warning.split(':')[0])).toEqual(['a.txt', 'c.txt']);
  });

  test('a histogram of an unknown instance adds no voter', () => {
    const cluster = imported({ ...roster, 'query.txt': disk(2, 'instance="198.51.100.9:2381",') });
    expect(bucketsOf(cluster)).toEqual(['kv-0 2', 'kv-1 2', 'kv-2 2']);
  });
});

test("a histogram does not pass for a second scrape of a member's whole metrics", () => {
  const whole = `etcd_server_id{server_id="a1b2c3d4e5f60710"} 1\n${disk(1)}`;
  const { members } = imported({ 'members.txt': listOf(NAMES), 'whole.txt': whole, 'kv-0.txt': disk(3) });
  expect(members.map(({ scrapes }) => scrapes.map(({ source }) => source))).toEqual([['whole.txt'], [], []]);
});

test('neither a histogram nor logs add to a list of one member', () => {
  const log = (second: number) =>
    `2027-01-05 04:47:${second}.000000 W | wal: sync duration of 3.2s, expected less than 1s\n`;
  const files = { 'members.txt': listOf(['only']), 'fsync.txt': disk(2), 'only.log': log(10), 'other.log': log(20) };
  expect(bucketsOf(imported(files))).toEqual(['only 2']);
});

test('without any list, each histogram is a member', () => {
  expect(bucketsOf(imported({ 'a.txt': disk(0), 'b.txt': disk(1), 'c.txt': disk(2) }))).toEqual(['a 0', 'b 1', 'c 2']);
});

test('--explain judges the disk in a histogram that names no member', async () => {
  const { printed } = await importing({ 'members.txt': listOf(NAMES), 'fsync.txt': disk(6) }, '--explain');
  expect(printed).toContain('The disk in fsync.txt is too slow');
});

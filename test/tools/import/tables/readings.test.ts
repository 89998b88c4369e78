/* Tables of delays that allow more than one reading. Unless a test says otherwise, their author means RTTs of 30, 50 and 40 ms. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readFiles } from '../../../../src/tools/import/sources/files.ts';
import { emptyFolder } from '../../../cli/invoke.ts';
import { importing } from '../imported.ts';
import { importTable, memberList } from './cluster.ts';

const RTTS = [30, 50, 40];
/** What a number is multiplied by if it is written in another unit than ms, or as a one-way delay. */
const [NS, US, MS, S, HALF] = [1e6, 1000, 1, 0.001, 0.5];

function pairs(above: string, factor = MS, separator = ','): string {
  const rows = ['m1 m2', 'm1 m3', 'm2 m3'].map((ends, i) => `${ends} ${RTTS[i]! * factor}`.replaceAll(' ', separator));
  return `${above}\n${rows.join('\n')}\n`;
}

function matrix(corner: string, factor = MS): string {
  const [a, b, c] = RTTS.map((ms) => ms * factor);
  return `${corner},m1,m2,m3\nm1,-,${a},${b}\nm2,${a},-,${c}\nm3,${b},${c},-\n`;
}

describe('the unit and the direction of a table', () => {
  test.each([
    // Units in a column's name.
    ['from,to,p50 us', US],
    ['from,to,min µs', US],
    ['FROM,TO,RTT_US', US],
    ['from,to,rttUs', US],
    ['from,to,rtt_us_p50', US],
    ['from,to,rtt_seconds', S],
    ['from,to,seconds', S],
    ['from,to,latency_ns', NS],
    ['from,to,Latency (microseconds)', US],
    ['from,to,RTT (mSec)', MS],
    ['from,to,avgmSec', MS],
    ['from,to,Latency (uSec)', US],
    ['from,to,rttUSec', US],
    ['from,to,LatencyInSec', S],
    ['from,to,LatencyMilliSeconds', MS],
    ['from,to,rtt_micro_seconds', US],
    // Units in a title or a comment.
    ['Latency in mSec', MS],
    ['Ping 2026-01-03, usec\nfrom,to,avg', US],
    ['# times in seconds', S],
    ['RTTs µs', US],
    ['Latencies usec', US],
    ['Peer latencies - µs', US],
    ['RTT in us', US],
    ['RTT in µs,,', US],
    ['Round trips, in µs', US],
    ['Round-trip times in seconds', S],
    ['RTT between our US sites in µs', US],
    ['RTT from us to the other sites in ms', MS],
    ['Interval in s, RTT in µs\nfrom,to,value', US],
    ['# from,to,rtt_us', US],
    ['# src,dst,seconds', S],
    ['# RTT in microseconds', US],
    ['# all values in µs', US],
    ['# between the members [ns]', NS],
    ['# between the members (p50, microseconds)', US],
    ['RTT/sec', S],
    ['from,to,duration/s', S],
    ['from,to,t/s', S],
    // Words that only look like units.
    ['Latency (60-sec average)', MS],
    ['# Ping (1 probe/sec)', MS],
    ['Ping (1 probe/sec)', MS],
    ['Ping (one probe every sec)', MS],
    ['Ping RTT (microsecond precision)', MS],
    ['from,to,30-sec avg (ms)', MS],
    ['RTT between our US sites', MS],
    ['Latency in US regions', MS],
    ['Ping averages over 60 s', MS],
    ['Pinged for 30 seconds', MS],
    ['Ping, second run', MS],
    ['Sites: eu, us', MS],
    ['from,to,rtt_us_east', MS],
    ['from,to,mean of ten seconds', MS],
    ['# regions: eu, us', MS],
    ['# regions (eu, us)', MS],
    ['# latency in us-east-1', MS],
    ['# latency in us regions', MS],
    ['# kubectl exec, ns: kube-system', MS],
    ['# interval in seconds: 5', MS],
    ['# ping interval (seconds): 5', MS],
    ['# test length (s): 60', MS],
    // Directions.
    ['from,to,one-way delay (ms)', HALF],
    ['from,to,one_way_us', HALF * US],
    ['from,to,oneWayLatencyMs', HALF],
    ['from,to,latency (one way)', HALF],
    ['One-way latencies', HALF],
    ['One-way delay (half the RTT)', HALF],
    ['One-way delays, not round trips', HALF],
    ['One-way delays; double them for the RTT', HALF],
    ['Round trips, not one-way delays', MS],
    ['RTT (twice the one-way delay)', MS],
    ['# ping results; halve them for the one-way delay', MS],
  ])('are read without a warning below %j', (above, factor) => {
    expect(importTable(pairs(above, factor))).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test.each([
    ['a corner', matrix('one-way delay (µs)', HALF * US)],
    ['a title above a matrix', `One-way delays in seconds\n${matrix('', HALF * S)}`],
    ['a title with a date', `Peer RTT, January 2026, µs\n${matrix('', US)}`],
    ['a heading with a count', pairs('from;to;RTT (avg of 100, µs)', US, ';')],
    ['a title above space-separated pairs', pairs('One-way delay (ms)', HALF, ' ')],
    ['a title whose third word is US', pairs('RTT between US sites', MS, ' ')],
    ['only the column that is read', 'from,to,one_way_us,rtt\nm1,m2,15000,30\nm1,m3,25000,50\nm2,m3,20000,40'],
  ])('are read from %s', (_, table) => {
    expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test.each([
    ['Measured one way only (links are symmetric)', MS, /^rtt.csv:1: "Measured one way .* read as RTTs/],
    ['# one-way delays', MS, /^rtt.csv:1: "# one-way delays" .* read as RTTs/],
    ['One-way delays\nfrom,to,rtt', MS, /^rtt.csv:1: "One-way delays" .* read as RTTs/],
    ['RTT\nfrom,to,one-way delay', HALF, /^rtt.csv:1: "RTT" .* read as one-way delays/],
    ['RTT in ms\nfrom,to,rtt_us', US, /^rtt.csv:1: "RTT in ms" mentions ms, but .* read in µs/],
    ['Ping with 15 ms one-way delay injected', MS, /may mean one-way delays, but .* read as RTTs/],
    ['Ping times (one-way delay is half)', MS, /may mean one-way delays, but .* read as RTTs/],
    ['One-way delay test\nfrom,to,ping (ms)', MS, /may mean one-way delays, but .* read as RTTs/],
    ['With a one-way delay of 15ms', MS, /may mean one-way delays, but .* read as RTTs/],
    ['After adding one-way delay', MS, /may mean one-way delays, but .* read as RTTs/],
    ['Latencies (one-way delay is half)', MS, /may mean one-way delays, but .* read as RTTs/],
    ['# source: Prometheus (etcd_network_peer_round_trip_time_seconds)', MS, /mentions seconds, but .* read in ms/],
    ['Latency (taken seconds after the restart)', MS, /mentions seconds, but .* read in ms/],
    ['# we count microseconds', MS, /mentions µs, but .* read in ms/],
    ['# etcd_network_peer_round_trip_time_seconds * 1000', MS, /mentions seconds, but .* read in ms/],
    ['# RTT in seconds, converted to ms', MS, /mentions seconds, but .* read in ms/],
    ['# RTT between regions (us)', MS, /mentions µs, but .* read in ms/],
    ['# prod cluster (us)', MS, /mentions µs, but .* read in ms/],
    ['# time in seconds since the start', MS, /mentions seconds, but .* read in ms/],
    ['Latency after setting the netem one-way delay', MS, /may mean one-way delays, but .* read as RTTs/],
    ['Latency (US)', MS, /mentions µs, but .* read in ms/],
    ['Between us and them', US, /read in µs because of "Between us and them"/],
  ])('cause a warning if the evidence in %j is unclear', (above, factor, warning) => {
    expect(importTable(pairs(above, factor))).toMatchObject({
      rttsMs: RTTS,
      warnings: [expect.stringMatching(warning)],
    });
  });

  test('cause a warning if a remark below the table contradicts them', () => {
    const { rttsMs, warnings } = importTable(`${matrix('')}\nAll values are one-way delays in µs\n`);
    expect(rttsMs).toEqual(RTTS);
    expect(warnings).toEqual([expect.stringMatching(/:6: .* µs/), expect.stringMatching(/:6: .* one-way/)]);
  });

  test.each([
    [US, 'the median RTT is 40 s'],
    [S, 'the median RTT is 40 µs'],
  ])('cause a warning if a missing unit makes the RTTs %d times as long', (factor, words) => {
    expect(importTable(pairs('', factor)).warnings).toEqual([expect.stringContaining(words)]);
  });

  test('cause no warning if the heading names the unit of the short RTTs in one rack', () => {
    expect(importTable(pairs('from,to,rtt_us', 2)).warnings).toEqual([]);
  });

  test.each([
    [
      '# ping time (s): 60\nfrom,to,avg',
      MS,
      'is 40 s; check that the numbers are in seconds, as "# ping time (s): 60" says',
    ],
    ['from,to,rtt_us', 0.1, 'is 4 µs; check that the numbers are in µs, as "rtt_us" says'],
    ['RTT in ms\nfrom,to,rtt_us', US, 'are read in µs, as the heading "rtt_us" says'],
  ])('cause a warning that quotes the unit in %j instead of asking for one', (above, factor, words) => {
    expect(importTable(pairs(above, factor)).warnings).toEqual([expect.stringContaining(words)]);
  });

  test('one-way delays in both directions add up to the RTT', () => {
    const table = 'one-way delay,m1,m2,m3\nm1,-,5,25\nm2,25,-,17\nm3,,23,-';
    expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });
});

test.each([
  [pairs(''), 'three values in ms (assumed), read as RTTs (assumed) and not doubled'],
  [pairs('from,to,rtt'), 'three values in ms (assumed), read as RTTs and not doubled'],
  [pairs('from,to,seconds', S), 'three values in seconds, read as RTTs (assumed) and not doubled'],
  [pairs('from,to,one_way_us', US), 'three values in µs, read as one-way delays and doubled'],
  [matrix('one-way ms'), 'six values in ms, read as one-way delays and added for both directions'],
  ['m1,m2,30ms\nm1,m3,900us', 'two values in ms and µs, read as RTTs (assumed) and not doubled'],
  ['m1,m2,30\nm1,m3,900us', 'two values in ms (assumed) and µs, read as RTTs (assumed) and not doubled'],
  ['RTT\nm1,m2,3ms\nm1,m2,4ms', 'two values in ms, read as RTTs and not doubled; the median of repeated rows'],
  [
    'RTT\nM1,192.0.2.2,3ms\nM1,m3-eth0,4ms',
    'two values in ms, read as RTTs and not doubled; row 192.0.2.2 for m2, row m3-eth0 for m3',
  ],
])('import says how it read %j', (table, reading) => {
  expect(importTable(table).reading).toBe(reading);
});

test('the command prints how it read a table', async () => {
  const files = { 'members.txt': memberList(['m1', 'm2', 'm3']), 'rtt.csv': pairs('One-way delays', HALF) };
  const { printed } = await importing(files, '--no-run');
  expect(printed).toContain('rtt.csv three values in ms (assumed), read as one-way delays and doubled');
});

describe('among rows with similar names', () => {
  const REGIONS = `ms,Central US,East US,East US 2,West US,West US 3
Central US,,26,30,52,40
East US,26,,8,72,58
East US 2,30,8,,68,50
West US,52,72,68,,20
West US 3,40,58,50,20,`;

  test.each([
    ['east-us-2', 'central-us', 'west-us-3'],
    ['eastus2', 'centralus', 'westus3'],
    ['east-us-2-etcd', 'central-us-etcd', 'west-us-3-etcd'],
    ['east-us-2.example.org', 'central-us.example.org', 'west-us-3.example.org'],
  ])('%s gets the closest', (...names) => {
    const { rttsMs, warnings } = importTable(REGIONS, names);
    expect(rttsMs).toEqual(RTTS);
    expect(warnings).toEqual([expect.stringContaining('left out East-US, West-US of rtt.csv')]);
  });

  test('the header may be in capitals', () => {
    const table = REGIONS.replace(/^.*/, (header) => header.toUpperCase());
    expect(importTable(table, ['east-us-2', 'central-us', 'west-us-3']).rttsMs).toEqual(RTTS);
  });

  test('a member does not get a row whose name extends its own', () => {
    expect(importTable(`m1-old,m2,99${pairs('')}`).rttsMs).toEqual(RTTS);
  });

  test.each([
    ['with and without its domain', 'm1,m2,30\nm1.example.org,m3,50\nm2,m3,40'],
    ['by a prefix and by its address', 'm1-eth0,m2,30\nm3,192.0.2.1,50\nm2,m3,40'],
    [
      'twice in a self-ping',
      'm1,m1.example.org,0.05\nm1,m2.example.org,30\nm1,m3.example.org,50\nm3,m2.example.org,40\nm2,m2.example.org,0.05',
    ],
    [
      'differently in each column',
      'm1,m2-peer,30\nm2,m1-peer,30\nm1,m3-peer,50\nm3,m1-peer,50\nm2,m3-peer,40\nm3,m2-peer,40',
    ],
  ])('a table may name one member %s', (_, table) => {
    expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test('a member keeps its rows if the targets are numbered pods', () => {
    const table = 'etcd-a,etcd-b-0,30\netcd-a,etcd-c-0,50\netcd-b,etcd-c-0,40';
    expect(importTable(table, ['etcd-a', 'etcd-b', 'etcd-c']).rttsMs).toEqual(RTTS);
  });

  test.each([
    [0.45, RTTS],
    [0.45, [1.6, 2.4, 2]],
    [1, [6, 9, 8]],
  ])('a ping of %d ms to itself does not split a member in two, beside RTTs of %j ms', (selfMs, rttsMs) => {
    const selfPings = ['m1', 'm2', 'm3'].map((name) => `${name},${name}-peer,${selfMs}`);
    const others = ['m1,m2-peer', 'm1,m3-peer', 'm2,m3-peer'].map((ends, i) => `${ends},${rttsMs[i]}`);
    expect(importTable([...others, ...selfPings].join('\n')).rttsMs).toEqual(rttsMs);
  });

  test('a member keeps its rows if it pings its own address', () => {
    const names = ['m1.example.org', 'm2.example.org', 'm3.example.org'];
    expect(importTable(pairs('m1,192.0.2.1,0.05'), names)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test('a looser name counts, with a warning, for the pairs that the closer name lacks', () => {
    expect(importTable('m1-eth0,m2,99\nm1-eth0,m3,50\nm1,m2,30\nm2,m3,40')).toMatchObject({
      rttsMs: RTTS,
      warnings: ['rtt.csv: m1-eth0 counts as m1 for the pairs that have no closer name'],
    });
  });

  test('a pair of looser names yields to a pair of closer names', () => {
    const { rttsMs, warnings } = importTable(pairs('m1-old,m2-old,99'));
    expect(rttsMs).toEqual(RTTS);
    expect(warnings).toEqual([expect.stringContaining('left out m1-old, m2-old')]);
  });

  test('a region does not fill in for a region with another number', () => {
    const table = 'East US 2,Central US,30\nEast US,West US 3,58\nCentral US,West US 3,40';
    const { rttsMs, warnings } = importTable(table, ['east-us-2', 'central-us', 'west-us-3']);
    expect(rttsMs).toEqual([30, 0, 40]);
    expect(warnings).toContainEqual(expect.stringContaining('left out East-US of'));
  });

  test('two names with an RTT between them are not one member', () => {
    expect(importTable(`m1.backup.example,m2,99\nm1.backup.example,m1,70${pairs('')}`).rttsMs).toEqual(RTTS);
  });

  test('the first of two equally close rows counts, with a warning', () => {
    const { rttsMs, warnings } = importTable('m1-a,m2,30\nm1-b,m2,36\nm1-a,m3,50\nm2,m3,40');
    expect(rttsMs).toEqual(RTTS);
    expect(warnings).toEqual([expect.stringContaining('m1-a, m1-b fit m1 equally well')]);
  });
});

test('a unit that a heading gives as its resolution counts, with a warning', () => {
  const warnings = [expect.stringContaining('the numbers are read in µs')];
  expect(importTable(pairs('from,to,RTT (µs resolution)', US))).toMatchObject({ rttsMs: RTTS, warnings });
});

describe('repeated pairs', () => {
  const series = (...samples: readonly number[]): string =>
    `time,from,to,rtt_ms\n${samples.map((ms, i) => `10:0${i},m1,m2,${ms}\n10:0${i},m1,m3,50\n10:0${i},m2,m3,40\n`).join('\n')}`;

  test.each(['run1 run2 run3', 'Mon Tue Wed'])('with the labels %s are a series', (labels) => {
    const rows = labels.split(' ').map((label, i) => `m1,m2,${[36, 30, 30][i]},${label}`);
    expect(importTable(`${rows.join('\n')}\nm1,m3,50\nm2,m3,40`).rttsMs).toEqual(RTTS);
  });

  test('in one list give their median', () => {
    expect(importTable(series(44, 30, 29, 30, 31))).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test.each([
    ['a row is commented out', 'm1,m2,29\n# m1,m2,99\nm1,m2,31'],
    ['the rows have timestamps', 'm1,m2,29,Jan 3 10:00\nm1,m2,31,Jan 3 10:01'],
  ])('are one list if %s', (_, rows) => {
    expect(importTable(`${rows}\nm1,m3,50\nm2,m3,40`)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test('with a wide spread cause a warning', () => {
    expect(importTable(series(300, 30, 29))).toMatchObject({
      rttsMs: RTTS,
      warnings: ['rtt.csv: the RTTs between m1 and m2 range from 29 ms to 300 ms; their median counts'],
    });
  });

  test('of one-way delays give the sum of the medians of both directions', () => {
    const table = `${pairs('One-way delays', HALF)}m1,m2,14\nm1,m2,14\nm2,m1,16`;
    expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test('are not a series if they are the two directions of an RTT', () => {
    expect(importTable(`${pairs('')}m2,m1,34`)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test.each([
    ['a matrix of jitter', `${matrix('rtt')}\n${matrix('jitter', 0.1)}`, 7],
    ['a matrix of maxima', `${matrix('mean')}\n${matrix('max', 1.1)}`, 7],
    ['further columns of jitter', 'ms,m1,m2,m3,,m1,m2,m3\nm1,-,30,50,,-,2,3\nm2,30,-,40,,2,-,1\nm3,50,40,-,,3,1,-', 2],
    ['columns of maxima', 'ms,m1,m1,m2,m2,m3,m3\n,avg,max,avg,max,avg,max\nm1,-,-,30,90,50,99\nm2,30,90,-,-,40,99', 3],
    ['a list below another title', pairs('Mean') + pairs('Maxima', 1.1), 6],
    ['a list below another comment', pairs('# mean') + pairs('# max', 1.1), 6],
    ['a list of another year', pairs('RTT March 2024') + pairs('RTT March 2023', 1.1), 6],
    ['a list whose title ends in a number', pairs('Ping avg, day 1') + pairs('Ping max, day 1', 1.1), 6],
    ['a list whose comment ends in a number', pairs('# day 1') + pairs('# m1, m2 and m3 on day 2', 1.1), 6],
    ['rows with another label', 'm1,m2,30,primary\nm1,m2,36,backup\nm1,m3,50,primary\nm2,m3,40,primary', 2],
    ['rows of another statistic', 'm1,m2,avg,30\nm1,m2,max,36\nm1,m3,avg,50\nm2,m3,avg,40', 2],
  ])('in %s are left out with a warning', (_, table, line) => {
    const { rttsMs, warnings } = importTable(table);
    expect(rttsMs).toEqual(RTTS);
    expect(warnings).toEqual([expect.stringMatching(`^rtt.csv:${line}: .*the first`)]);
  });
});

describe('a second matrix', () => {
  const PARTIAL = 'ms,m1,m2\nm1,-,30\nm2,30,-\n\n';

  test.each(['ms,m3,lab\nm3,-,2\nlab,2,-', 'ms,m3\nm1,50\nm2,40', 'ms,m2,m1\nm3,40,50'])(
    'with other columns is refused if a pair of members is not in the first: %j',
    (second) => {
      expect(() => importTable(PARTIAL + second)).toThrow('rtt.csv:5: a second table with other columns begins here');
    },
  );

  test("is left out if the members' pairs are all in the first", () => {
    const { rttsMs, warnings } = importTable(`${matrix('ms')}\nms,m3,lab\nm3,-,2\nlab,2,-`);
    expect(rttsMs).toEqual(RTTS);
    expect(warnings).toEqual([expect.stringMatching(/^rtt.csv:6: left out a second table/)]);
  });

  test.each(['region,eu-west-1,us-east-1,us-west-2', ',192.0.2.1,192.0.2.2,192.0.2.3'])(
    'does not begin at the row %s directly below the header',
    (row) => {
      expect(importTable(matrix('ms').replace('\n', `\n${row}\n`))).toMatchObject({ rttsMs: RTTS, warnings: [] });
    },
  );

  test('is left out if it names no member', () => {
    expect(importTable(`${PARTIAL}ms,x1,x2\nx1,-,2\nx2,2,-`).rttsMs).toEqual([30, 0, 0]);
  });

  test.each(['ms,m1,m2', 'Region,Europe'])('does not begin at the row %s if new rows continue the first', (row) => {
    expect(importTable(`${PARTIAL}${row}\nm3,50,40`)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });
});

describe.each([
  ['a header that begins with #', matrix('#'), /:1: the header begins with #/],
  ['a header in a comment', matrix('# ms').replaceAll(',', '\t'), /:1: the header begins with #/],
  ['an arrow between two names', 'link,rtt\nm1 ↔ m2,30\nm1 ↔ m3,50', /:2: "m1 ↔ m2" has both members in one cell/],
  ['a dash between two names', 'm1-m2;30\nm1-m3;50', /:1: "m1-m2" has both members in one cell/],
  ['too many rows', `m1,m2,30,${'a remark '.repeat(20)}\n`.repeat(11_000), /has more than 2 million characters/],
])('a table with %s', (_, table, cause) => {
  test('is refused with its cause, or skipped with it inside a folder', () => {
    const folder = emptyFolder();
    writeFileSync(join(folder, 'rtt.csv'), table);
    expect(() => readFiles([join(folder, 'rtt.csv')], () => {})).toThrow(cause);

    const reasons: (string | undefined)[] = [];
    expect(readFiles([folder], (_file, why) => reasons.push(why))).toEqual([]);
    expect(reasons).toEqual([expect.stringMatching(/header begins|one cell|2 million/)]);
  });
});

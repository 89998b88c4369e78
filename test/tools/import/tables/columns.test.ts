/* Tests which column of a pair list holds the RTTs. The RTTs of m1, m2 and m3 are always 30, 50 and 40 ms. */

import { describe, expect, test } from 'vitest';
import { CITY_RTTS_MS, importCase, importTable, pairList } from './cluster.ts';

const RTTS = [30, 50, 40];

test.each([
  'first-row-empty.csv',
  'series-jitter.csv',
  'series-avgjitter.csv',
  'pairs-date.txt',
  'pairs-ip.txt',
  'pairs-loss.txt',
  'pairs-status.txt',
])('%s gives its RTTs', (name) => {
  expect(importCase(name)).toMatchObject({ rttsMs: CITY_RTTS_MS, warnings: [] });
});

test('a rough time such as ~30 ms does not make another column win', () => {
  const rows = ['~30 ms,55 ms', '50 ms,70 ms', '40 ms,68 ms'] as const;
  expect(importTable(pairList('from,to,latency,max', rows))).toMatchObject({ rttsMs: RTTS, warnings: [] });
  expect(() => importTable(pairList('from,to,Usual,Peak', rows))).toThrow('expected one column of RTTs');
});

describe('a column that is headed as the RTT', () => {
  test('wins although most of its cells are empty', () => {
    expect(importCase('one-down.csv')).toMatchObject({
      rttsMs: [16, 0, 20],
      warnings: ['rtt.csv: has no time between paris and vienna (line 4)'],
    });
  });

  test.each(['rtt_ms', 'avg', 'RTT to peer'])('wins as %s although all of its cells are empty', (heading) => {
    expect(importTable(pairList(`from,to,${heading},sent`, [',100', ',100', ',100']))).toMatchObject({
      rttsMs: [0, 0, 0],
      warnings: [expect.stringContaining('has no time between m1 and m2')],
    });
  });

  test.each(['', 'n/a', 'NaN', '<1 ms'])('wins although a host has %j as its RTT to itself', (cell) => {
    const table = pairList(`from,to,sent,Round-trip time (ms)\nm1,m1,100,${cell}`, ['100,30', '100,50', '100,40']);
    expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  });

  test('is refused if its cells are not times', () => {
    const table = pairList('from,to,rtt,sent', ['<1 ms,100', '<1 ms,100', '<1 ms,100']);
    expect(() => importTable(table)).toThrow('rtt.csv:2: expected two members and a time, found "m1", "m2", "<1 ms"');
  });

  test('wins over other statistics of the RTT', () => {
    const table = pairList('from,to,rtt_min,rtt_avg,rtt_max', ['29,30,33', '49,50,55', '39,40,44']);
    expect(importTable(table).rttsMs).toEqual(RTTS);
  });

  test('yields to a column of latencies if it has no time at all', () => {
    expect(importTable(pairList('from,to,latency,round_trip', ['30,yes', '50,yes', '40,yes'])).rttsMs).toEqual(RTTS);
  });
});

test.each(['rtt_max', 'rtt_change', 'avg', 'avg_loss', 'ping_count'])(
  'a column of latencies wins over a column %s that begins with an empty cell',
  (heading) => {
    const table = pairList(`from,to,latency_ms,${heading}`, ['30,', '50,7', '40,7']);
    expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
  },
);

test.each(['sent', 'p99', 'probes'])('a column of latencies wins over the column %s', (heading) => {
  const table = pairList(`from,to,latency_ms,${heading}\nm1,m1,,100`, ['30,100', '50,100', '40,100']);
  expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
});

describe('a deviation', () => {
  test.each(['jitter_ms', 'Mean deviation', 'avg_jitter', 'rtt_stddev', 'rttMdev', 'Std. dev. (ms)'])(
    'with the heading %s is not taken for the RTT',
    (heading) => {
      const table = pairList(`from,to,${heading},latency_ms`, ['1.5,30', '2.5,50', '2,40']);
      expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
    },
  );

  test.each([
    ['the only column', pairList('from,to,rtt_jitter', ['1', '2', '3'])],
    ['a column with a remark', pairList('from,to,RTT stddev (10 pings)', ['1', '2', '3'])],
    ['a matrix', 'stddev,m1,m2\nm1,-,2\nm2,2,-'],
  ])('is not used as %s', (_, table) => {
    expect(importTable(table)).toMatchObject({ rttsMs: [0, 0, 0], unused: [expect.stringContaining('a deviation')] });
  });

  test('is not what the corner SD-WAN names', () => {
    expect(importTable('SD-WAN,m1,m2,m3\nm1,-,30,50\nm2,30,-,40\nm3,50,40,-').rttsMs).toEqual(RTTS);
  });

  test.each([
    'RTT without jitter',
    'RTT ± stddev',
    'RTT avg/stddev',
    'RTT over SD-WAN (ms)',
    'rtt_sd_wan',
    'RTT (std ping)',
    'RTT (low jitter path)',
    'RTT (low jitter)',
  ])('is not what the heading %j names', (heading) => {
    expect(importTable(pairList(`from,to,${heading}`, ['30', '50', '40'])).rttsMs).toEqual(RTTS);
  });
});

test.each([
  ['delay_ms,probes', ',100', '"delay_ms" and "probes"'],
  ['min,max', '29,33', '"min" and "max"'],
  ['mean,median', '30,30', '"mean" and "median"'],
  ['avg_ms,round_trips', '30,100', '"avg_ms" and "round_trips"'],
  ['median_ms,rtts', '30,100', '"median_ms" and "rtts"'],
  ['sent,jitter', '100,2', '"sent" and "jitter"'],
  ['result,stddev', ',2', '"result" and "stddev"'],
])('the columns %s are refused by name, since none is clearly the RTT', (headings, firstRow, names) => {
  const table = pairList(`from,to,${headings}`, [firstRow, '50,60', '40,60']);
  expect(() => importTable(table)).toThrow(`rtt.csv:1: expected one column of RTTs, found ${names}`);
});

test.each(['rtt_std_24h', 'rtt_std_1w', 'avg_rtt_jitter_5m'])(
  'the column %s is a deviation, and loses to the latency',
  (heading) => {
    expect(importTable(pairList(`from,to,latency_ms,${heading}`, ['30,1', '50,2', '40,3'])).rttsMs).toEqual(RTTS);
  },
);

test.each(['RTT std (10 pings)', 'round trip jitter (last hour)'])(
  'the column %j may be a deviation, so it is refused beside a latency',
  (heading) => {
    const table = pairList(`from,to,latency_ms,${heading}`, ['30,1', '50,2', '40,3']);
    expect(() => importTable(table)).toThrow(`expected one column of RTTs, found "latency_ms" and "${heading}"`);
  },
);

test.each(['rtt_min,RTT std (10 pings)', 'rtt_p95,rtt_sd_weekly', 'min_ms,rtt_std_1w'])(
  'the columns %s are refused, although the first is no typical delay',
  (headings) => {
    const table = pairList(`from,to,${headings}`, ['30,1', '50,2', '40,3']);
    expect(() => importTable(table)).toThrow('expected one column of RTTs');
  },
);

test.each([
  'RTT over SD-WAN (ms),Latency SLA (ms)',
  'RTT without jitter,delay',
  'RTT (std ping),sent',
  'Mean RTT (SD),ping',
])('of the columns %s, the first is the RTT and no deviation', (headings) => {
  expect(importTable(pairList(`from,to,${headings}`, ['30,1', '50,2', '40,3'])).rttsMs).toEqual(RTTS);
});

test.each(['timeout_ms,rtt_ms', 'tries,rtt'])(
  'of the columns %s, the first is read with a warning if the RTTs are empty',
  (headings) => {
    const { warnings } = importTable(pairList(`from,to,${headings}`, ['30,', '50,', '40,']));
    const [first] = headings.split(',');
    expect(warnings).toEqual([
      expect.stringContaining(`read from column "${first}", but another column may hold them`),
    ]);
  },
);

test('headings do not choose among numbers that decimal commas have split', () => {
  const table = pairList('from,to,rtt,rtt_max', ['30,5,33,5', '50,5,55,5', '40,5,44,5']);
  expect(() => importTable(table)).toThrow('expected one time for two members, found 30 and 5 and 33 and 5');
});

test('a column that only the first row has chosen causes a warning', () => {
  expect(importTable('m1,m2,30,\nm1,m3,50,2\nm2,m3,40,3')).toMatchObject({
    rttsMs: RTTS,
    warnings: [
      expect.stringMatching(/^rtt.csv:1: .* the column whose first value is 30, but another column may hold them/),
    ],
  });
});

test('a short first row below "max rtt", which may be one heading or two, causes a warning', () => {
  expect(importTable('from to max rtt\nm1 m2 30\nm1 m3 50 2\nm2 m3 40 3').warnings).toEqual([
    expect.stringContaining('the column whose first value is 30, but another column may hold them'),
  ]);
});

test.each(['time', 'min'])('the column %s is read if the column of RTTs is empty', (heading) => {
  expect(importTable(pairList(`from,to,${heading},rtt`, ['30,', '50,', '40,'])).rttsMs).toEqual(RTTS);
});

test('import names the column only if there was a choice', () => {
  expect(importCase('first-row-empty.csv').reading).toContain('; column "rtt_ms"');
  expect(importCase('pairs-status.txt').reading).not.toContain('column');
});

test.each([
  ['duration_ms,ping', '', ''],
  ['duration_ms,rtt_ms', '', ''],
  ['duration_ms,rtt', 'ok', 'ok'],
  ['measurement,expected_rtt', '', '45'],
  ['actual,target latency', '', '45'],
  ['elapsed,round trips', '', '3'],
])('of the columns %s, the first is read if the second has only %j and %j', (headings, usual, second) => {
  const table = pairList(`from,to,${headings}`, [`30,${usual}`, `50,${second}`, `40,${usual}`]);
  expect(importTable(table).rttsMs).toEqual(RTTS);
});

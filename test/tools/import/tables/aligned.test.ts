/* Tests tables with spaces between their columns, in which a blank cell or corner is not a cell at all. */

import { expect, test } from 'vitest';
import { CITIES, CITY_RTTS_MS, caseText, importCase, importTable } from './cluster.ts';

const RTTS = [30, 50, 40];

test.each([
  'aligned-full.txt',
  'aligned-lower.txt',
  'aligned-blank-diagonal.txt',
  'upper-nocorner-blank.txt',
  'matrix-notescol.txt',
  'matrix-notes.txt',
])('%s gives its RTTs', (name) => {
  expect(importCase(name)).toMatchObject({ rttsMs: CITY_RTTS_MS, warnings: [] });
});

test.each([
  ['no corner and single spaces', 'm1 m2 m3\nm1 0 30 50\nm2 30 0 40\nm3 50 40 0'],
  ['no corner and self-pings', 'm1 m2 m3\nm1 0.05 30 50\nm2 30 0.04 40\nm3 50 40 0.05'],
  [
    'no corner and a header that has lost its indentation',
    'm1  m2  m3\nm1   0  30  50\nm2  30   0  40\nm3  50  40   0',
  ],
  ['no corner and only the lower triangle', 'm1 m2 m3\nm1 -\nm2 30 -\nm3 50 40 -'],
  ['no corner and only the cells above the diagonal', '    m2  m3\nm1  30  50\nm2      40'],
  ['a corner of two words', 'RTT (ms) m1 m2 m3\nm1 - 30 50\nm2 30 - 40\nm3 50 40 -'],
  ['a corner of three words', 'RTT in µs     m2     m3\nm1         30000  50000\nm2                40000'],
  ['a member in the corner', 'm1 m2 m3\nm1 30 50\nm2 - 40'],
  ['a space before each unit', '    m1     m2     m3\nm1         30 ms  50 ms\nm2  30 ms         40 ms'],
  ['a lower triangle without a diagonal', 'ms m1 m2 m3\nm2 30\nm3 50 40'],
  ['a lower triangle with self-pings', 'ms m1 m2 m3\nm1 0.05\nm2 30 0.04\nm3 50 40 0.05'],
  ['a blank cell after the diagonal', 'ms  m1  m2  m3\nm1   -      50\nm2  30   -  40\nm3  50  40   -'],
  ['two spaces in place of a cell', 'from m1 m2 m3\nm1 -  50\nm2 30 - 40\nm3 50 40 -'],
  ['padded numbers', 'from m1 m2 m3 notes\nm1 -  30 50\nm2 30 - 40\nm3 50 40 -'],
  ['self-pings and a blank cell at the end of a row', 'ms m1 m2 m3\nm1 0.1 30\nm2 30 0.1 40\nm3 50 40 0.1'],
  ['a lower triangle with long times on the diagonal', 'ms m1 m2 m3\nm1 20\nm2 30 20\nm3 50 40 20'],
  ['cells that line up by chance', 'ms m1 m2 m3\nm1 - 30 50\nm2 30 - 40\nm3  40 -'],
  ['a corner whose unit stands above a time', 'RTT (ms) m1 m2 m3\nm1  30.0 50\nm2   40\nm3'],
  ['a blank cell at the end of a row', 'ms m1 m2 m3\nm1 - 30\nm2 30 - 40\nm3 50 40 -'],
  ['self-pings and a column of notes', 'ms m1 m2 m3 notes\nm1 0.05 30 50\nm2 30 0.04 40 backup\nm3 50 40 0.05'],
])('a matrix with %s gives its RTTs', (_, table) => {
  expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
});

test.each([
  ['a blank diagonal', 'ms m1 m2 m3\nm1 30 50\nm2 30 40\nm3 50 40', 2],
  ['a blank diagonal and no corner', 'm1 m2 m3\nm1 30 50\nm2 30 40\nm3 50 40', 2],
  ['a blank lower triangle', 'ms m1 m2 m3\nm1 0 30 50\nm2 0 40\nm3 0', 3],
  ['no row for the last member', 'ms m1 m2 m3\nm1 30 50\nm2 40', 2],
  ['only the cells above the diagonal', 'ms m2 m3\nm1 30 50\nm2 40', 3],
])('a matrix that is not aligned is refused if it has %s', (_, table, line) => {
  expect(() => importTable(table)).toThrow(new RegExp(`^rtt.csv:${line}: .*which cells are blank`));
});

test('a cell of an aligned matrix that is not a time is refused', () => {
  expect(() => importCase('damaged-timeouts.txt')).toThrow('expected a time from paris to milan, found "timeout"');
});

test.each([
  ['aligned numbers', 'from  to  rtt  sent\nm1    m2   30   100\nm1    m3        100\nm2    m3   40   100'],
  ['single spaces', 'source target rtt sent\nm1 m2 30 100\nm1 m3  100\nm2 m3 40 100'],
  ['times with units', 'From  To  RTT    Sent\nm1    m2  30 ms  100\nm1    m3         100\nm2    m3  40 ms  100'],
])('a blank cell in a pair list with %s does not shift the next column', (_, table) => {
  expect(importTable(table)).toMatchObject({
    rttsMs: [30, 0, 40],
    warnings: ['rtt.csv: has no time between m1 and m3 (line 3)'],
  });
});

test('a pair list may have a title and a remark if its headings name members', () => {
  const table = `Peer latencies\n${caseText('pairs-ip.txt')}\nMeasured with ping`;
  expect(importTable(table, CITIES)).toMatchObject({ rttsMs: CITY_RTTS_MS, warnings: [] });
});

test('the first row of a pair list is not taken for the header of a matrix without a corner', () => {
  const table = `Peer latencies\n${caseText('pairs-ip.txt').replace('FROM   TO', 'HERE   THERE')}`;
  expect(() => importTable(table, CITIES)).toThrow(/^rtt.csv:\d/);
});

test("a host's blank time to itself does not keep a pair list from being read", () => {
  const table = 'from to delay probes\nm1 m1  100\nm1 m2 30 100\nm1 m3 50 100\nm2 m3 40 100';
  expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
});

test('a padded number is not taken for a blank cell', () => {
  expect(importTable('source target rtt notes\nm1 m2  30\nm1 m3 50 backup\nm2 m3 40').rttsMs).toEqual(RTTS);
});

test.each([
  'From  To  Mean deviation  RTT\nm1    m2  1.5             30\nm1    m3  2               50\nm2    m3  2               40',
  'From  To  Ping RTT  Notes\nm1    m2  30\nm1    m3  50        3 retries\nm2    m3  40',
  'From To Mean deviation RTT\nm1 m2 1.5 30\nm1 m3 2 50\nm2 m3 2 40',
  'From To Jitter (ms) RTT (ms)\nm1 m2 1.5 30\nm1 m3 2 50\nm2 m3 2 40',
  'From To RTT Jitter Packet loss\nm1 m2 30 1.5 0%\nm1 m3 50 2 0%\nm2 m3 40 2 0%',
])('a heading of several words does not shift the next heading in %j', (table) => {
  expect(importTable(table)).toMatchObject({ rttsMs: RTTS, warnings: [] });
});

test('the unit of a later column of numbers only causes a warning', () => {
  expect(importTable('from to latency jitter_us\nm1 m2 30 900\nm1 m3 50 900\nm2 m3 40 900')).toMatchObject({
    rttsMs: RTTS,
    warnings: [expect.stringContaining('"jitter_us" mentions µs, but the numbers are read in ms')],
  });
});

test.each([
  ['Average RTT', '30', '50 3', '40'],
  ['Measured RTT', '30', '50 3 retries', '40'],
  ['Measured RTT notes', '30', '50 3 retries', '40'],
  ['Ping RTT', '30', '50 3 retries', '40'],
  ['Network latency', '30', '50 3 retries', '40'],
  ['Network latency', '30', '50 3', '40 2'],
])('below %j, a number in a note is not taken for the RTT', (heading, a, b, c) => {
  expect(importTable(`from to ${heading}\nm1 m2 ${a}\nm1 m3 ${b}\nm2 m3 ${c}`).rttsMs).toEqual(RTTS);
});

test.each([
  'from to Average RTT loss\nm1 m2 30 0\nm1 m3 50 0\nm2 m3 40 1 (flaky)',
  'from to Network latency\nm1 m2 30 0\nm1 m3 50 0\nm2 m3 40 1 (flaky)',
  'from to Average RTT loss\nm1 m2 30 0 ok\nm1 m3 50 0 ok\nm2 m3 40 1 flaky',
])('notes do not make the words of a heading pass for columns in %j', (table) => {
  expect(() => importTable(table)).toThrow(/found (30 and 0|"Network" and "latency")/);
});

test('a blank RTT at the end of the first row does not give the packets', () => {
  expect(importTable('from to sent rtt\nm1 m2 100\nm1 m3 100 50\nm2 m3 100 40').rttsMs).toEqual([0, 50, 40]);
});

test('a number that is padded to the width of its column follows no blank cell', () => {
  const table = 'from to rtt retries\nm1 m2 30 1\nm1 m3 50 2\nm2 m3  9';
  expect(importTable(table)).toMatchObject({ rttsMs: [30, 50, 9], warnings: [] });
});

test('a count after a blank cell is not taken for a padded time with decimals', () => {
  expect(importTable('from to rtt sent\nm1 m2 30.0 100\nm1 m3  100\nm2 m3 40.0 100').rttsMs).toEqual([30, 0, 40]);
});

test('a note does not cut off a heading that names one-way delays', () => {
  expect(importTable('from to one way delay notes\nm1 m2 15\nm1 m3 25 was 3 before\nm2 m3 20').rttsMs).toEqual(RTTS);
});

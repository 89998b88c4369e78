/* Tests tables with a rule below their heading, such as Markdown's `|---|`. */

import { expect, test } from 'vitest';
import { readText } from '../../../../src/tools/import/sources/files.ts';
import { CITY_RTTS_MS, importCase, importTable } from './cluster.ts';

test.each([
  'markdown-loss.md',
  'markdown-avg.md',
  'markdown-one-way.md',
  'md-centre-rule.md',
  'md-lat-jit.md',
  'first-row-approximate.md',
])('%s gives its RTTs', (name) => {
  expect(importCase(name)).toMatchObject({ rttsMs: CITY_RTTS_MS, warnings: [] });
});

test.each(['|-|-|-|-|', '| :--- | ---: | :---: | --- |', '+------+----+-----+-----+', '+======+====+=====+=====+'])(
  'the row above the rule %s is the heading, so the unit of another column does not count',
  (rule) => {
    const rows = ['m1 | m2 | 30', 'm1 | m3 | 50', 'm2 | m3 | 40'].map((row) => `| ${row} | 200 |`);
    const table = ['| From | To | RTT | Max (µs) |', rule, ...rows].join('\n');
    expect(importTable(table)).toMatchObject({ rttsMs: [30, 50, 40], warnings: [] });
  },
);

test('a rule between two rows of times begins another list', () => {
  const { rttsMs, warnings } = importTable('m1,m2,30\nm1,m3,50\nm2,m3,40\n---\nm1,m2,33\nm1,m3,55\nm2,m3,44');
  expect(rttsMs).toEqual([30, 50, 40]);
  expect(warnings).toEqual([expect.stringContaining('another list of the same pairs')]);
});

test('a table of bandwidths is not used although only another column names them', () => {
  expect(importCase('md-bw2.md')).toMatchObject({ rttsMs: [0, 0, 0], unused: [expect.stringContaining('Bandwidth')] });
});

test('a table of hosts is not used', () => {
  const hosts =
    '| Name | Zone | Cores | Disk size |\n|---|---|---|---|\n| m1 | a | 4 | 80 GB |\n| m2 | b | 4 | 80 GB |';
  expect(importTable(hosts)).toMatchObject({ rttsMs: [0, 0, 0], unused: [expect.stringContaining('Disk size')] });
});

test('a space-separated table with a rule is read only if its headings name members', () => {
  expect(importTable('From  To  RTT\n----  --  ---\nm1    m2  30\nm1    m3  50\nm2    m3  40').rttsMs).toEqual([
    30, 50, 40,
  ]);
  expect(readText('Name  Zone  Cores\n----  ----  -----\nm1    a     4\nm2    b     4', 'hosts.txt')).toBeUndefined();
});

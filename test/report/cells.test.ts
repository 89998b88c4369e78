import { expect, test } from 'vitest';
import { readableLabels } from '../../src/report/cells.ts';

test.each([
  [
    ['{ balancer: nearest }', '{ balancer: follow-leader, proxy: true }'],
    ['nearest', 'follow-leader, proxy'],
  ],
  [
    ['{}', '{ m2: { egress: { delay: 5ms } } }', '{ m2: { egress: { delay: 5ms } }, m3: { egress: { delay: 5ms } } }'],
    ['default', 'm2 delay 5ms', 'm2 and m3 delay 5ms'],
  ],
  [
    ['ssd', '"3.5"', '15ms'],
    ['ssd', '3.5', '15ms'],
  ],
  [
    ['[]', '[{at: 3s, action: crash, target: leader}]'],
    ['none', 'crash leader'],
  ],
  [
    ['[{at: 3s, action: crash, target: leader}]', '[{at: 5s, action: crash, target: leader}]'],
    ['crash leader (at 3s)', 'crash leader (at 5s)'],
  ],
  [
    ['{}', '{ heartbeat-interval: 50ms, pre-vote: true }'],
    ['default', 'heartbeat-interval 50ms, pre-vote'],
  ],
  [
    ['{ fsync: { lognormal: { median: 3ms, sigma: 0.6 } } }', '{"fsync":{"lognormal":{"median":"9ms","sigma":0.6}}}'],
    ['fsync median 3ms', 'fsync median 9ms'],
  ],
  [
    ['{name: leader-aware, headers: false}', 'leader-aware'],
    ['leader-aware (headers false)', 'leader-aware'],
  ],
  [
    ['{name: nearest}', 'nearest'],
    ['nearest (nearest)', 'nearest'],
  ],
  [
    ['{balancer: nearest}', '{balancer: {name: leader-aware, headers: false}}'],
    ['nearest', 'leader-aware, headers false'],
  ],
  [
    ['{name: fixed, to: m1}', '{name: fixed, to: m2}', '{name: nearest}'],
    ['fixed (to m1)', 'fixed (to m2)', 'nearest'],
  ],
  [
    ['[m1, m2]', '[m3]'],
    ['m1, m2', 'm3'],
  ],
  [
    ['[{name: m1, zone: a}]', '[{name: m1, zone: a}, {name: m2, zone: b}, m3]'],
    ['1 member', '3 members'],
  ],
  [
    ['[{name: m1, zone: a}, {name: m2, zone: a}]', '[{name: m1, zone: a}, {name: m2, zone: b}]'],
    ['2 members (m2 zone a)', '2 members (m2 zone b)'],
  ],
  [
    ['{a: {b: 1ms}}', '{c: {b: 1ms}}'],
    ['a b 1ms', 'c b 1ms'],
  ],
])('the axis values %j get readable labels', (values, labels) => {
  expect(readableLabels(values)).toEqual(labels);
});

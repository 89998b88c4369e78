/* The spellings of quantities, in each place that reads them. */

import { assert, expect, test } from 'vitest';
import { readAssertion } from '../../src/analysis/judging/assertions.ts';
import { quantityPattern, readValue } from '../../src/engine/index.ts';
import { type QuantityKind, UNIT_SIZES } from '../../src/engine/options/unit-names.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { SearchRange } from '../../src/tools/limit/range.ts';
import { invoke } from '../cli/invoke.ts';

const fitsSchema = (type: QuantityKind, text: string): boolean =>
  new RegExp(`^${quantityPattern(type)}$`, 'u').test(text);

test.each([
  ['duration', '15 ms', 15e3],
  ['duration', '15\u00a0ms', 15e3],
  ['duration', '5min', 300e6],
  ['duration', '30sec', 30e6],
  ['duration', '1min30s', 90e6],
  ['cpu-time', '90 µs', 90],
  ['size', '700 kB', 700e3],
  ['size', '8Gi', 2 ** 33],
  ['rate', '120 /min', 2],
  ['byte-rate', '200 MB/s', 200e6],
  ['byte-rate', '800Mbit/s', 100e6],
  ['bit-rate', '10MB/s', 80e6],
  ['bit-rate', '10MBit', 10e6],
  ['bit-rate', '100Mbits', 100e6],
  ['bit-rate', '100 Mbit/s', 100e6],
] as const)('the %s %s is read as %d, and fits the schema', (type, text, value) => {
  expect(readValue({ type }, text)).toEqual({ value, problems: [] });
  expect(fitsSchema(type, text)).toBe(true);
});

test('the schema and the readers accept every listed unit', () => {
  for (const type of Object.keys(UNIT_SIZES) as QuantityKind[]) {
    for (const [unit, size] of UNIT_SIZES[type]) {
      expect([readValue({ type }, `2 ${unit}`).value, fitsSchema(type, `2 ${unit}`)], unit).toEqual([2 * size, true]);
    }
  }
});

test.each([
  ['duration', '5ms 10ms', undefined],
  ['duration', '1 500ms', undefined],
  ['duration', '1 m30s', undefined],
  ['duration', '15', 'did you mean 15ms, or 15s?'],
  ['size', '8Mb', 'Mb is ambiguous; write 1MB if you mean bits, or 8MB if you mean bytes'],
  ['byte-rate', '800Mb/s', 'Mb/s is ambiguous; write 100MB/s if you mean bits, or 800MB/s if you mean bytes'],
  ['bit-rate', '10mb/s', 'mb/s is ambiguous; write 10Mbit if you mean bits, or 10MB/s if you mean bytes'],
  ['bit-rate', '1GBPS', 'GBPS is ambiguous; write 1Gbit if you mean bits, or 1GB/s if you mean bytes'],
  ['bit-rate', '10MB', 'did you mean 10MB/s?'],
  ['bit-rate', '100Mbps', expect.stringContaining('tc reads Mbps as bytes')],
] as const)('the %s %s is refused, also by the schema', (type, text, hint) => {
  expect(readValue({ type }, text).problems.map((problem) => problem.hint)).toEqual([hint]);
  expect(fitsSchema(type, text)).toBe(false);
});

const BASE = 'name: units\nworkload: { kind: sequential, operations: put, count: 1 }\n';

test.each([
  ['delay', '[0 ms, 15 ms]', ['0ms', '15ms']],
  ['delay', '"0 ms..30 ms,step=15 ms"', ['0ms', '15ms', '30ms']],
  ['delay', '{ from: 1 usec, to: 4 usec, points: 3 }', ['1usec', '3usec', '4usec']],
  ['rate', '"4 Mbit/s..2MB/s,factor=2"', ['4Mbit/s', '1MB/s', '2MB/s']],
])('the axis %s: %s has the values %j', (key, written, values) => {
  const parsed = parseScenario(`${BASE}sweep: { axes: { network.members.egress.${key}: ${written} } }`, 'units.yaml');
  assert(parsed.ok);
  expect(parsed.scenario.sweep.axes[0]!.values).toEqual(values);
});

test("limit places the scenario's own rate in bits within a range in bytes", () => {
  const { own, high } = new SearchRange({ path: 'rate', from: '1MB/s', to: '10MB/s', own: '40Mbit', isWhole: false });
  expect(own!.value / high.value).toBe(0.5);
});

test('an assertion may have a space before its unit', () => {
  expect(readAssertion('wait_p99 < 2 sec', { failures: [] })).toMatchObject({ limit: 2000 });
});

test.each([
  ['100 Mbps', false],
  ['1Mbit 2Mbit', true],
])('whether the rate %s gets the hint about lost commas: %s', async (rate, hasHint) => {
  const { exitCode, stderr } = await invoke('run', 'hello', '--set', `network.members.egress.rate=${rate}`);
  expect([exitCode, stderr.includes('PowerShell')]).toEqual([2, hasHint]);
});

test('the error for a fault without a target lists the roles and the members', () => {
  const text = `${BASE}cluster: { members: [a, { name: b }] }\nfaults: [{ at: 1s, action: rolling-restart }]`;
  expect(parseScenario(text, 'units.yaml')).toMatchObject({
    errors: [{ message: 'missing; expected one of leader, follower, a, b' }],
  });
});

import { expect, test } from 'vitest';
import { colors, renderTable } from '../../src/report/table.ts';
import { linesOf, wrapLongLines } from '../../src/words/lines.ts';

test('long lines are wrapped with a hanging indent, and short lines are unchanged', () => {
  expect(wrapLongLines('a  b\n  one two three four', 13)).toBe('a  b\n  one two\n    three\n    four');
});

test.each([
  'repeat: etcdsim run a --expect "errors = 0" --seed 7',
  'replay: etcdsim replay "My Documents/counterexamples/417.json"',
  'wrote my twin.yaml; next: etcdsim drill "my twin.yaml"',
  '  journalctl -u etcd --since -1h | etcdsim import -',
  '  etcdsim merge first-shard second-shard third-shard',
  '  --set "faults=[{ at: 2s, action: crash, target: leader }]"',
])('a line to paste into a shell is never wrapped: %s', (line) => {
  expect(wrapLongLines(line, 34)).toBe(line);
});

test('a sentence is not wrapped inside the quoted value of a flag', () => {
  expect(wrapLongLines('hint: add --expect "errors = 0" to it', 29)).toBe('hint: add\n  --expect "errors = 0" to it');
});

test('a path that is too long for any line stays next to its label', () => {
  expect(wrapLongLines('report: /a/very/long/path.html', 10)).toBe('report: /a/very/long/path.html');
});

test('a table that is too wide wraps its cells, and is split into blocks that each repeat the first column', () => {
  const numbers = Array.from({ length: 12 }, (_, i) => `${i}.123 ± 0.01`);
  const head = ['what', ...numbers.map((_, i) => `column ${i}`)];
  const rows = [['a name that is longer than sixteen letters', ...numbers]];
  const text = renderTable({ head, rows, right: numbers.map((_, i) => i + 1) }, colors(false));
  expect(Math.max(...text.split('\n').map((line) => line.length))).toBeLessThanOrEqual(100);
  expect(text.match(/\d+\.123 ± 0\.01/g)).toEqual(numbers);
  expect(text.match(/^what /gm)).toHaveLength(text.split('\n\n').length);
  const [, ...lines] = text.split('\n\n')[0]!.split('\n');
  expect(lines.length).toBeGreaterThan(1);
  expect(lines.map((line) => line.split('  ')[0]).join(' ')).toBe(rows[0]![0]);
});

test('a paragraph is never wrapped within the quoted value of a flag', () => {
  expect(linesOf('add --set "a={b: 1, c: 2}" to it', 16)).toEqual(['add --set', '"a={b: 1, c: 2}"', 'to it']);
});

test('a table of texts that cannot stand side by side becomes a list', () => {
  const table = {
    head: ['name', 'unit', 'what'],
    rows: [['a_very_long_name', 's', 'a description of five words']],
    right: [],
  };
  expect(
    renderTable(table, { ...colors(false), columns: 24 })
      .split('\n')
      .slice(2),
  ).toEqual(['a_very_long_name  s', '    a description of', '    five words']);
});

test('a heading wraps above short texts before a table is split', () => {
  const table = { head: ['one-way delay', 'mean', 'result'], rows: [['15 ms', '63.1 s', 'faster']], right: [1] };
  expect(renderTable(table, { ...colors(false), columns: 24 }).split('\n')).toEqual([
    'one-way    mean  result',
    'delay',
    '15 ms    63.1 s  faster',
  ]);
});

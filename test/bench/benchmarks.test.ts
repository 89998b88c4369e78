import { expect, test } from 'vitest';
import { NAMES } from '../../bench/benchmark.ts';
import { costOf } from '../../bench/command.ts';
import type { Row } from '../../bench/measure.ts';
import { spawnSync } from '../processes.ts';

test('every benchmark starts, and those that run no command finish a tiny round', () => {
  const args = ['bench/main.ts', ...NAMES, '--trial', '--format', 'json'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(stderr).toBe(NAMES.map((name) => `measuring ${name}\n`).join(''));
  expect(status).toBe(0);
  const rows: readonly Row[] = JSON.parse(stdout);
  expect([...new Set(rows.map(({ benchmark }) => benchmark))].join(' ')).toBe(
    'engine raft check history e2e clients kubernetes kubernetes-large kubernetes-large-7 frame',
  );
});

test("a command's time and memory are measured", async () => {
  const figures = await costOf('version', new URL('../../dist/', import.meta.url).href, ['--version']);
  expect(figures.map(({ unit, value }) => [unit, value > 0])).toEqual([
    ['s', true],
    ['s', true],
    ['MB', true],
  ]);
});

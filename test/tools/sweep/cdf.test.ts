import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse } from 'csv-parse/sync';
import { sum } from 'd3-array';
import { describe, expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

const words = (text: string) => text.split(' ');
const BOTH = '--vary balancer=round-robin,pick-leader --jobs 1';
const PUTS = words(
  `hello --set workload.operations=put --set workload.count=30 --set delay=100ms --replications 2 ${BOTH}`,
);
const read = (folder: string, name: string): string => readFileSync(join(folder, name), 'utf8');
const rowsIn = (folder: string, name: string) => parse<Record<string, string>>(read(folder, name), { columns: true });

/** The share of a balancer's requests that took at most this long, according to `cdf.csv`. */
function shareUpTo(folder: string, balancer: string, latencyMs: number): number {
  const rows = rowsIn(folder, 'cdf.csv').filter((row) => row['balancer'] === balancer);
  return Number(rows.findLast((row) => Number(row['latency_ms']) <= latencyMs)?.['share'] ?? 0);
}

/** One third of round robin's writes go to the leader and take 3 D; the others take 5 D. Disks and CPUs add less than D / 2. */
function expectSteps(folder: string, delayMs: number): void {
  const shares = (balancer: string) =>
    [2.99, 3.5, 4.99, 5.5].map((delays) => shareUpTo(folder, balancer, delays * delayMs));
  const near = (values: readonly number[]) => values.map((value) => expect.closeTo(value, 1));
  expect(shares('round-robin')).toEqual(near([0, 1 / 3, 1 / 3, 1]));
  expect(shares('pick-leader')).toEqual(near([0, 1, 1, 1]));
}

test('the CDF of "Extending the thesis" has its steps at three and five times the delay', {
  tags: 'long',
}, async () => {
  const folder = emptyFolder();
  const results = fileURLToPath(new URL('../../../results/transcripts', import.meta.url));
  const [command] = JSON.parse(read(results, 'manifest.json')).commands.cdf.split(' --out ');
  await invoke(...words(command!), '--jobs', '1', '--out', folder);
  expectSteps(folder, 30);
  expect(read(folder, 'cdf-paper.svg')).toBe(read(results, 'cdf.svg'));
});

describe('sweep --cdf', () => {
  async function swept(...flags: readonly string[]): Promise<string> {
    const folder = emptyFolder();
    await invoke('sweep', ...PUTS, ...flags, '--out', folder);
    return folder;
  }

  test('counts every request, and shows steps at three and five times the delay', async () => {
    const kept = await swept('--cdf');
    expectSteps(kept, 100);
    expect(sum(rowsIn(kept, 'cdf.csv'), (row) => Number(row['requests']))).toBe(2 * 2 * 30);
  });

  test('does not change the results, and is required for latencies to be stored', async () => {
    const plain = await swept();
    const kept = await swept('--cdf');
    expect(read(kept, 'runs.csv')).toBe(read(plain, 'runs.csv'));
    expect([read(plain, 'cells.jsonl').includes('"latencies"'), existsSync(join(plain, 'cdf.svg'))]).toEqual([
      false,
      false,
    ]);
  });

  test('stores enough for merge to redraw the CDF, in a report too', async () => {
    const kept = await swept('--cdf');
    const merged = emptyFolder();
    await invoke('merge', kept, '--out', merged, '--report', join(merged, 'report.html'));
    for (const name of ['cdf.svg', 'cdf-paper.svg', 'cdf.csv']) expect(read(merged, name)).toBe(read(kept, name));
    expect(read(merged, 'report.html')).toContain(read(kept, 'cdf.svg'));
  });

  test('leads to a warning from merge if no request is of the selected kind', async () => {
    const kept = await swept('--cdf');
    const { exitCode, stderr } = await invoke('merge', kept, '--cdf', 'reads', '--out', emptyFolder());
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('warning: --cdf reads')]);
  });

  test('repeats finished runs that lack latencies when resuming', async () => {
    const plain = await swept();
    const kept = await swept('--cdf');
    const folder = emptyFolder();
    cpSync(plain, folder, { recursive: true });
    const { stderr } = await invoke('sweep', ...PUTS, '--cdf', '--resume', '--out', folder);
    expect(stderr).toContain('repeating four finished runs');
    expect(read(folder, 'cells.jsonl')).toBe(read(kept, 'cells.jsonl'));
  });

  test('stays in effect if the sweep is resumed without the option', async () => {
    const kept = await swept('--cdf');
    const folder = emptyFolder();
    writeFileSync(join(folder, 'cells.jsonl'), `${read(kept, 'cells.jsonl').split('\n').slice(0, 2).join('\n')}\n`);
    await invoke('sweep', ...PUTS, '--resume', '--out', folder);
    expect(read(folder, 'cdf.csv')).toBe(read(kept, 'cdf.csv'));
  });

  test('is required for merge --cdf, which otherwise fails without deleting files', async () => {
    const plain = await swept();
    const released = fileURLToPath(new URL('../../released/1.0.0-8ffd0e43/sweep', import.meta.url));
    for (const stored of [plain, released]) {
      const folder = emptyFolder();
      cpSync(stored, folder, { recursive: true });
      const { exitCode, stderr } = await invoke('merge', folder, '--cdf', '--out', folder);
      expect([exitCode, stderr]).toEqual([2, expect.stringContaining('runs with stored latencies')]);
      expect(readdirSync(folder)).toEqual(readdirSync(stored));
    }
  });
});

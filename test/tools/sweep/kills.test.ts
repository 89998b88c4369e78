// @module-tag long
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Streams } from '../../../src/engine/index.ts';
import { invokeBuilt, resultsIn, start } from '../../cli/invoke.ts';
import { LAST_SEED } from '../../seeds.ts';

/*
 * Kills processes in the middle of a sweep. Resuming and merging must then produce the same files as an uninterrupted sweep.
 * Each kill comes after a random number of runs, not after a random time, so that slow machines test the same moments.
 */

const SWEEP = [
  ...['sweep', 'hello', '--set', 'workload.count=200', '--replications', '5', '--jobs', '1'],
  ...['--vary', 'client.balancer=round-robin,pick-leader', '--vary', 'network.members.egress.delay=1ms,5ms'],
];

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-kills-'));
afterAll(() => rmSync(folder, { recursive: true }));
const part = (index: number): string => join(folder, `part-${index}`);
const shard = (index: number): readonly string[] => [...SWEEP, '--shard', `${index}/2`, '--out', part(index)];

let whole: Record<string, string>;
beforeAll(async () => {
  for (const command of [shard(1), shard(2), [...SWEEP, '--out', join(folder, 'whole')]]) await invokeBuilt(command);
  whole = resultsIn(join(folder, 'whole'));
});

let inTime = 0;

/** Kills one shard after some of its runs, truncates its journal, resumes it, and merges the shards. */
async function killAndMerge(seed: string): Promise<void> {
  const draws = new Streams(seed).stream('kill');
  const index = 1 + draws.below(2);
  const journal = join(part(index), 'cells.jsonl');
  const lines = readFileSync(journal, 'utf8').split('\n');
  const runs = draws.below(8);
  rmSync(part(index), { recursive: true });
  const { child, ended } = start(shard(index));
  const written = (): number => (existsSync(journal) ? readFileSync(journal, 'utf8').split('\n').length - 2 : -1);
  while (written() < runs && child.exitCode === null) await new Promise((resume) => setTimeout(resume, 2));
  child.kill('SIGKILL');
  await ended;
  inTime += existsSync(join(part(index), 'sweep.json')) ? 0 : 1;
  // If the machine crashes too, the last writes may be lost, even in the middle of a line.
  const least = lines[0]!.length + 1;
  truncateSync(journal, least + draws.below(statSync(journal).size - least + 1));
  expect((await invokeBuilt(['merge', part(1), part(2)])).exitCode).toBe(1);
  expect((await invokeBuilt([...shard(index), '--resume'])).exitCode).toBe(0);
  expect((await invokeBuilt(['merge', part(1), part(2), '--out', join(folder, 'merged')])).exitCode).toBe(0);
  expect(resultsIn(join(folder, 'merged'))).toEqual(whole);
}

test.each(['1', '2', '3', '4', '5', '6', '7', '8', '9', '10'])(
  'a killed shard resumes and merges to identical results (seed %s)',
  { tags: 'slow' },
  killAndMerge,
);

test('most of the killed shards were still unfinished', { tags: 'slow' }, () => {
  expect(inTime).toBeGreaterThan(5);
});

test('a killed shard resumes and merges to identical results (last seed)', () => killAndMerge(String(LAST_SEED)));

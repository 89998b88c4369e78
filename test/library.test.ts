import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { InvalidScenario, parseScenario, runScenario, runSweep } from '../src/index.js';

/*
 * The library as docs/guides/library.md describes it. test/package.test.ts runs the examples of that page.
 */

const PUTS = 'name: puts\nworkload: { kind: sequential, operations: put, count: 5 }\n';

test('a scenario runs without any options, from text or bytes', () => {
  const { result } = runScenario(parseScenario(PUTS));
  expect(result.metrics['operations']!.value).toBe(5);
  expect(result.manifest).toMatchObject({ replication: 0, scenario: { name: 'puts' } });
  expect(runScenario(parseScenario(new TextEncoder().encode(PUTS))).result).toEqual(result);
});

test('parseScenario reports all errors at once, with their locations', () => {
  const parse = () => parseScenario(`${PUTS}seeed: 1\n`, { fileName: 'mine.yaml', set: { 'stop.after': 5 } });
  expect(parse).toThrow(InvalidScenario);
  expect(parse).toThrow(/^mine\.yaml:3:1: .*seeed/);
  expect(parse).toThrow(/^set\['stop\.after'\]: expected a duration/m);
});

test('parseScenario reads a recording from disk, and reports an error if it is missing', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-library-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const text = 'name: replay\nworkload: { kind: trace-replay, file: recording.jsonl }\n';
  expect(() => parseScenario(text, { folder })).toThrow(/^scenario\.yaml:2:39: .*no such file/);
  const sender = { user: 'system:apiserver', verb: 'create', path: '/api/v1/pods' };
  const write = { t0: 0.1, t1: 0.2, c: 1, m: 'Txn', key: '/a', ops: 'MOD:P|', ok: 'T', rb: 500, ...sender };
  writeFileSync(
    join(folder, 'recording.jsonl'),
    `${JSON.stringify(write)}
`,
  );
  const { metrics } = runScenario(parseScenario(text, { folder })).result;
  expect(metrics['requests']!.value).toBe(1);
});

test('runSweep takes its axes from the option `vary`', async () => {
  const { rows } = await runSweep(PUTS, { vary: { seed: [1, 2] }, set: { 'workload.count': 3 }, jobs: 1 });
  const operations = rows.filter(({ metric }) => metric === 'operations');
  expect(operations.map(({ cell, mean }) => [cell, mean])).toEqual([
    [{ seed: '1' }, 3],
    [{ seed: '2' }, 3],
  ]);
});

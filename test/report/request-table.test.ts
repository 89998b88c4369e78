import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { parquetReadObjects } from 'hyparquet';
import { describe, expect, it } from 'vitest';
import { emptyFolder, invoke } from '../cli/invoke.ts';

const SMALL = ['--set', 'workload.count=20'];

async function requestsOf(...flags: readonly string[]) {
  const folder = emptyFolder();
  const { exitCode, stderr } = await invoke('run', 'hello', '--requests', '--out', folder, ...SMALL, ...flags);
  expect([exitCode, stderr]).toEqual([0, `written: ${folder}\n`]);
  const file = readFileSync(join(folder, 'requests.parquet'));
  return {
    metrics: JSON.parse(readFileSync(join(folder, 'run.json'), 'utf8')).metrics,
    rows: parse(readFileSync(join(folder, 'requests.csv')), { columns: true }) as Record<string, string>[],
    fromParquet: await parquetReadObjects({ file: file.buffer.slice(file.byteOffset, file.byteOffset + file.length) }),
  };
}

describe('run --requests', () => {
  it('writes the same requests to CSV and Parquet, consistent with the metrics', async () => {
    const { metrics, rows, fromParquet } = await requestsOf();
    const latencies = rows.filter(({ request }) => request === 'put').map(({ latency_ms }) => Number(latency_ms));
    expect(latencies).toHaveLength(metrics.put_latency_count.value);
    const mean = latencies.reduce((sum, ms) => sum + ms, 0) / latencies.length;
    expect(mean).toBeCloseTo(metrics.put_latency_mean.value, 9);
    expect(new Set(rows.map(({ member }) => member))).toEqual(new Set(['m1', 'm2', 'm3']));
    const texts = fromParquet.map((row) =>
      Object.fromEntries(Object.entries(row).map(([name, value]) => [name, String(value ?? '')])),
    );
    expect(texts).toEqual(rows);
  });

  it('records the error of a failed request', async () => {
    const faults = '[{ at: 300ms, action: pause, target: m2, for: 3s }]';
    const { rows } = await requestsOf('--set', 'client.request-timeout=1s', '--set', `faults=${faults}`);
    const failed = rows.filter(({ error }) => error !== '');
    expect(failed.length).toBeGreaterThan(0);
    expect(failed[0]).toMatchObject({
      error: 'DeadlineExceeded',
      member: '',
      last_tried: 'm2',
      error_text: 'context deadline exceeded',
    });
  });

  it('requires --out', async () => {
    const { exitCode, stderr } = await invoke('run', 'hello', '--requests');
    expect([exitCode, stderr]).toEqual([2, 'error: --requests needs --out\n']);
  });
});

// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyFolder, invoke } from '../../cli/invoke.ts';

async function sectionOf(vary: string, assertion: string): Promise<string> {
  const file = join(emptyFolder(), 'limit.html');
  const small = ['--set', 'workload.count=20', '--precision', '50%', '--jobs', '1'];
  await invoke('limit', 'hello', ...small, '--vary', vary, '--expect', assertion, '--report', file);
  return /<article id="report">.*?<\/article>/s.exec(readFileSync(file, 'utf8'))![0];
}

test('the table in a `limit` report has a "bottleneck removed" row and a left-aligned "outcome" heading', {
  tags: 'slow',
}, async () => {
  const section = await sectionOf('cluster.disk.fsync=1ms..1s', 'put_latency_mean < 100ms');
  expect(section).toContain('ms, bottleneck removed');
  expect(section).toContain('class="text">outcome<');
});

test('the chart in a `limit` report shows sizes in readable units', async () => {
  const section = await sectionOf('workload.value-size=1kB..1MB', 'peer_sent < 2MB');
  expect(section).toContain('worst run (MB)');
  expect(section).toContain('value size (kB, log scale)');
});

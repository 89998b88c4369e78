import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { memoryUses } from '../../src/scenario/check-memory.ts';
import { parseScenario } from '../../src/scenario/index.ts';
import { execFileSync } from '../processes.ts';
import { resolved } from '../run/scenarios.ts';

const text = (workload: string, rest = 'stop: { after: 1h }'): string => `name: a\nworkload: { ${workload} }\n${rest}`;
const stream = (options: string): string => `kind: mixed, streams: { a: { ${options} } }`;
const HEAP_OF_RUN = fileURLToPath(new URL('heap-of-run.mjs', import.meta.url));
const PUTS = 'kind: open-loop, operations: put';
const ROOMY = 'stop: { after: 24h }\ncluster: { raft: { quota-backend-bytes: 64GiB } }';

function warnings(scenario: string | Uint8Array, heapBytes?: number): readonly string[] {
  const parsed = parseScenario(scenario, 'a.yaml', { heapBytes, sweep: 'ignored' });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  return parsed.warnings.filter(({ message }) => message.includes('memory')).map(({ path }) => path);
}

describe('the memory warning', () => {
  it.each([
    ['workload.rate', text(`${PUTS}, rate: 1000000/s, count: 100000000`)],
    ['workload.rate', text('kind: open-loop, operations: lget, rate: 200000/s, timeout: 1s')],
    ['workload.rate', text(`${PUTS}, rate: 5000/s`, ROOMY)],
    ['workload.count', text('kind: closed-loop, operations: put, clients: 50, count: 1000000000', ROOMY)],
    ['workload.count', text('kind: sequential, operations: put', ROOMY)],
    ['workload.total', text('kind: benchmark-put, clients: 100, total: 1000000000', ROOMY)],
    ['workload.streams.a.rate', text(`load: 1000, ${stream('operation: get, rate: 500/s')}`)],
    ['workload.streams.a.rate', text(stream('operation: watch, rate: 5000/s'))],
    ['workload.streams.a.rate', text(stream('operation: lease, rate: 1000/s'))],
    ['workload.pods', text('kind: kubernetes, pods: 100000/s', 'stop: { after: 1s }')],
    ['workload.jobs', text('kind: kubernetes, jobs: 1000/s, job-duration: 1h')],
    ['workload.pod-lists', text('kind: kubernetes, pod-lists: 50000/s')],
    ['workload.deployments', text('kind: kubernetes, deployments: 10000, replicas: 5000')],
  ])('names the setting %s in %j', (path, scenario) => {
    expect(warnings(scenario)).toEqual([path]);
  });

  it.each([
    ['the request count ends the run early', text(`${PUTS}, rate: 1000000/s, count: 100000`)],
    ['the run is short', text(`${PUTS}, rate: 1000000/s`, 'stop: { after: 1s }')],
    ['the quota limits the writes', text(`${PUTS}, rate: 5000/s`, 'stop: { after: 24h }')],
    ['the workload compacts', text(`${PUTS}, rate: 5000/s, compaction-interval: 5m`, ROOMY)],
    ['etcd compacts', text(`${PUTS}, rate: 5000/s`, ROOMY.replace('GiB', 'GiB, auto-compaction-retention: 10m'))],
    ['the workload only reads', text('kind: open-loop, operations: lget, rate: 5000/s', ROOMY)],
    ['the stream is short', text(stream('operation: put, rate: 1000000/s, for: 1s'))],
    ['watches have a short lifetime', text(stream('operation: watch, rate: 5000/s, lifetime: 1s'))],
    [
      'another stream ends the run',
      text(stream('operation: put, rate: 100000/s }, b: { operation: get, rate: 100/s, count: 100')),
    ],
  ])('is not given if %s', (_, scenario) => {
    expect(warnings(scenario)).toEqual([]);
  });

  it('depends on the heap limit, and is not given for any built-in scenario at 1 GB', () => {
    expect(warnings(text(`${PUTS}, rate: 1000000/s`, 'stop: { after: 1s }'), 1e9)).toEqual(['workload.rate']);
    const folder = new URL('../../scenarios/', import.meta.url);
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.yaml'));
    expect(files.filter((file) => warnings(readFileSync(new URL(file, folder)), 1e9).length > 0)).toEqual([]);
  });
});

it.each([
  ['waiting requests', text(`${PUTS}, rate: 1000000/s`, 'stop: { after: 100ms }')],
  ['revisions', text(`${PUTS}, rate: 10000/s`, 'stop: { after: 8s }\ncluster: { members: 1 }')],
])('the memory estimate for %s is within a factor of 3 of the actual heap usage', { tags: 'slow' }, (_, written) => {
  // Measure in a new process, because in this one V8 may collect garbage from earlier tests at any time.
  const takenBytes = Number(
    execFileSync(process.execPath, ['--expose-gc', HEAP_OF_RUN, written], { encoding: 'utf8' }),
  );
  const ratio = takenBytes / memoryUses(resolved(written)).reduce((sum, { bytes }) => sum + bytes, 0);
  expect(ratio).toBeGreaterThan(1 / 3);
  expect(ratio).toBeLessThan(3);
});

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { readPrometheus } from '../../../src/tools/import/sources/prometheus.ts';
import { invoke } from '../../cli/invoke.ts';

const END_SEC = 1_700_003_600;
const START_SEC = 1_700_000_000;
const STEP_SEC = 15;
const FSYNC = 'etcd_disk_wal_fsync_duration_seconds';

/** Ten fsyncs per second. Each takes 1.5 ms, or 50 ms between minutes 20 and 25. */
function fsyncsAt(sec: number) {
  const all = (sec - START_SEC) * 10;
  const slow = Math.min(Math.max(sec - START_SEC - 1200, 0), 300) * 10;
  return {
    [`${FSYNC}_sum`]: (all - slow) * 0.0015 + slow * 0.05,
    [`${FSYNC}_count`]: all,
    [`${FSYNC}_bucket 0.001`]: 0,
    [`${FSYNC}_bucket 0.002`]: all - slow,
    [`${FSYNC}_bucket 0.032`]: all - slow,
    [`${FSYNC}_bucket 0.064`]: all,
    [`${FSYNC}_bucket +Inf`]: all,
  };
}

/** Starts a fake Prometheus that has scraped one member for an hour. */
async function standIn(): Promise<string> {
  const metricOf = (name: string) => {
    const [__name__ = '', le] = name.split(' ');
    return { __name__, instance: '10.0.0.1:2381', job: 'etcd', ...(le && { le }) };
  };
  const at = (sec: number): Readonly<Record<string, number>> => ({
    etcd_server_has_leader: 1,
    etcd_server_is_leader: 1,
    process_start_time_seconds: START_SEC - 1000,
    go_sched_gomaxprocs_threads: 8,
    ...fsyncsAt(sec),
  });
  const answer = (url: URL) => {
    const query = url.searchParams.get('query') ?? '';
    const selector = new RegExp(`^(?:${/__name__=~?"(.*?)"/.exec(query)?.[1] ?? '.*'})$`);
    const names = Object.keys(at(START_SEC)).filter((name) => selector.test(metricOf(name).__name__));
    if (!query.includes('has_leader') && query.includes('nothing')) return [];
    if (url.pathname.endsWith('query_range')) {
      const times = Array.from({ length: 3600 / STEP_SEC + 1 }, (_, i) => START_SEC + i * STEP_SEC);
      return names.map((name) => ({ metric: metricOf(name), values: times.map((sec) => [sec, `${at(sec)[name]}`]) }));
    }
    const sec = Number(url.searchParams.get('time'));
    if (query.startsWith('timestamp')) return [{ metric: metricOf(names[0]!), value: [sec, String(sec)] }];
    return names.map((name) => ({ metric: metricOf(name), value: [sec, String(at(sec)[name])] }));
  };
  const server = createServer((request, response) => {
    const result = answer(new URL(request.url!, 'http://stand-in'));
    response.end(JSON.stringify({ status: 'success', data: { result } }));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('import reads the number of cores from the Go metrics in Prometheus', async () => {
  const address = await standIn();
  const parsedInputs = await readPrometheus({ address, match: '{job="etcd"}', rangeSec: 3600, endSec: END_SEC });
  expect(importCluster(parsedInputs).text).toMatch(/cores: 8\b/);
});

it('a temporarily slow disk is imported from Prometheus with slow phases', async () => {
  const address = await standIn();
  const parsedInputs = await readPrometheus({ address, match: '{job="etcd"}', rangeSec: 3600, endSec: END_SEC });
  const imported = importCluster(parsedInputs);
  expect(imported.slowAtTimes).toEqual(['m1']);
  const { cluster } = parse(imported.text);
  const [{ disk }] = cluster.members;
  expect(disk.fsync.histogram.at(-1)).toEqual({ le: '1800us', count: 33_000 });
  expect(disk['slow-phases']).toMatchObject({
    between: { exponential: { mean: '3300s' } },
    lasting: { exponential: { mean: '300s' } },
    fsync: { histogram: [{ count: 0 }, { le: '63800us', count: 3000 }] },
  });
});

it("import fails if Prometheus has no etcd metrics, or if its address is given as a member's", async () => {
  const address = await standIn();
  const none = await invoke('import', '--prometheus', address, '--match', 'job="nothing"');
  expect(none).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('has no etcd metrics that match') });
  expect(await invoke('import', address)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('not the /metrics'),
  });
});

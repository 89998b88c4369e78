// @module-tag long
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { importOnBusyCores } from '../../../src/tools/import/busy-cores.ts';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { readFiles, readText } from '../../../src/tools/import/sources/files.ts';
import { measured } from '../../measurements.ts';
import { type PageOptions, page } from './pages.ts';

const CORES = 'go_sched_gomaxprocs_threads 4';
/** The default start time of a scraped process. */
const STARTED_SEC = 1_700_000_000;

function clusterOf(pages: readonly PageOptions[]) {
  const parsedInputs = pages.flatMap(
    (of) => readText(page({ fsyncs: 3000, more: [CORES], ...of }), `${of.member}.txt`)!,
  );
  return parse(importCluster(parsedInputs).text).cluster;
}

describe('the CPU cores of imported members', () => {
  it('are shared if all members started together', () => {
    const cluster = clusterOf([{ member: 'a' }, { member: 'b', startSec: STARTED_SEC + 1 }, { member: 'c' }]);
    expect(cluster).toMatchObject({ 'shared-cores': 4, cpu: { neighbours: { busy: '5%' } } });
  });

  it('are not shared if the members started at different times, as in an upgrade', () => {
    const cluster = clusterOf([{ member: 'a' }, { member: 'b', startSec: STARTED_SEC + 40 }, { member: 'c' }]);
    expect(cluster.cpu).toEqual({ cores: 4 });
    expect(cluster).not.toHaveProperty('shared-cores');
  });
});

it('import assumes two shared cores if members started together and no metric gives the core count', () => {
  const more: readonly string[] = [];
  expect(
    clusterOf([
      { member: 'a', more },
      { member: 'b', more },
      { member: 'c', more },
    ])['shared-cores'],
  ).toBe(2);
});

describe("the twin's database", () => {
  const content = ['etcd_mvcc_db_total_size_in_bytes 3e+08', 'etcd_debugging_mvcc_keys_total 20000'];

  it('is as large as the original', () => {
    expect(clusterOf([{ member: 'a', more: content }]).prefill).toMatchObject({ size: '300MB', free: 0, keys: 20_000 });
  });

  it('takes as long to defragment as the real database did', () => {
    const histogram = 'etcd_disk_backend_defrag_duration_seconds';
    const more = [...content, `${histogram}_sum 12`, `${histogram}_count 2`];
    const [{ cpu }] = clusterOf([{ member: 'a', more }]).members;
    const sec =
      20_000 * Number.parseFloat(cpu.costs.copy) * 1e-6 + 3e8 * Number.parseFloat(cpu.costs['copy-byte']) * 1e-9;
    expect(sec).toBeCloseTo(6, 1);
  });
});

/** The share of the cores that other programs use, as imported from the metrics of a measured cluster. */
async function neighboursOf(cluster: string) {
  const folder = measured('pairs', cluster);
  const pages = readdirSync(folder).filter((name) => name.endsWith('.prom.gz'));
  const parsedInputs = readFiles(
    pages.map((name) => join(folder, name)),
    () => {},
  );
  return parse((await importOnBusyCores(parsedInputs)).text).cluster.cpu.neighbours;
}

describe('the CPU load of other programs on shared cores', () => {
  it('is estimated from how much work the members batch', { tags: 'slow' }, async () => {
    // The members, clients and kernel do not account for all CPU usage: other programs used 24 % of the cores.
    const { busy } = await neighboursOf('lan-disk-1000');
    expect(busy).toBeGreaterThan(0.15);
    expect(busy).toBeLessThan(0.33);
  });

  it('is assumed to be low if the members rarely wait', { tags: 'slow' }, async () => {
    expect(await neighboursOf('slowleader-disk-100')).toEqual({ busy: '5%', burst: '5ms' });
  });
});

// @module-tag long
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { readFiles } from '../../../src/tools/import/sources/files.ts';
import { measured } from '../../measurements.ts';

const folder = measured('pairs');
const clusters = readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
  entry.isDirectory() ? [entry.name] : [],
);

describe.each(clusters)('the twin of the real cluster %s', (name) => {
  const json = (file: string) => JSON.parse(readFileSync(join(folder, name, file), 'utf8'));
  const imported = () => {
    const pages = [1, 2, 3].flatMap((i) => ['start', 'end'].map((when) => join(folder, name, `m${i}-${when}.prom.gz`)));
    return importCluster(readFiles([...pages, join(folder, name, 'status-end.json')], () => {}));
  };

  it('matches the real request rates', () => {
    const { workload } = parse(imported().text);
    const { put, linearizable_get, serializable_get } = json('conditions.json').load_per_s;
    const rate = (operation: string) =>
      Object.values(workload.streams as Record<string, { operation: string; rate: string }>)
        .filter((stream) => stream.operation === operation)
        .reduce((sum, stream) => sum + Number.parseFloat(stream.rate), 0);
    // At 12 reads per second, random variation alone causes a difference of 10 %.
    expect(rate('put') / put).toSatisfy((ratio: number) => ratio > 0.9 && ratio < 1.1);
    expect(rate('get') / (linearizable_get + serializable_get)).toSatisfy(
      (ratio: number) => ratio > 0.8 && ratio < 1.2,
    );
  });

  it('matches the real leader and RTTs', () => {
    const { cluster, network } = parse(imported().text);
    expect(cluster.leader).toBe(json('client.json').leader.replace('etcd', 'm'));
    const connected: Readonly<Record<string, number>> =
      json('conditions.json').member_to_member_tcp_connect_ms_min_of_5;
    for (const [pair, ms] of Object.entries(connected)) {
      const [from, to] = pair.replaceAll('etcd', 'm').split('-');
      const link = network?.links?.find((each: { from: string; to: string }) => each.from === from && each.to === to);
      const delayMs = link === undefined ? 0 : Number.parseFloat(link.delay) / (link.delay.endsWith('us') ? 1000 : 1);
      expect(Math.abs(2 * delayMs - ms)).toBeLessThan(Math.max(0.1 * ms, 5));
    }
  });
});

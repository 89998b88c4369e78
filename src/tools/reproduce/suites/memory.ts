/*
 * Compares how far a simulated and a real member's memory grows under large lists, from its idle level (*rest*) to its peak.
 *
 * Each `Measurement` in `figures` is one row: a measured value, a function that reads the simulated value from the `Runs` that
 * its `cell` selects, and a tolerance, which is relative unless the row is `absolute`.
 */

import { prefixRangeEnd } from '../../../model/api/index.ts';
import type { EtcdClient } from '../../../model/client/index.ts';
import { prefillOf } from '../../../model/etcd/database/prefill.ts';
import { Cluster } from '../../../run/cluster.ts';
import type { Role } from '../../../run/result.ts';
import { settle } from '../../../run/settle.ts';
import { mean } from '../../../run/statistics/statistics.ts';
import type { ResolvedScenario } from '../../../scenario/config.ts';
import { measurements, RAW_MEASUREMENTS } from '../measurements.ts';
import { average } from '../results.ts';
import type { RunMetrics, Runs } from '../runs.ts';
import type { Measurement, Suite } from '../suite.ts';

const PREFIX = '/k/';
const LISTS = 3;

/** Each reader lists all keys three times, in pages of `limit` keys unless that is 0. */
interface MeasuredLoad {
  readonly keys: number;
  readonly valueBytes: number;
  readonly readers: number;
  readonly limit: number;
  readonly restMB: number;
  readonly peakMB: number;
}

/** One row per distinct load, from the measurements that fitted the model (`calibration`) or were held out (`validation`). */
function rowsOf(role: Role): readonly { readonly runs: Runs; readonly measurement: Measurement }[] {
  const trials = measurements<MeasuredLoad>(`memory/${role}`, RAW_MEASUREMENTS);
  const byLoad = Map.groupBy(trials, ({ keys, valueBytes, readers, limit }) =>
    [keys, valueBytes, readers, limit].join(),
  );
  return [...byLoad.values()].map((rows) => {
    const trial = rows[0]!;
    const { keys, valueBytes, readers, limit } = trial;
    const runs: Runs = {
      scenario: 'reproduce/operations',
      set: { 'cluster.members': '1', faults: '[]' },
      replications: 1,
      simulate: (scenario) => [growth(scenario, trial)],
    };
    const measurement: Measurement = {
      name: 'peak above rest',
      cell: { keys: String(keys), values: `${valueBytes}B`, readers: String(readers), limit: String(limit || 'none') },
      unit: 'MB',
      measured: mean(rows.map(({ restMB, peakMB }) => peakMB - restMB)),
      simulated: average(runs, 'megabytes'),
      tolerance: 0.35,
      role,
    };
    return { runs, measurement };
  });
}

const rows = [...rowsOf('calibration'), ...rowsOf('validation')];

/** Source: measurements/memory/, means of etcd 3.4.23 and 3.5.30. */
export const memory: Suite = {
  name: 'memory',
  summary: "how far a member's memory grows under large lists, by their size and the number of readers",
  runs: rows.map(({ runs }) => runs),
  figures: rows.map(({ measurement }) => measurement),
  notes: ['Accepted: 35 %. The two releases, which the model does not tell apart, differ by up to as much.'],
};

/** Simulates the lists on a prefilled member, and returns the growth of its peak memory. */
function growth(scenario: ResolvedScenario, { keys, valueBytes, readers, limit }: MeasuredLoad): RunMetrics {
  const prefill = prefillOf(PREFIX, [{ prefix: PREFIX, keys, valueBytes }], 0);
  const cluster = new Cluster({ ...scenario, cluster: { ...scenario.cluster, prefill } }, `${scenario.seed}/memory`);
  settle(cluster, 'm1');
  const { simulator, programs, members } = cluster;
  const { metrics } = members[0]!;
  const restBytes = metrics.peakMemoryBytes;
  let activeReaders = readers;
  const list = (client: EtcdClient, listsLeft: number, key = PREFIX): void =>
    client.request({ kind: 'range', key, rangeEnd: prefixRangeEnd(PREFIX), limit }, (page) => {
      if (page.kind !== 'range') throw new Error(`a list ended with ${JSON.stringify(page)}`);
      if (page.more) list(client, listsLeft, `${page.kvs.at(-1)!.key}\0`);
      else if (listsLeft > 1) list(client, listsLeft - 1);
      else activeReaders--;
    });
  for (let i = 0; i < readers; i++) list(programs[0]!.newClient(`reader${i}`), LISTS);
  while (activeReaders > 0) simulator.run(simulator.nowUs + 100_000);
  return { megabytes: (metrics.peakMemoryBytes - restBytes) / 1e6 };
}

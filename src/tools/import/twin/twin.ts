/*
 * Runs a *twin*, the scenario that models an imported cluster, without faults. The result has a /metrics scrape of each
 * simulated member, so that the same code can evaluate the twin and the real cluster.
 */

import { sum } from 'd3-array';
import { commandCache } from '../../../host/cache/cache.ts';
import { type SimulationJob, simulate } from '../../../host/jobs/simulate.ts';
import type { Request } from '../../../model/api/index.ts';
import type { Observations } from '../../../model/observations.ts';
import { metricsPage } from '../../../report/open-metrics.ts';
import type { RunOutput } from '../../../run/index.ts';
import type { Setting } from '../../../scenario/settings.ts';
import type { ImportedCluster } from '../imported.ts';

export interface TwinResult {
  /** The simulated time. */
  readonly seconds: number;
  /** By member: its /metrics page at the end. */
  readonly scrapes: Readonly<Record<string, string>>;
  /** The mean number of Raft entries per fsync, without the entries from before the workload. */
  readonly entriesPerFsync: number;
}

/** Number of requests to simulate: enough for stable means, and quick. */
const ENOUGH_REQUESTS = 20_000;
const MAX_SEC = 60;
const MIN_SEC = 5;

const NO_FAULTS = { path: 'faults', value: '[]' };

/**
 * Runs the imported cluster.
 *
 * @param changes settings that differ from the file
 */
export function runTwin(
  { text, members, replay }: ImportedCluster,
  changes: readonly Setting[] = [],
): Promise<TwinResult> {
  const perSec = sum(
    members.map(({ gained, seconds }) => (gained.value('grpc_server_started_total') ?? 0) / (seconds ?? MAX_SEC)),
  );
  const seconds = Math.round(Math.min(Math.max(ENOUGH_REQUESTS / perSec, MIN_SEC), MAX_SEC));
  const set = [{ path: 'stop.after', value: `${seconds}s` }, ...(replay ? [NO_FAULTS] : []), ...changes];
  const task: SimulationJob = {
    text,
    fileName: 'the imported cluster',
    set,
    plugIns: [],
    replication: 0,
  };
  // `about` is part of the cache key.
  return simulate(task, { about: ['twin'], observe }, { cache: commandCache() });
}

/** The gRPC method of each kind of request. */
const METHODS: Partial<Record<Request['kind'], string>> = {
  put: 'Put',
  txn: 'Txn',
  range: 'Range',
  'delete-range': 'DeleteRange',
};

/** How long the members took for their requests, as etcd measures it with `--metrics extensive`. */
class HandlingTimes {
  private readonly pending = new Map<number, { readonly method: string; receivedUs: number }>();
  /** By member and method. */
  private readonly totals = new Map<string, { readonly labels: string; member: string; count: number; us: number }>();

  constructor(observations: Observations) {
    observations.subscribe('requests', (event) => {
      if (event.kind === 'request-issued') {
        const method = METHODS[event.request.kind];
        if (method !== undefined) this.pending.set(event.id, { method, receivedUs: 0 });
        return;
      }
      const call = this.pending.get(event.id);
      if (call === undefined) return;
      if (event.kind === 'request-received') call.receivedUs = event.atUs;
      if (event.kind === 'request-executed') this.add(event.member, call.method, event.atUs - call.receivedUs);
      if (event.kind === 'request-ended') this.pending.delete(event.id);
    });
  }

  private add(member: string, method: string, us: number): void {
    const key = `${member} ${method}`;
    const total = this.totals.getOrInsertComputed(key, () => ({
      labels: `{grpc_method="${method}"}`,
      member,
      count: 0,
      us: 0,
    }));
    total.count++;
    total.us += us;
  }

  /** Lines of the member's /metrics page. */
  linesOf(member: string): readonly string[] {
    return [...this.totals.values()]
      .filter((total) => total.member === member)
      .flatMap(({ labels, count, us }) => [
        `grpc_server_handling_seconds_count${labels} ${count}`,
        `grpc_server_handling_seconds_sum${labels} ${us / 1e6}`,
      ]);
  }
}

/**
 * Metrics that are replaced in the simulated scrape: by the CPU time of the run alone, and by handling times that include CPU
 * waits.
 */
const MEASURED_HERE = /^(?:process_cpu_seconds_total|grpc_server_handling_seconds)/;

function observe(observations: Observations): (output: RunOutput) => TwinResult {
  const times = new HandlingTimes(observations);
  return ({ result, registries }) => {
    const batches = registries.map(({ member }) => result.metrics[`entries_per_fsync_${member}`]?.value ?? 1);
    return {
      // The harmonic mean, since every member writes the same number of entries.
      entriesPerFsync: batches.length / sum(batches, (batch) => 1 / batch),
      seconds: result.metrics['virtual_time']!.value,
      scrapes: Object.fromEntries(
        registries.map(({ member, registry }) => {
          const scrape = metricsPage(registry).filter((line) => !MEASURED_HERE.test(line));
          const cpu = `process_cpu_seconds_total ${result.metrics[`cpu_${member}`]?.value ?? 0}`;
          return [member, [...scrape, cpu, ...times.linesOf(member)].join('\n')];
        }),
      ),
    };
  };
}

import { sum } from 'd3-array';
import { commandCache, runThread, type SimulationTask } from '../../../run/index.js';
import type { Setting } from '../../../scenario/settings.js';
import type { ImportedCluster } from '../imported.js';

export interface TwinAnswer {
  readonly seconds: number;
  /** By member: its /metrics page at the end. */
  readonly pages: Readonly<Record<string, string>>;
  /** Entries of the log that its members wrote with one fsync, on average, without those before the workload. */
  readonly entriesPerFsync: number;
}

/** With so many requests, means are known, and nobody has to wait for long. */
const ENOUGH_REQUESTS = 20_000;
const LONGEST_SEC = 60;
const SHORTEST_SEC = 5;

/**
 * Runs the imported cluster on another thread, so that this one can react to Ctrl-C.
 *
 * @param changes settings that differ from the file
 */
export function runTwin({ text, members }: ImportedCluster, changes: readonly Setting[] = []): Promise<TwinAnswer> {
  const perSec = sum(
    members.map(({ gained, seconds }) => (gained.value('grpc_server_started_total') ?? 0) / (seconds ?? LONGEST_SEC)),
  );
  const seconds = Math.round(Math.min(Math.max(ENOUGH_REQUESTS / perSec, SHORTEST_SEC), LONGEST_SEC));
  const set = [{ path: 'stop.after', value: `${seconds}s` }, ...changes];
  const order: SimulationTask = {
    text,
    fileName: 'the imported cluster',
    set,
    plugIns: [],
    replication: 0,
    cache: commandCache(),
  };
  return runThread(new URL('./worker.js', import.meta.url), order, { files: [] });
}

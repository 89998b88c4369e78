import { type Process, type Simulator, sleep, spawn, wait } from '../../engine/index.ts';
import type { Outcome, RangeResponse, Request } from '../api/index.ts';
import { CLIENT_ERRORS } from '../api/index.ts';
import type { EtcdClient } from '../client/index.ts';
import type { WorkloadEnv } from './workload.ts';

/** The key's version counts the compactions. Its value is the revision of the last one. */
const KEY = 'compact_rev_key';

/** Starts an apiserver's compaction loop in every client program, each with its own etcd client. @param intervalUs 0 = never */
export function compactFromAll({ simulator, programs, willCompact }: WorkloadEnv, intervalUs: number): void {
  if (intervalUs === 0) return;
  willCompact?.({ fromUs: simulator.nowUs, intervalUs });
  for (const program of programs) {
    const client = program.newClient('compactor');
    client.dial(() => startCompaction(simulator, client, intervalUs));
  }
}

/**
 * An apiserver's compaction: once per interval it discards the history up to the revision of one interval ago.
 *
 * Several apiservers compete. Each tries to increase the version of a common key, on condition that nobody else has done so. Only
 * the one that succeeds compacts; the others read the new version. The first compaction happens two intervals after the start.
 * Source: Kubernetes, apiserver/pkg/storage/etcd3/compact.go.
 */
export function startCompaction(simulator: Simulator, client: EtcdClient, intervalUs: number): void {
  spawn(keepCompacting(simulator, client, intervalUs));
}

function* keepCompacting(simulator: Simulator, client: EtcdClient, intervalUs: number): Process {
  const call = (request: Request) => wait<Outcome>((done) => client.request(request, done));
  let version = 0;
  /** The store's revision one interval ago; 0 = not known yet. */
  let revision = 0;
  for (;;) {
    yield* sleep(simulator, intervalUs);
    const text = String(revision);
    const outcome = yield* call({
      kind: 'txn',
      compares: [{ key: KEY, target: 'version', result: '=', operand: version }],
      success: [{ kind: 'put', key: KEY, value: { text, sizeBytes: text.length } }],
      failure: [{ kind: 'range', key: KEY }],
    });
    if (outcome.kind !== 'txn') continue;
    const previousRevision = revision;
    revision = outcome.header.revision;
    if (!outcome.succeeded) {
      version = (outcome.responses[0] as RangeResponse).kvs[0]?.version ?? 0;
      continue;
    }
    version++;
    // A failure does not matter, since the next compaction includes this one.
    if (previousRevision > 0) yield* call({ kind: 'compact', revision: previousRevision });
  }
}

/** How long an apiserver waits before it looks for compactions by others. Source: as above (runWatchLoop). */
const WATCH_DELAY_US = 1_000_000;

/** Reads the revision of the last compaction, and watches it from then on. */
export function* watchCompactions(simulator: Simulator, client: EtcdClient): Process {
  let outcome: Outcome;
  do {
    yield* sleep(simulator, WATCH_DELAY_US);
    outcome = yield* wait<Outcome>((done) => client.request({ kind: 'range', key: KEY }, done));
    if (outcome === CLIENT_ERRORS.canceled) return;
  } while (outcome.kind !== 'range');
  client.watch({ key: KEY, startRevision: outcome.header.revision }, { events: () => {} });
}

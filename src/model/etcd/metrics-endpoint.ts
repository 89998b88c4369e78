import {
  type MetricSample,
  SCRAPE_ANSWER_BYTES,
  SCRAPE_REQUEST_BYTES,
  type ScrapeAnswer,
  type ScrapeRequest,
} from '../metrics/index.ts';
import type { ConnectionEnd } from '../network/types.ts';
import type { ProcessContext } from './context.ts';
import type { Memory } from './memory.ts';
import type { Roster } from './roster.ts';
import type { SlowReads } from './slow-reads.ts';
import type { MvccStore } from './storage/index.ts';
import type { WatchService } from './watch-service.ts';

/**
 * The CPU time to gather, format and compress the metrics.
 *
 * Model: every scrape of a member takes the same CPU time, and its request and response have fixed sizes.
 */
const SCRAPE_US = 2000;

/**
 * Serves a member's /metrics. A response has the values at the time at which the process handles the scrape.
 *
 * @param measure updates the gauges that are computed only on demand
 */
export function serveMetrics({ network, self, program, metrics }: ProcessContext, measure: () => void): void {
  network.listen(self.host, 'metrics', (raw) => {
    const end = raw as ConnectionEnd<ScrapeAnswer, ScrapeRequest>;
    const answer = ({ id, method }: ScrapeRequest): void => {
      measure();
      const samples = method === 'GET' ? metrics.registry.samples() : [];
      end.send({ id, values: totals(samples), samples }, method === 'GET' ? SCRAPE_ANSWER_BYTES : SCRAPE_REQUEST_BYTES);
    };
    end.onMessage = (request) => program.run(SCRAPE_US, answer, request);
  });
}

/** The value of each metric, summed over its labels. A histogram gives its `_sum` and its `_count`. */
function totals(samples: readonly MetricSample[]): ReadonlyMap<string, number> {
  const values = new Map<string, number>();
  const add = (name: string, value: number): void => void values.set(name, (values.get(name) ?? 0) + value);
  for (const { name, type, value, buckets = [] } of samples) {
    if (type !== 'histogram') add(name, value);
    else {
      add(`${name}_sum`, value);
      add(`${name}_count`, buckets[buckets.length - 1]!.count);
    }
  }
  return values;
}

interface MeasuredParts {
  readonly calls: { readonly slowReads: Pick<SlowReads, 'countAbandoned'> };
  readonly memory: Pick<Memory, 'residentBytes'>;
  readonly store: Pick<MvccStore, 'keys' | 'revision' | 'compactRevision'>;
  readonly watches: Pick<WatchService, 'hub'>;
  readonly server: { readonly streamCount: number };
  readonly roster: Pick<Roster, 'confState'>;
  readonly peers: { isConnected(id: number): boolean };
}

/** Updates the metrics of a process that are computed only when somebody reads them. */
export function measure(
  context: Pick<ProcessContext, 'program' | 'metrics' | 'self' | 'addresses' | 'config' | 'file'>,
  parts: MeasuredParts,
): void {
  const { program, metrics, self, addresses, config, file } = context;
  const { store, watches, server, roster, peers } = parts;
  parts.calls.slowReads.countAbandoned();
  metrics.databaseBytes.value = file.sizeBytes;
  metrics.databaseInUseBytes.value = file.inUseBytes;
  metrics.quotaBytes.value = config.raft.quotaBackendBytes;
  metrics.memoryBytes.value = parts.memory.residentBytes;
  metrics.cpuSeconds.value = program.busyUs / 1e6;
  metrics.threads.value = program.cores;
  metrics.keys.value = store.keys;
  metrics.revision.value = store.revision;
  // etcd: -1 before the first compaction.
  metrics.compactRevision.value = store.compactRevision || -1;
  metrics.slowWatchers.value = watches.hub.unsyncedCount;
  metrics.watchStreams.value = server.streamCount;
  metrics.isLearner.value = roster.confState.learners.includes(self.id) ? 1 : 0;
  for (const { id, name } of addresses) {
    if (id !== self.id) metrics.activePeers.of(name).value = peers.isConnected(id) ? 1 : 0;
  }
}

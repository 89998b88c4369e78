import { getHeapStatistics } from 'node:v8';
import { UsageError } from '../../../cli/failure.ts';
import { heapLimitBytes, liveHeapRatio } from '../../../host/memory.ts';

/** The share of the heap limit that can be filled; V8 loses the rest to fragmentation. */
const USABLE_HEAP_SHARE = 0.85;

/** Call before allocating, since V8 aborts when the heap is full. @throws UsageError unless `bytes` more fit into the heap */
export function requireHeapRoom(bytes: number, source: string): void {
  const limit = heapLimitBytes();
  const fits = (usedBytes: number): boolean => usedBytes + bytes < USABLE_HEAP_SHARE * limit;
  if (fits(getHeapStatistics().used_heap_size)) return;
  // Try again without the garbage, but with a margin of 10 %: otherwise every further check would take a full collection.
  if (fits((liveHeapRatio() + 0.1) * limit)) return;
  const limitMb = Math.round(limit / 2 ** 20);
  throw new UsageError(
    `${source}: is too large for Node's heap of ${limitMb} MB`,
    `cut it to the time of the incident (journalctl --since, kubectl logs --since), or allow a larger heap: NODE_OPTIONS=--max-old-space-size=${4 * limitMb}`,
  );
}

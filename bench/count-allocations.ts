// Run by counts.ts, with flags that V8 needs: prints the events and allocated bytes per put as JSON.

import { GCProfiler, type GCProfilerResult } from 'node:v8';
import { prepareWrites } from './writes.ts';

const [dist = '', name = ''] = process.argv.slice(2);
const { run, puts } = prepareWrites(dist, name);
// Code that is not optimised yet allocates more, and the library's second run includes a tiny one of its own.
run();
run();
// Forcing a garbage collection first would discard the optimised code. Instead, add the bytes that are collected during the run.
const collections = new GCProfiler();
collections.start();
const before = heapBytes();
const { events } = run();
let bytes = heapBytes() - before;
for (const { beforeGC, afterGC } of collections.stop().statistics) bytes += usedBytes(beforeGC) - usedBytes(afterGC);
process.stdout.write(JSON.stringify({ events: events / puts, bytes: Math.round(bytes / puts) }));

function heapBytes(): number {
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

function usedBytes({ heapStatistics }: GCProfilerResult['statistics'][number]['beforeGC']): number {
  return heapStatistics.usedHeapSize + heapStatistics.externalMemory;
}

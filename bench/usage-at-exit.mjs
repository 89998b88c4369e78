// Preloaded into a process. On exit, it writes the resource usage to file descriptor 3.

import { writeSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const USAGE_FD = 3;

if (isMainThread) {
  process.once('exit', () => {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    writeSync(USAGE_FD, JSON.stringify({ cpuUs: userCPUTime + systemCPUTime, peakBytes: maxRSS * 1024 }));
  });
}

/*
 * Measures the CPU time of tests, so that the slow ones can be tagged (see test/README.md). Linux only.
 *
 * If ETCDSIM_TEST_TIMES names a file, one line of JSON is appended to it for each test. The time outside tests, which goes into
 * loading a file and into its hooks, gets lines without a title.
 */

import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import type { RunnerTask } from 'vitest';

const LOG = process.env['ETCDSIM_TEST_TIMES'];
const TICKS_PER_SEC = 100;

let last = LOG === undefined ? undefined : now();

/** Charges the time since the last call to a test, or to a file or suite. */
export function chargeTo(task: RunnerTask): void {
  if (LOG === undefined || last === undefined) return;
  const current = now();
  const record = {
    file: task.file.name,
    line: task.location?.line,
    title: task.type === 'test' ? task.fullTestName : undefined,
    tags: task.tags,
    cpuSec: Number((current.cpuSec - last.cpuSec).toFixed(3)),
    wallSec: Number((current.wallSec - last.wallSec).toFixed(3)),
  };
  last = current;
  if (task.type === 'test' || record.cpuSec >= 0.02) appendFileSync(LOG, `${JSON.stringify(record)}\n`);
}

function now(): { cpuSec: number; wallSec: number } {
  return { cpuSec: treeTicks(String(process.pid)) / TICKS_PER_SEC, wallSec: performance.now() / 1000 };
}

/** The CPU time of a process and all its descendants, whether they have ended or not. */
function treeTicks(pid: string): number {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ');
    // utime, stime, cutime and cstime; the last two cover the children that have ended.
    const ticks = fields.slice(11, 15).map(Number);
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const children = readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').match(/\d+/g) ?? [];
      ticks.push(...children.map(treeTicks));
    }
    return ticks.reduce((sum, each) => sum + each);
  } catch {
    // The process has just ended, so its parent will report its time.
    return 0;
  }
}

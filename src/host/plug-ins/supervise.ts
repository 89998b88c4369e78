/*
 * Detects a user's plug-in that hangs or ends its worker thread. The worker writes heartbeats, and which plug-in is running, into
 * shared memory (a `Watchdog`). The thread that waits for the worker polls them here.
 */

import { brokenRule, type ErrorKind, located, PlugInError } from './rules.ts';
import { isBalancerActivity, type Watchdog } from './watchdog.ts';

/** Watchdog timeout: after this time without a heartbeat, a plug-in counts as hung, ms. */
export const PATIENCE_MS = 10_000;
const POLL_INTERVAL_MS = 100;
/** The timeout is this many times as long while the process uses little CPU time. */
const IDLE_PATIENCE_FACTOR = 12;

/** Plug-ins that run on another thread. */
export interface SupervisedPlugIns {
  /** In the order in which that thread loads them. */
  readonly files: readonly string[];
  readonly patienceMs?: number | undefined;
  /** The work may wait for a thread, so its time counts from the first heartbeat. */
  readonly isQueued?: boolean;
}

/**
 * Waits for another thread's work, and blames a plug-in if the thread hangs, exits, or runs out of memory in a plug-in's code.
 *
 * This measures real time, since a plug-in that never returns stops virtual time. It also measures CPU time, since on a busy
 * machine a thread may merely be waiting for the CPU.
 *
 * @throws PlugInError
 */
export async function supervise<T>(
  work: Promise<T>,
  watchdog: Watchdog,
  { files, patienceMs = PATIENCE_MS, isQueued }: SupervisedPlugIns,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const stuck = new Promise<never>((_resolve, reject) => {
    let { beats } = watchdog;
    let silentMs = 0;
    let cpuBefore = cpuMs();
    timer = setInterval(() => {
      const currentBeats = watchdog.beats;
      if (isQueued && currentBeats === 0) return;
      silentMs = currentBeats === beats ? silentMs + POLL_INTERVAL_MS : 0;
      beats = currentBeats;
      if (silentMs === 0) cpuBefore = cpuMs();
      const busyMs = cpuMs() - cpuBefore;
      const isHung = silentMs >= patienceMs && (busyMs >= patienceMs || silentMs >= IDLE_PATIENCE_FACTOR * patienceMs);
      if (!isHung) return;
      reject(blame(watchdog, files, 'endless', `did not return for ${patienceMs / 1000} s`));
    }, POLL_INTERVAL_MS);
  });
  try {
    return await Promise.race([work, stuck]);
  } catch (error) {
    const { code, message = '' } = error as NodeJS.ErrnoException;
    if (code === 'ERR_WORKER_OUT_OF_MEMORY' && watchdog.busy !== undefined) {
      throw blame(watchdog, files, 'endless', 'ran out of memory');
    }
    if (/worker exited with code/.test(message)) throw blame(watchdog, files, 'tampers', 'exited the process');
    throw error;
  } finally {
    clearInterval(timer);
  }
}

/** Blames the running plug-in, or all of them if none is running. */
function blame({ busy, nowUs }: Watchdog, files: readonly string[], mistake: ErrorKind, did: string): PlugInError {
  const text = located(did, undefined, Number.isNaN(nowUs) ? undefined : nowUs);
  if (busy === undefined) return new PlugInError(files.join(', '), brokenRule(mistake, false), text);
  const { file, doing } = busy;
  return new PlugInError(files[file]!, brokenRule(mistake, isBalancerActivity(doing)), `${doing} ${text}`);
}

/** CPU time of this process with all its threads. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

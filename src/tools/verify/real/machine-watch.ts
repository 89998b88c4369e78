import { open } from 'node:fs/promises';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { nowUs } from './clock.ts';

/** How loaded this machine was during a trial, which is a run on real servers. */
export interface Conditions {
  /** The longest time for which this process's event loop did not get to run. */
  readonly stallMs: number;
  /** The longest fdatasync of a small file beside the members' data, ms. */
  readonly diskStallMs: number;
  /** The share of the time in which all cores were busy. */
  readonly saturatedRatio: number;
  /** The utilisation of this process's event loop, which runs the workload. */
  readonly clientBusyRatio: number;
  /** How much later than due the emulated network forwarded packets, on average. */
  readonly packetLatenessMs: number;
}

const TICK_MS = 10;
const POLL_INTERVAL_MS = 500;
/** Above this utilisation, the cores count as saturated. */
const BUSY_RATIO = 0.9;

/**
 * Watches this machine for stalls and saturation, which would make real etcd seem to disagree with the simulation.
 *
 * @returns a function that stops watching and returns the results
 */
export function watchMachine(folder: string): () => Omit<Conditions, 'packetLatenessMs'> {
  const found = { stallMs: 0, diskStallMs: 0, samples: 0, saturated: 0 };
  const loopAtStart = performance.eventLoopUtilization();
  let isOver = false;
  let tickedUs = nowUs();
  const tick = (): void => {
    found.stallMs = Math.max(found.stallMs, (nowUs() - tickedUs) / 1000 - TICK_MS);
    tickedUs = nowUs();
  };
  let busyRatio = watchCores();
  const sampleCores = (): void => {
    found.samples++;
    if (busyRatio() > BUSY_RATIO) found.saturated++;
    busyRatio = watchCores();
  };
  const timers = [setInterval(tick, TICK_MS), setInterval(sampleCores, POLL_INTERVAL_MS)];
  const watchDisk = async (): Promise<void> => {
    const file = await open(join(folder, 'stall-probe'), 'w');
    for (; !isOver; await sleep(POLL_INTERVAL_MS / 2)) {
      const fromUs = nowUs();
      await file.write('.', 0);
      await file.datasync();
      found.diskStallMs = Math.max(found.diskStallMs, (nowUs() - fromUs) / 1000);
    }
    await file.close();
  };
  // Ignore errors: if the disk fails, the etcd members fail too and report the cause.
  watchDisk().catch(() => {});
  return () => {
    isOver = true;
    tick();
    timers.forEach(clearInterval);
    const { stallMs, diskStallMs, samples, saturated } = found;
    const clientBusyRatio = performance.eventLoopUtilization(loopAtStart).utilization;
    return { stallMs, diskStallMs, saturatedRatio: saturated / Math.max(1, samples), clientBusyRatio };
  };
}

/** Returns a function that gives the utilisation of all cores since this call, 0..1. */
export function watchCores(): () => number {
  const before = cpuTimes();
  return () => {
    const now = cpuTimes();
    return now.all === before.all ? 0 : 1 - (now.idle - before.idle) / (now.all - before.all);
  };
}

function cpuTimes(): { readonly idle: number; readonly all: number } {
  const total = { idle: 0, all: 0 };
  for (const { times } of cpus()) {
    total.idle += times.idle;
    total.all += times.idle + times.user + times.nice + times.sys + times.irq;
  }
  return total;
}

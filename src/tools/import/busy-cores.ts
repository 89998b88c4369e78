/*
 * Calibrates the CPU settings of the *twin*, the scenario that models an imported cluster. Short simulations are repeated until
 * the twin's members use about as much CPU time as the real ones. Three settings are fitted, in this order:
 * - `busy`: the share of the cores used by *neighbours*, other programs on the same machine. Only if the members share cores.
 * - `spinUs`: how long idle Go threads look for work before they sleep.
 * - `speed`: how fast the cores are. Only if the real members use less CPU time than the twin does without any spinning.
 */

import { sum } from 'd3-array';
import { CPU_COSTS } from '../../scenario/cluster.ts';
import type { Setting } from '../../scenario/settings.ts';
import { readExposition } from './exposition.ts';
import { isNearSaturation } from './facts/leases.ts';
import type { CpuUse } from './facts/machine.ts';
import { type ImportedCluster, type ImportOptions, importCluster } from './imported.ts';
import type { ParsedInput } from './parsed-input.ts';
import { FSYNC } from './samples.ts';
import { runTwin } from './twin/twin.ts';

const CPU_TIME = 'process_cpu_seconds_total';
const ENTRIES = 'etcd_server_proposals_committed_total';

/** The metrics that change when members have to wait for a core. */
interface CpuStats {
  /** CPU time of all members per second. */
  readonly cpu: number;
  /** Entries of the log that are written with one fsync, on average. */
  readonly batch: number;
  /** Mean duration of an fsync, which ends when the member gets a core again. */
  readonly fsyncSec: number;
}

/** Imports a cluster, and calibrates its CPU settings if every member's CPU usage is known. */
export async function importOnBusyCores(
  parsedInputs: readonly ParsedInput[],
  options: ImportOptions = {},
): Promise<ImportedCluster> {
  const cluster = importCluster(parsedInputs, options);
  const { members, sharesCores } = cluster;
  const seconds = members.map((member) => member.seconds);
  if (seconds.includes(undefined) || members.some(({ gained }) => !gained.has(CPU_TIME))) return cluster;
  // Near saturation, the twin has much longer queues than the cluster, so its CPU time says nothing about the real cores.
  if (isNearSaturation(members)) return cluster;
  const totalPerSec = (name: string) => sum(members, ({ gained }, i) => (gained.value(name) ?? 0) / seconds[i]!);
  const real: CpuStats = {
    cpu: totalPerSec(CPU_TIME),
    batch: totalPerSec(ENTRIES) / totalPerSec(`${FSYNC}_count`),
    fsyncSec: totalPerSec(`${FSYNC}_sum`) / totalPerSec(`${FSYNC}_count`),
  };
  const baseline = await measureTwin(cluster);
  const busy = sharesCores ? await fitBusyShare(cluster, real, baseline) : undefined;
  const use = await cpuUse(cluster, real, { baseline, busy });
  return use === undefined ? cluster : importCluster(parsedInputs, { ...options, cpuUse: use });
}

/** Differences below this are within the model's error. */
const MIN_CLEAR_FACTOR = 1.05;

/** Maximum share of the cores that other programs may use. */
const MAX_BUSY_SHARE = 0.6;
const FIRST_GUESS = 0.2;
const MAX_STEPS = 4;
const TOLERANCE = 0.01;

/** Waiting for a core lengthens the twin's fsyncs. A fit may make them at most this many times as long as the real ones. */
const MAX_FSYNC_FACTOR = 1.6;

/**
 * How busy other programs keep the cores that the members share.
 *
 * While a member waits for a core, work piles up and is done in larger batches. So the same writes need fewer fsyncs and less
 * CPU time. If the real cluster needs less of both than the twin, this searches for the share at which their CPU times match.
 * Less CPU time alone points to a faster CPU, and fewer fsyncs alone to a slower disk.
 *
 * @param baseline the twin's metrics before any fitting
 * @returns undefined if nothing points to busy neighbours
 */
async function fitBusyShare(cluster: ImportedCluster, real: CpuStats, baseline: CpuStats): Promise<number | undefined> {
  if (!(baseline.cpu > real.cpu * MIN_CLEAR_FACTOR && real.batch > baseline.batch * MIN_CLEAR_FACTOR)) return undefined;
  // Secant method: CPU time falls about linearly as the neighbours' share grows.
  let previous = { busy: 0, cpu: baseline.cpu };
  let busy = FIRST_GUESS;
  let maxBusy = MAX_BUSY_SHARE;
  for (let step = 1; step <= MAX_STEPS; step++) {
    const { cpu, fsyncSec } = await measureTwin(cluster, [neighbours(busy)]);
    if (fsyncSec > real.fsyncSec * MAX_FSYNC_FACTOR) {
      maxBusy = busy;
      busy = (previous.busy + busy) / 2;
      continue;
    }
    const slope = (cpu - previous.cpu) / (busy - previous.busy);
    previous = { busy, cpu };
    const next = Math.min(Math.max(busy + (real.cpu - cpu) / slope, TOLERANCE), (busy + maxBusy) / 2);
    if (Math.abs(cpu / real.cpu - 1) < TOLERANCE || !(slope < 0) || Math.abs(next - busy) < TOLERANCE) break;
    busy = next;
  }
  return previous.busy === 0 ? undefined : Number(previous.busy.toFixed(2));
}

/** A smaller relative difference in CPU time is left uncorrected. */
const CPU_TOLERANCE = 0.22;

const NO_SPIN = { path: 'cluster.cpu.costs.spin', value: '0us' };
/** The default of `cluster.cpu.costs.spin`. */
const SPIN_US = CPU_COSTS.spinUs;

/**
 * Fits `spinUs` and `speed` to the difference in CPU time that `busy` leaves. Returns undefined if nothing needs to change.
 *
 * Spinning uses CPU time but delays nothing, so it is adjusted first, linearly from a run with and a run without it. If the
 * real members use less CPU time than even the run without spinning, their cores are faster.
 */
async function cpuUse(
  cluster: ImportedCluster,
  real: CpuStats,
  { baseline, busy }: { readonly baseline: CpuStats; readonly busy: number | undefined },
): Promise<CpuUse | undefined> {
  const set = busy === undefined ? [] : [neighbours(busy)];
  const { cpu } = busy === undefined ? baseline : await measureTwin(cluster, set);
  if (Math.abs(cpu / real.cpu - 1) < CPU_TOLERANCE) return busy === undefined ? undefined : { busy };
  const { cpu: workCpu } = await measureTwin(cluster, [...set, NO_SPIN]);
  const spinUs = (SPIN_US * (real.cpu - workCpu)) / (cpu - workCpu);
  return spinUs >= 0 ? { busy, spinUs } : { busy, spinUs: 0, speed: workCpu / real.cpu };
}

const neighbours = (busy: number): Setting => ({ path: 'cluster.cpu.neighbours', value: `{ busy: ${busy} }` });

/** In this time, a busy cluster shows its CPU time to within a percent or two. */
const SHORT_RUN = { path: 'stop.after', value: '8s' };

async function measureTwin(cluster: ImportedCluster, changes: readonly Setting[] = []): Promise<CpuStats> {
  const { scrapes, seconds, entriesPerFsync } = await runTwin(cluster, [SHORT_RUN, ...changes]);
  const members = Object.values(scrapes).map(readExposition);
  const all = (name: string) => sum(members, (scrape) => scrape.value(name) ?? 0);
  return {
    cpu: all(CPU_TIME) / seconds,
    batch: entriesPerFsync,
    fsyncSec: all(`${FSYNC}_sum`) / all(`${FSYNC}_count`),
  };
}
